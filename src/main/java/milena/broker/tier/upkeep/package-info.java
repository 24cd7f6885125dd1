/**
 * Keeps a bucket or directory ready for a restore. {@link milena.broker.tier.upkeep.TierUpkeep}
 * uploads the metadata and the committed offsets, and deletes the objects of deleted topics. The
 * decisions are in {@code milena.tier.upkeep}.
 */
package milena.broker.tier.upkeep;
