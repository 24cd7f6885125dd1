/**
 * Dead letters of share groups (KIP-1191): records that tell a topic what a group has given up.
 * {@link milena.share.deadletter.DeadLetterOutbox} decides what is sent next and what follows from
 * the answer, {@link milena.share.deadletter.DeadLetterTopic} whether a topic may get letters, and
 * {@link milena.share.deadletter.DeadLetterBatch} what they look like.
 */
package milena.share.deadletter;
