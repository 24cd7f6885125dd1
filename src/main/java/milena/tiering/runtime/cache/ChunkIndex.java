package milena.tiering.runtime.cache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;
import milena.record.RecordBatch;
import milena.tiering.core.SegmentChunks.Range;
import milena.tiering.store.ReadBuffers;

/**
 * Maps offsets to positions for some of the batches in a chunk's file.
 *
 * @param offsets their base offsets
 * @param nextOffset the offset after the chunk's last batch
 */
record ChunkIndex(long[] offsets, int[] positions, long nextOffset, boolean isEncrypted) {
  private static final int INTERVAL_BYTES = 32 << 10;

  /**
   * Reads and checks all batches, which also brings them into the page cache.
   *
   * @throws DamagedLogException if they are not the batches that the range should have
   */
  static ChunkIndex of(FileChannel file, Range range) throws IOException {
    ByteBuffer buffer = ReadBuffers.take();
    try {
      return of(BatchHeaders.forScan(file, 0, range.bytes(), buffer), range);
    } finally {
      ReadBuffers.giveBack(buffer);
    }
  }

  private static ChunkIndex of(BatchHeaders headers, Range range) throws IOException {
    long[] offsets = new long[range.bytes() / INTERVAL_BYTES + 1];
    int[] positions = new int[offsets.length];
    int count = 0;
    long next = range.firstOffsetMin();
    boolean isEncrypted = false;
    while (headers.next() && headers.isCrcValid()) {
      RecordBatch batch = headers.header();
      if (batch.baseOffset() < next || batch.nextOffset() > range.nextOffsetMax()) {
        break;
      }
      if (count == 0 || headers.position() - positions[count - 1] >= INTERVAL_BYTES) {
        offsets[count] = batch.baseOffset();
        positions[count++] = headers.position();
      }
      next = batch.nextOffset();
      isEncrypted |= batch.isEncrypted();
    }
    if (headers.position() < range.bytes() || next <= range.lastOffsetMin()) {
      throw new DamagedLogException(
          "its batches are damaged or misplaced near byte "
              + (range.position() + headers.position()));
    }
    return new ChunkIndex(
        Arrays.copyOf(offsets, count), Arrays.copyOf(positions, count), next, isEncrypted);
  }

  /** The position of the last known batch that begins at or before both; else 0. */
  int floorPosition(long offset, int maxPosition) {
    int byOffset = floor(Arrays.binarySearch(offsets, offset));
    return positions[Math.min(byOffset, floor(Arrays.binarySearch(positions, maxPosition)))];
  }

  private static int floor(int found) {
    return found >= 0 ? found : Math.max(0, ~found - 1);
  }
}
