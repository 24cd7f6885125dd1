package milena.broker.share.delivery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import milena.log.LogSlice;
import milena.log.SlicePart;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.share.delivery.LogBatch;

/** Reads the batch headers of a log slice, which is all that acquiring records needs. */
final class ReadBatches {
  private static final int CHUNK_BYTES = 8 << 10;

  private final LogSlice slice;
  private final List<LogBatch> batches = new ArrayList<>();
  private final List<Integer> positions = new ArrayList<>();
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES).limit(0);
  private final RecordBatch header = new RecordBatch();
  private int chunkAt;
  private int end;

  /**
   * Reads the headers.
   *
   * @param upTo batches that begin after this offset are left out, unless the first does: the
   *     offsets before it have no records
   * @param aborted the transactions whose records are hidden
   */
  ReadBatches(LogSlice slice, long upTo, List<AbortedTransaction> aborted) throws IOException {
    this.slice = slice;
    while (end < slice.sizeInBytes()) {
      RecordBatch batch = headerAt(end);
      if (batch.baseOffset() > upTo && end > 0) {
        return;
      }
      boolean hidden = !batch.hasData() || isAborted(batch, aborted);
      batches.add(new LogBatch(batch.baseOffset(), batch.lastOffset(), hidden));
      positions.add(end);
      end += batch.sizeInBytes();
    }
  }

  List<LogBatch> batches() {
    return batches;
  }

  int sizeInBytes() {
    return end;
  }

  private RecordBatch headerAt(int position) throws IOException {
    if (position + RecordBatch.HEADER_SIZE > chunkAt + chunk.limit()) {

      chunk.clear().limit(Math.min(CHUNK_BYTES, slice.sizeInBytes() - position));
      slice.read(position, chunk);
      chunkAt = position;
    }
    return header.wrap(chunk, position - chunkAt);
  }

  private static boolean isAborted(RecordBatch batch, List<AbortedTransaction> aborted) {
    return batch.isTransactional()
        && aborted.stream()
            .anyMatch(
                each ->
                    each.producerId() == batch.producerId()
                        && each.firstOffset() <= batch.baseOffset()
                        && each.lastOffset() >= batch.lastOffset());
  }

  /** The part of the range with all batches that have one of these offsets; closes the rest. */
  LogSlice part(long first, long last) {
    int from = 0;
    int to = end;
    long next = last + 1;
    for (int i = 0; i < batches.size(); i++) {
      LogBatch batch = batches.get(i);
      if (batch.last() < first) {
        from = i + 1 < positions.size() ? positions.get(i + 1) : end;
      } else if (batch.first() > last) {
        to = positions.get(i);
        break;
      }
      next = batch.last() + 1;
    }
    return new SlicePart(slice, from, to - from, next, new AtomicInteger(1));
  }
}
