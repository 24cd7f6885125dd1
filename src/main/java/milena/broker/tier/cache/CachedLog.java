package milena.broker.tier.cache;

import milena.log.LogView;
import milena.tier.SegmentChain;
import milena.tier.TieredPartition;

/**
 * A partition as one view of its leader shows it to the cache.
 *
 * @param local the rest of the log, which also has the keys
 * @param loaded wakes the partition's readers; called on a thread of the cache
 */
public record CachedLog(
    TieredPartition partition, SegmentChain chain, LogView local, Runnable loaded) {}
