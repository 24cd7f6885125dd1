/**
 * APIs for transactions, and what brokers tell each other about them. {@link
 * milena.kafka.transaction.TransactionVerifier} asks a transaction's coordinator before records or
 * offsets enter the log. {@link milena.kafka.transaction.MarkerSender} has the end of a transaction
 * written to its partitions.
 */
package milena.kafka.api.transaction;
