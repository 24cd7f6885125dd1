package milena.transaction.message;

/**
 * Exposes the committed state of a transactional id to other threads.
 *
 * @param coordinatorEpoch the leader epoch of the id's partition of {@code __transaction_state}
 */
public record TransactionView(String id, int coordinatorEpoch, TransactionMetadata metadata) {}
