/** Provides test doubles for the materialized values of sources. */
package milena.streams.testkit.javadsl;
