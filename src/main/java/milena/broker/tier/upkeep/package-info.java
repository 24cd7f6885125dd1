/**
 * Keeps a folder or a bucket tidy, and fit to restore a cluster from: {@link
 * milena.broker.tier.upkeep.TierUpkeep} copies the metadata and the groups' positions, and deletes
 * what deleted topics have left. The decisions are in {@code milena.tier.upkeep}.
 */
package milena.broker.tier.upkeep;
