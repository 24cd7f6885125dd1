package milena.tiering.runtime.cache;

import milena.tiering.core.SegmentChunks;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;

/**
 * Holds the cached trailer, chunks and download state of one remote segment. The cache's lock
 * guards it.
 */
final class CachedSegment {
  record Key(TieredPartition partition, StoredSegment segment) {}

  private static final int OWN_BYTES = 1024;
  private static final int ENTRY_BYTES = 64;

  final Key key;

  /** Null until it is downloaded, as are the chunks. */
  SegmentTrailer trailer;

  SegmentChunks<CachedChunk> chunks;
  boolean isTrailerLoading;

  /** The number of downloads in progress. */
  int loads;

  /** The number of consecutive failed downloads, and the time of the last failure. */
  int failures;

  long failedMs;

  CachedSegment(Key key) {
    this.key = key;
  }

  /** Estimates this segment's heap usage. */
  long heapBytes() {
    long entries =
        trailer == null
            ? 0
            : trailer.marks().size() + trailer.aborted().size() + trailer.epochs().starts().size();
    return OWN_BYTES + ENTRY_BYTES * entries;
  }
}
