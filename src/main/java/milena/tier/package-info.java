/**
 * The decisions of tiered storage: which segments of a store count, what to copy next, and what to
 * delete. The store itself is in {@code milena.broker.tier}.
 *
 * <p>The <i>log start</i> is the first offset that consumers can read, wherever it lies. The
 * <i>local start</i> is the first on a replica's own disk. The <i>tiered end</i> is where the
 * store's segments, followed from the log start, end.
 */
package milena.tier;
