/**
 * The scripts in {@code bench/} run these load generators against Milena and Apache Kafka. The
 * scripts compile this package with only Kafka's jars, so it must not use Milena's classes.
 */
package milena.bench.load;
