/**
 * Tracks a log's producers and their transactions, in memory and in snapshots, and checks batches
 * against that state. Only the log uses these classes; its writer gets an {@link
 * milena.log.producer.AppendOutcome}.
 */
package milena.log.producer;
