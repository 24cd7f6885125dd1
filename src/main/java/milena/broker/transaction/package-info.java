/**
 * Transactional ids for the coordinators' runtime: {@link
 * milena.broker.transaction.TransactionCoordinators} says how they are stored in {@code
 * __transaction_state} and loaded from it.
 */
package milena.broker.transaction;
