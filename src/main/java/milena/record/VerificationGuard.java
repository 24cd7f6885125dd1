package milena.record;

/**
 * Admits a transaction's first batch to a log (KIP-890). The log issues a guard before the
 * coordinator verifies the transaction, and accepts the batch only with that guard. A marker
 * invalidates the guard, so a stale verification can't reopen a completed transaction.
 */
public final class VerificationGuard {}
