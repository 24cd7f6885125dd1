/**
 * This package reads Apache Kafka's metadata log, and converts it to the initial events of a Milena
 * cluster.
 */
package milena.metadata.kafka;
