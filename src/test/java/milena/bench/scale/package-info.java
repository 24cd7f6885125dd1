/** This program runs a large cluster in one JVM, for {@code bench/many-brokers.sh}. */
package milena.bench.scale;
