/**
 * Connects the streams in a node's JVM to the brokers of its cluster. They use a {@link
 * milena.streams.link.BrokerLink}. A broker in the same JVM is called directly ({@link
 * milena.streams.link.LocalBroker}). Others are reached through their {@link
 * milena.streams.link.StreamGateway}, an actor that the node's {@link
 * milena.streams.link.StreamLink} finds among the members of the cluster.
 *
 * <p>Metadata, groups, offsets and producer ids use Kafka's own messages, served by the same
 * handlers as on the Kafka port. Records have messages of their own: a read has an offset and a
 * maximum size, a write has one batch. Back-pressure limits reads: a stream with a full buffer
 * sends no request.
 *
 * <p>Nodes trust one another. These streams use no listener, and so no authentication or ACLs.
 */
package milena.streams.link;
