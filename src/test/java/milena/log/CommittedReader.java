package milena.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import milena.record.AbortedTransaction;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import org.apache.kafka.common.utils.Utils;

/** Reads a log as Kafka's read_committed consumers do, one fetch after another. */
final class CommittedReader {
  private CommittedReader() {}

  /** The records from an offset to the last stable one, in fetches of at most {@code maxBytes}. */
  static List<TestBatches.Read> read(LogView view, long from, long lastStable, int maxBytes)
      throws Exception {
    List<TestBatches.Read> found = new ArrayList<>();
    long next = from;
    while (next < lastStable) {
      try (LogSlice slice = view.read(next, lastStable, maxBytes, true)) {
        if (slice.sizeInBytes() == 0) {
          break;
        }
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        Utils.readFully(slice.channel(), bytes, slice.position());
        take(bytes.flip(), next, view.abortedTransactions(next, slice.nextOffset()), found);
        next = slice.nextOffset();
      }
    }
    return found;
  }

  private static void take(
      ByteBuffer bytes, long from, List<AbortedTransaction> aborted, List<TestBatches.Read> into) {
    PriorityQueue<AbortedTransaction> coming =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    coming.addAll(aborted);
    Set<Long> skipped = new HashSet<>();
    RecordBatches batches = new RecordBatches().wrap(bytes);
    try (RecordCursor records = new RecordCursor()) {
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        while (!coming.isEmpty() && coming.peek().firstOffset() <= batch.lastOffset()) {
          skipped.add(coming.poll().producerId());
        }
        if (batch.isControl()) {
          ControlRecord marker = ControlRecord.of(batch);
          if (marker != null && !marker.committed()) {
            skipped.remove(batch.producerId());
          }
          continue;
        }
        if (batch.isTransactional() && skipped.contains(batch.producerId())) {
          continue;
        }
        records.start(batch);
        while (records.next()) {
          if (records.offset() >= from) {
            into.add(
                new TestBatches.Read(
                    records.offset(),
                    records.timestamp(),
                    TestBatches.text(records.key()),
                    TestBatches.text(records.value())));
          }
        }
      }
    }
  }
}
