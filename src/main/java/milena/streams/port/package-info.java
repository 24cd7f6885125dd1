/**
 * Implements the link over the Kafka port, for streams that run as ordinary clients of Milena or
 * Apache Kafka. Each stream has a {@link milena.streams.port.PortLink}, which adds routing by
 * broker id, and the batching of reads and writes, to {@link milena.client.network}.
 */
package milena.streams.port;
