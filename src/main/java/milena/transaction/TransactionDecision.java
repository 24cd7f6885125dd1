package milena.transaction;

import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionResponse;

/**
 * The result of a request to a transactional id.
 *
 * @param state the id's new state; null when the id is unknown or forgotten
 * @param store whether the response leaves only once the state is stored; null is stored as a
 *     tombstone. If storing fails, the old state stays in force
 */
public record TransactionDecision(
    TransactionMetadata state, boolean store, TransactionResponse response) {}
