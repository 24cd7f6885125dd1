package milena.tiering.core;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import milena.log.ClosedSegment;
import milena.log.segment.TransactionIndex;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.tiering.core.SegmentTrailer.Mark;

/**
 * Builds and reads the indexes that Kafka's plugins store beside a segment, in the log's index
 * formats. They are built from the batches, since the files on disk may be missing or torn.
 */
public final class KafkaIndexes {
  private static final int INTERVAL_BYTES = 4096;
  private static final int OFFSET_ENTRY_BYTES = 8;
  private static final int TIME_ENTRY_BYTES = 12;
  private static final int ABORTED_ENTRY_BYTES = 34;

  private final long baseOffset;
  private final ByteBuffer offsets;
  private final ByteBuffer times;
  private int indexedPosition;
  private long indexedMs = -1;
  private long newestMs = -1;
  private long newestOffset;

  private KafkaIndexes(ClosedSegment segment) {
    int entriesMax = segment.sizeInBytes() / INTERVAL_BYTES + 1;
    baseOffset = segment.baseOffset();
    offsets = ByteBuffer.allocate(entriesMax * OFFSET_ENTRY_BYTES);
    times = ByteBuffer.allocate(entriesMax * TIME_ENTRY_BYTES);
  }

  /**
   * Reads all of a segment.
   *
   * @throws milena.log.segment.DamagedLogException if one of its batches is damaged
   */
  public static KafkaIndexes of(ClosedSegment segment) throws IOException {
    KafkaIndexes indexes = new KafkaIndexes(segment);
    segment.verify(indexes::add);
    indexes.addTime();
    return indexes;
  }

  private void add(RecordBatch batch, int position) {
    if (batch.maxTimestamp() > newestMs) {
      newestMs = batch.maxTimestamp();
      newestOffset = batch.lastOffset();
    }
    if (position - indexedPosition > INTERVAL_BYTES) {
      offsets.putInt((int) (batch.lastOffset() - baseOffset)).putInt(position);
      indexedPosition = position;
      addTime();
    }
  }

  private void addTime() {
    if (newestMs > indexedMs) {
      times.putLong(newestMs).putInt((int) (newestOffset - baseOffset));
      indexedMs = newestMs;
    }
  }

  public byte[] offsetIndex() {
    return Arrays.copyOf(offsets.array(), offsets.position());
  }

  public byte[] timeIndex() {
    return Arrays.copyOf(times.array(), times.position());
  }

  /**
   * The transaction index of a segment that ends at or below the last stable offset. Unlike Kafka's
   * own, it also has the transactions whose markers lie in later segments. Its last stable offsets
   * tell a reader that it need not look there.
   */
  public static byte[] transactionIndex(ClosedSegment segment) throws IOException {
    List<AbortedTransaction> aborted = segment.aborted();
    ByteBuffer bytes = ByteBuffer.allocate(aborted.size() * ABORTED_ENTRY_BYTES);
    long stable = segment.nextOffset();
    for (int i = aborted.size() - 1; i >= 0; i--) {
      AbortedTransaction each = aborted.get(i);
      bytes.position(i * ABORTED_ENTRY_BYTES).putShort((short) 0).putLong(each.producerId());
      bytes.putLong(each.firstOffset()).putLong(each.lastOffset());
      bytes.putLong(Math.min(stable, each.lastOffset() + 1));
      stable = Math.min(stable, each.firstOffset());
    }
    return bytes.array();
  }

  /**
   * Reads a transaction index.
   *
   * @throws IllegalArgumentException if it is damaged: a missing entry would show aborted records
   */
  public static List<TransactionIndex.Entry> aborted(ByteBuffer index) {
    List<TransactionIndex.Entry> entries = new ArrayList<>();
    while (index.hasRemaining()) {
      if (index.remaining() < ABORTED_ENTRY_BYTES || index.getShort() != 0) {
        throw new IllegalArgumentException("is damaged");
      }
      entries.add(
          new TransactionIndex.Entry(
              index.getLong(), index.getLong(), index.getLong(), index.getLong()));
    }
    return entries;
  }

  /** The marks of a remote segment. Entries that can't be right are skipped. */
  public static List<Mark> marks(StoredSegment segment, ByteBuffer offsets, ByteBuffer times) {
    List<Mark> marks = new ArrayList<>();
    long markOffset = segment.baseOffset();
    int markPosition = 0;
    while (offsets.remaining() >= OFFSET_ENTRY_BYTES) {
      long offset = segment.baseOffset() + offsets.getInt();
      int position = offsets.getInt();
      if (position >= (long) markPosition + SegmentTrailer.MARK_BYTES
          && position < segment.logBytes()
          && offset > markOffset
          && offset < segment.nextOffset()) {
        marks.add(new Mark(markOffset, markPosition, newestUpTo(offset, segment, times)));
        markOffset = offset;
        markPosition = position;
      }
    }
    marks.add(new Mark(markOffset, markPosition, segment.newestMs()));
    return marks;
  }

  /** No record up to an entry's offset is newer than its time. Consumes the earlier entries. */
  private static long newestUpTo(long offset, StoredSegment segment, ByteBuffer times) {
    while (times.remaining() >= TIME_ENTRY_BYTES) {
      if (segment.baseOffset() + times.getInt(times.position() + Long.BYTES) >= offset) {
        return times.getLong(times.position());
      }
      times.position(times.position() + TIME_ENTRY_BYTES);
    }
    return segment.newestMs();
  }
}
