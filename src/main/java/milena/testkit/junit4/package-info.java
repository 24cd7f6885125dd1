/** Provides brokers for JUnit 4 tests. The test project provides JUnit. */
package milena.testkit.junit4;
