package milena.broker.tier.cache;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.log.segment.DamagedLogException;
import milena.tier.CachePlan;
import milena.tier.SegmentPieces;
import milena.tier.SegmentTrailer;

/** The trailers and pieces in the cache, within their bounds. The cache's lock guards it. */
final class CacheContents {
  /** With 1 GiB of heap, the trailers of some 500 GiB. Beyond, the least recently used go. */
  private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

  final CachePlan<Piece> plan;
  private final Map<CachedSegment.Key, CachedSegment> segments =
      new LinkedHashMap<>(16, 0.75f, true);
  private final List<Piece> dropped = new ArrayList<>();
  private long heapBytes;

  CacheContents(long limitBytes) {
    this.plan = new CachePlan<>(limitBytes);
  }

  /** Finds or adds a segment. */
  CachedSegment segment(CachedSegment.Key key) {
    CachedSegment segment = segments.get(key);
    if (segment == null) {
      segment = new CachedSegment(key);
      segments.put(key, segment);
      heapBytes += segment.heapBytes();
      forgetOldSegments(segment);
    }
    return segment;
  }

  /** A trailer that is loaded again has the same marks, and more aborted transactions. */
  void add(CachedSegment segment, SegmentTrailer trailer) throws DamagedLogException {
    try {
      if (segment.pieces == null) {
        segment.pieces = new SegmentPieces<>(segment.key.segment(), trailer.marks());
      }
    } catch (IllegalArgumentException e) {
      throw new DamagedLogException(e.getMessage());
    }
    heapBytes -= segment.heapBytes();
    segment.trailer = trailer;
    heapBytes += segment.heapBytes();
    forgetOldSegments(segment);
  }

  private void forgetOldSegments(CachedSegment wanted) {
    Iterator<CachedSegment> oldest = segments.values().iterator();
    while (heapBytes > HEAP_BYTES_MAX && oldest.hasNext()) {
      CachedSegment segment = oldest.next();
      if (segment.loads == 0 && segment != wanted) {
        oldest.remove();
        heapBytes -= segment.heapBytes();
        if (segment.pieces != null) {
          segment.pieces.all().forEach(this::drop);
        }
      }
    }
  }

  /** Removes a piece, if it is still there. */
  void drop(Piece piece) {
    if (plan.remove(piece)) {
      forget(piece);
    }
  }

  private void forget(Piece piece) {
    piece.segment.pieces.remove(piece.range, piece.index != null);
    dropped.add(piece);
  }

  /** Makes room, and returns all pieces whose files are to be deleted. */
  List<Piece> evict(long nowMs) {
    plan.evict(nowMs).forEach(this::forget);
    List<Piece> all = List.copyOf(dropped);
    dropped.clear();
    return all;
  }
}
