package milena.transaction;

import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionResponse;

/**
 * Holds the result of a request to a transactional id.
 *
 * @param state the id's new state; null when the id is unknown or forgotten
 * @param store whether the response is sent only once the state is stored; null is stored as a
 *     tombstone. If storing fails, the old state stays in effect
 */
public record TransactionDecision(
    TransactionMetadata state, boolean store, TransactionResponse response) {}
