/**
 * Defines the settings, subscriptions and messages for Akka Streams. The sources and sinks are in
 * {@code milena.streams.javadsl}.
 *
 * <p>Names and types follow Alpakka Kafka, so that an application only changes its imports: {@code
 * akka.kafka} becomes {@code milena.streams}, and settings may also be created from {@link
 * milena.streams.Brokers}.
 *
 * <p>{@code core} has the protocol logic as plain objects, {@code engine} the stages and the actor
 * around them, {@code link} the communication with brokers inside the cluster, and {@code port}
 * that over the Kafka port.
 */
package milena.streams;
