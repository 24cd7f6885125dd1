package milena.log.segment;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import milena.record.RecordBatch;

/**
 * Keeps copies of a segment's newest small batches. Without them, each reader at the end of a log
 * needs two or three system calls for each partition of a fetch.
 *
 * <p>All segments of the process share one table, in which a new batch replaces whatever has its
 * slot. The cache therefore needs no lock and no eviction. It needs no invalidation either, because
 * a {@link Segment} only grows: truncation and compaction create new instances.
 *
 * <p>The log's writer adds batches; any thread may read.
 */
public final class CachedBatches {
  static final int BATCH_BYTES_MAX = 8 << 10;
  private static final int READ_BYTES_MAX = 64 << 10;

  /** A 64th of the heap, and no more than a garbage collector can copy in a short pause. */
  private static final long BYTES_MAX = Math.min(Runtime.getRuntime().maxMemory() / 64, 64 << 20);

  private static final AtomicReferenceArray<Entry> TABLE =
      new AtomicReferenceArray<>((int) (BYTES_MAX / BATCH_BYTES_MAX));

  private record Entry(CachedBatches owner, long baseOffset, long nextOffset, byte[] bytes) {}

  private final long seed;

  /** Followers, and logs without consumers, don't pay for the copies. */
  private volatile boolean hasReaders;

  CachedBatches(int segmentHash) {
    this.seed = (long) segmentHash << Integer.SIZE;
  }

  /** Readers must decrypt encrypted batches and may skip empty ones, so those stay in the file. */
  void add(RecordBatch batch, ByteBuffer bytes) {
    if (hasReaders
        && bytes.remaining() <= BATCH_BYTES_MAX
        && !batch.isEncrypted()
        && batch.recordCount() > 0) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(bytes.position(), copy);
      long baseOffset = batch.baseOffset();
      TABLE.setRelease(slotOf(baseOffset), new Entry(this, baseOffset, batch.nextOffset(), copy));
    }
  }

  /** Returns a copy of exactly this range, or null unless all of it is cached and fits. */
  public ByteBuffer read(long fromOffset, long endOffset, int maxBytes) {
    if (!hasReaders) {
      hasReaders = true;
    }
    List<byte[]> batches = new ArrayList<>();
    int size = 0;
    for (long offset = fromOffset; offset < endOffset; ) {
      Entry entry = TABLE.get(slotOf(offset));
      if (entry == null || entry.owner != this || entry.baseOffset != offset) {
        return null;
      }
      size += entry.bytes.length;
      offset = entry.nextOffset;
      if (offset > endOffset || size > Math.min(maxBytes, READ_BYTES_MAX)) {
        return null;
      }
      batches.add(entry.bytes);
    }
    ByteBuffer joined = ByteBuffer.allocate(size);
    batches.forEach(joined::put);
    return joined.flip();
  }

  /** Fibonacci hashing spreads offsets evenly, whatever the number of records in a batch. */
  private int slotOf(long offset) {
    long fraction = (seed + offset) * 0x9E3779B97F4A7C15L >>> Integer.SIZE;
    return (int) (fraction * TABLE.length() >>> Integer.SIZE);
  }
}
