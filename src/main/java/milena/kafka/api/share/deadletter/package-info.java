/**
 * Writes the dead-letter records of share groups to their topics (KIP-1191). A node's {@link
 * milena.kafka.api.share.deadletter.DeadLetterSender} sends the Produce requests that {@link
 * milena.share.deadletter} decides on.
 */
package milena.kafka.api.share.deadletter;
