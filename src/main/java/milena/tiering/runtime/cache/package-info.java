/**
 * Reads remote segments in chunks, through files on the broker's disk.
 *
 * <p>A read takes this path: {@code milena.broker.reading} → {@code TierCache} → {@code Downloads}
 * → {@code SegmentStore} → {@code CachedChunk}. A chunk is a file, so the kernel sends it like a
 * local segment. No read blocks: on a miss, the cache starts a download, and wakes the partition's
 * readers when the download finishes. Fetches, share groups, streams and offset lookups by
 * timestamp all use this path.
 */
package milena.tiering.runtime.cache;
