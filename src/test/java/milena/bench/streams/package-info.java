/**
 * The loads of {@code bench/streams.sh}. They are written for Alpakka Kafka, and the script
 * compiles them again with the imports of {@code milena.streams}.
 */
package milena.bench.streams;
