/**
 * Provides test doubles for the elements of sources and flows, to test a stream's logic without a
 * broker.
 */
package milena.streams.testkit;
