/**
 * Provides brokers for JUnit 5 and 6 (Jupiter) tests, with or without a Spring context. The test
 * project provides JUnit, and Spring if it uses it: only the classes named after Spring need that.
 */
package milena.testkit.junit5;
