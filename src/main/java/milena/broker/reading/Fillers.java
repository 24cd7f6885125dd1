package milena.broker.reading;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import milena.broker.partition.PartitionView;
import milena.log.LogSlice;
import milena.log.SlicePart;
import milena.record.ControlRecord;
import milena.record.RecordBatch;

/**
 * Hides a slice's fillers from consumers. A filler is a batch without records and timestamp, which
 * covers the offsets that a mirror or a restore has no records for, because recovery distrusts a
 * gap. No Kafka log has such batches, and some clients crash, rewind or spin on them.
 */
public final class Fillers {
  /** Each part may take a system call. The next fetch continues after the last one. */
  private static final int PARTS_MAX = 512;

  /** After a shorter batch, one read takes many headers. */
  private static final int SMALL_BATCH_BYTES = 2 << 10;

  private static final int CHUNK_BYTES = 16 << 10;

  private final LogSlice slice;
  private final List<LogSlice> parts = new ArrayList<>();
  private final AtomicInteger openParts = new AtomicInteger();
  private final RecordBatch batch = new RecordBatch();
  private final ByteBuffer chunk;
  private int chunkPosition;

  /** The last offset of the last batch that was read, if that is a filler; otherwise -1. */
  private long fillerOffset = -1;

  private int fillerEpoch;

  private Fillers(LogSlice slice) throws IOException {
    this.slice = slice;
    this.chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, slice.sizeInBytes())).limit(0);
    findParts();
  }

  /**
   * Takes a plaintext slice over, and returns its ranges between the fillers. It reads the headers
   * only of a mirror's copied records, and of those that may have been restored.
   *
   * @param offset where the reader has read the slice
   * @param restoredMs when the cluster may have been restored, or 0. A restore leaves no mark on a
   *     topic, but its records are older than this, and so is a filler
   */
  public static List<LogSlice> omit(
      LogSlice slice, PartitionReader reader, long offset, long restoredMs) throws IOException {
    PartitionView view = reader.view();
    try {
      return view.isReadOnly()
              || offset < view.promotionOffset()
              || slice.firstTimestampMs() < restoredMs
          ? new Fillers(slice).partsUpTo(reader.end())
          : List.of(slice);
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
  }

  /** Whether a slice has fillers and nothing else. Closes the slice on failure. */
  static boolean areAllOf(LogSlice slice) throws IOException {
    try {
      return slice.sizeInBytes() > 0
          && slice.sizeInBytes() % RecordBatch.HEADER_SIZE == 0
          && slice.firstTimestampMs() == RecordBatch.NO_TIMESTAMP
          && new Fillers(slice).parts.isEmpty();
    } catch (IOException | RuntimeException e) {
      slice.close();
      throw e;
    }
  }

  /** Without later records, a commit marker takes the consumer past the last filler. */
  private List<LogSlice> partsUpTo(long end) {
    if (parts.isEmpty()) {
      slice.close();
    }
    if (parts.isEmpty() || fillerOffset + 1 >= end) {
      ByteBuffer marker =
          new ControlRecord(true, 0).toBatch(0, (short) 0, RecordBatch.NO_TIMESTAMP);
      RecordBatch.at(marker, 0).assign(fillerOffset, fillerEpoch);
      parts.add(LogSlice.of(marker, fillerOffset + 1));
    }
    return parts;
  }

  private void findParts() throws IOException {
    int start = 0;
    int position = 0;
    int size = 0;
    while (position < slice.sizeInBytes() && parts.size() < PARTS_MAX) {
      size = readHeader(position, size);
      if (size < RecordBatch.HEADER_SIZE || size > slice.sizeInBytes() - position) {
        // The consumer gets the damaged bytes, as from any other log.
        fillerOffset = -1;
        break;
      }
      boolean isFiller =
          batch.recordCount() == 0 && batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP;
      fillerOffset = isFiller ? batch.lastOffset() : -1;
      if (isFiller) {
        fillerEpoch = batch.partitionLeaderEpoch();
        addPart(start, position, batch.baseOffset());
        start = position + size;
      }
      position += size;
    }
    if (fillerOffset < 0) {
      addPart(start, slice.sizeInBytes(), slice.nextOffset());
    }
  }

  /** Returns the size of the batch, or 0 if the slice ends within its header. */
  private int readHeader(int position, int previousSize) throws IOException {
    int remaining = slice.sizeInBytes() - position;
    if (remaining < RecordBatch.HEADER_SIZE) {
      return 0;
    }
    if (position + RecordBatch.HEADER_SIZE > chunkPosition + chunk.limit()) {
      int wanted = previousSize < SMALL_BATCH_BYTES ? CHUNK_BYTES : RecordBatch.HEADER_SIZE;
      slice.read(position, chunk.clear().limit(Math.min(wanted, remaining)));
      chunkPosition = position;
    }
    return batch.wrap(chunk, position - chunkPosition).sizeInBytes();
  }

  private void addPart(int from, int to, long nextOffset) {
    if (from < to) {
      openParts.incrementAndGet();
      parts.add(new SlicePart(slice, from, to - from, nextOffset, openParts));
    }
  }
}
