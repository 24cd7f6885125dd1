package milena.broker.tier.cache;

import milena.tier.SegmentPieces;
import milena.tier.SegmentTrailer;
import milena.tier.StoredSegment;
import milena.tier.TieredPartition;

/** What the cache knows of a stored segment. The cache's lock guards it. */
final class CachedSegment {
  record Key(TieredPartition partition, StoredSegment segment) {}

  private static final int OWN_BYTES = 1024;
  private static final int ENTRY_BYTES = 64;

  final Key key;

  /** Null until it is loaded, as are the pieces. */
  SegmentTrailer trailer;

  SegmentPieces<Piece> pieces;
  boolean isTrailerLoading;

  /** Its loads that have begun and not ended. */
  int loads;

  /** Its loads that have failed in a row, and when the last one did. */
  int failures;

  long failedMs;

  CachedSegment(Key key) {
    this.key = key;
  }

  /** The heap that it takes, roughly. */
  long heapBytes() {
    long entries =
        trailer == null
            ? 0
            : trailer.marks().size() + trailer.aborted().size() + trailer.epochs().starts().size();
    return OWN_BYTES + ENTRY_BYTES * entries;
  }
}
