package milena.tiering.runtime.cache;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.log.segment.DamagedLogException;
import milena.tiering.core.CachePlan;
import milena.tiering.core.SegmentChunks;
import milena.tiering.core.SegmentTrailer;

/** Holds the cached trailers and chunks, and enforces their limits. The cache's lock guards it. */
final class CacheContents {
  /** A heap of 1 GiB caches the trailers of about 500 GiB. The least recently used are evicted. */
  private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

  final CachePlan<CachedChunk> plan;
  private final Map<CachedSegment.Key, CachedSegment> segments =
      new LinkedHashMap<>(16, 0.75f, true);
  private final List<CachedChunk> dropped = new ArrayList<>();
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

  /** A trailer that is downloaded again has the same marks, and more aborted transactions. */
  void add(CachedSegment segment, SegmentTrailer trailer) throws DamagedLogException {
    try {
      if (segment.chunks == null) {
        segment.chunks = new SegmentChunks<>(segment.key.segment(), trailer.marks());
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
        if (segment.chunks != null) {
          segment.chunks.all().forEach(this::drop);
        }
      }
    }
  }

  /** Removes a chunk, if it is still there. */
  void drop(CachedChunk chunk) {
    if (plan.remove(chunk)) {
      forget(chunk);
    }
  }

  private void forget(CachedChunk chunk) {
    chunk.segment.chunks.remove(chunk.range, chunk.index != null);
    dropped.add(chunk);
  }

  /** Makes room, and returns all chunks whose files are to be deleted. */
  List<CachedChunk> evict(long nowMs) {
    plan.evict(nowMs).forEach(this::forget);
    List<CachedChunk> all = List.copyOf(dropped);
    dropped.clear();
    return all;
  }
}
