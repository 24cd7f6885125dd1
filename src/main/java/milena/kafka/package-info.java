/**
 * This package implements Kafka's protocol. {@link milena.kafka.server} parses requests and writes
 * responses, and {@link milena.kafka.api} has one handler per API. The other subpackages
 * authenticate and authorize clients, and carry transactions between brokers.
 */
package milena.kafka;
