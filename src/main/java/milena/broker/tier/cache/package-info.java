/**
 * Reads stored segments in pieces, through files on the node's own disk. {@link
 * milena.broker.tier.cache.TierCache} never waits for the store: it begins a load, and tells the
 * partition's readers when that has ended. Readers use it through {@code milena.broker.reading}.
 */
package milena.broker.tier.cache;
