/**
 * Keeps a bucket or directory ready for a restore. {@link milena.tiering.runtime.upkeep.TierUpkeep}
 * uploads the metadata and the committed offsets, and deletes the objects of deleted topics. The
 * decisions are in {@code milena.tiering.core.upkeep}.
 */
package milena.tiering.runtime.upkeep;
