package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Indexes the running maximum of a segment's timestamps, in Kafka's {@code .timeindex} format:
 * every record at or before the offset has at most that timestamp, and the batch that ends at the
 * offset has it.
 *
 * <pre>
 *   0 | timestamp (8) | last offset of the batch, less the segment's base (4)
 * </pre>
 */
final class TimeIndex extends SparseIndex {
  static final int ENTRY_SIZE = 12;

  TimeIndex(Path path, long baseOffset) {
    super(path, baseOffset, ENTRY_SIZE);
  }

  /** Adds an entry if the timestamp is larger than the last one. */
  void maybeAppend(long timestampMs, long offset) {
    if (timestampMs < 0 || offset < baseOffset) {
      return;
    }
    ByteBuffer room = room();
    int last = room.position() - ENTRY_SIZE;
    if (last < 0
        || (timestampMs > room.getLong(last) && offset > baseOffset + room.getInt(last + 8))) {
      room.putLong(timestampMs).putInt((int) (offset - baseOffset));
      added();
    }
  }

  /**
   * The largest indexed offset up to which all records are older than {@code timestampMs}, or -1.
   */
  long offsetBefore(long timestampMs) throws IOException {
    ByteBuffer entries = entries();
    int low = 0;
    int high = entries.limit() / ENTRY_SIZE - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (timestampAt(entries, middle) < timestampMs) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high < 0 ? -1 : offsetAt(entries, high);
  }

  /** Number of entries of batches that end at or before {@code offset}. */
  int countUpTo(ByteBuffer entries, long offset) {
    int count = entries.limit() / ENTRY_SIZE;
    while (count > 0 && offsetAt(entries, count - 1) > offset) {
      count--;
    }
    return count;
  }

  static long timestampAt(ByteBuffer entries, int entry) {
    return entries.getLong(entry * ENTRY_SIZE);
  }

  long offsetAt(ByteBuffer entries, int entry) {
    return baseOffset + entries.getInt(entry * ENTRY_SIZE + 8);
  }

  @Override
  boolean isOrdered(ByteBuffer entries, int position, int previous) {
    long timestamp = entries.getLong(position);
    int offset = entries.getInt(position + 8);
    return previous < 0
        ? timestamp >= 0 && offset >= 0
        : timestamp > entries.getLong(previous) && offset > entries.getInt(previous + 8);
  }
}
