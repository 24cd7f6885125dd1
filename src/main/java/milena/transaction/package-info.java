/**
 * This package contains the transaction coordinator's decisions.
 *
 * <p>{@link milena.transaction.TransactionDecisions} responds to each request about a transactional
 * id from the id's stored state, and names the next state. {@link
 * milena.transaction.TransactionRecords} writes the state in the format of Kafka's {@code
 * __transaction_state}. All of it is deterministic; {@code milena.broker.coordinator} stores the
 * state and runs the actors.
 */
package milena.transaction;
