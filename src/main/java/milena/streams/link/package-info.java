/**
 * Connects streams to brokers inside the actor cluster. An application uses a {@link
 * milena.streams.link.BrokerLink}. A broker in the same JVM is called directly ({@link
 * milena.streams.link.LocalBroker}). Others are reached through their {@link
 * milena.streams.link.StreamGateway}, an actor that the application's {@link
 * milena.streams.link.StreamLink} finds among the members of the cluster.
 *
 * <p>Metadata, groups, offsets and producer ids use Kafka's own messages, served by the same
 * handlers as on the Kafka port. Records have messages of their own: a read has an offset and a
 * maximum size, a write has one batch. Back-pressure limits reads: a stream with a full buffer
 * sends no request.
 *
 * <p>Members of the actor cluster trust one another. Streams use no listener, and so no
 * authentication or ACLs.
 */
package milena.streams.link;
