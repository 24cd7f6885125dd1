/**
 * The way of share groups' dead letters to their topics (KIP-1191). The {@link
 * milena.kafka.api.share.deadletter.DeadLetterSender} of a node writes them with Produce requests,
 * as {@link milena.share.letters} decides.
 */
package milena.kafka.api.share.deadletter;
