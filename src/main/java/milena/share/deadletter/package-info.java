/**
 * Decides on the dead-letter records of share groups (KIP-1191), which report records that were
 * rejected or delivered too often. {@link milena.share.deadletter.DeadLetterOutbox} decides what to
 * send and when to retry, {@link milena.share.deadletter.DeadLetterTopic} checks the topic, and
 * {@link milena.share.deadletter.DeadLetterBatch} builds the records.
 *
 * <p>A write passes through {@code SharePartition} → {@code DeadLetterOutbox} → {@code ShareLeader}
 * → {@code DeadLetterSender} → {@code DeadLetterTopics} → {@code ShareLog} → {@code
 * DeadLetterBatch} → Produce. A failed record is stored as archiving, and is archived once its
 * dead-letter record is written. Only offsets wait in memory: the sender reads the records when it
 * builds a broker's next request. Before a retry, the leader checks with the share coordinator
 * whether the group's offsets were reset or deleted.
 */
package milena.share.deadletter;
