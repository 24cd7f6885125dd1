/**
 * Implements the link over the Kafka port, for streams that run as ordinary clients of Milena or
 * Apache Kafka. kafka-clients' network layer supplies TLS, SASL, version discovery and throttling.
 *
 * <p>Each stream has a {@link milena.streams.port.PortLink}: one thread, and its own connections. A
 * broker serves the requests of a connection in order, so requests that may wait there have
 * separate connections ({@link milena.streams.port.BrokerLanes}). Everything except the two links
 * is confined to that thread.
 */
package milena.streams.port;
