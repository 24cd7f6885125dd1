/**
 * What a log knows of its producers and their transactions, in memory and in snapshots, and the
 * checks of batches against it. Only the log uses these classes; its writer gets an {@link
 * milena.log.producer.AppendOutcome}.
 */
package milena.log.producer;
