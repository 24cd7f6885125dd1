package milena.tiering.runtime.cache;

import java.util.function.Supplier;
import milena.log.LogView;
import milena.tiering.core.SegmentChain;
import milena.tiering.core.TieredPartition;

/**
 * Describes a partition to the cache, as of one view of its leader.
 *
 * @param local the rest of the log, which also has the keys
 * @param loaded wakes the partition's readers; called on a thread of the cache
 * @param newest the chain that this broker serves now; unlisted if it no longer leads
 */
public record CachedLog(
    TieredPartition partition,
    SegmentChain chain,
    LogView local,
    Runnable loaded,
    Supplier<SegmentChain> newest) {}
