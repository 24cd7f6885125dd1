/** This package handles the APIs of streams groups (KIP-1071), which assign Kafka Streams tasks. */
package milena.kafka.api.streams;
