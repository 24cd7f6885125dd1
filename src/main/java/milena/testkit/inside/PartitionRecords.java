package milena.testkit.inside;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.FetchIsolation;
import milena.broker.reading.PartitionReader;
import milena.broker.reading.ReadResult;
import milena.log.LogSlice;
import milena.testkit.TopicRecord;
import milena.testkit.inside.Wait.NotYet;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads the records of a partition as its leader has published them. It reads to the log end, so
 * that a write with acks=1 counts as soon as it is acknowledged.
 *
 * @param start the first offset that counts
 */
record PartitionRecords(PartitionHandle replica, PartitionView leader, long start) {
  private static final int READ_BYTES = 1 << 20;
  private static final long STORE_WAIT_MS = 2_000;

  /** Whether a transaction may be open, or wait for its marker. */
  boolean isUnstable() {
    return leader.lastStableOffset() < leader.log().logEndOffset();
  }

  /** The offset after the last record outside aborted and open transactions; 0 if there is none. */
  long committedEnd() {
    TreeSet<Long> ends = committedBatches();
    return ends.isEmpty() ? 0 : ends.last();
  }

  /**
   * Hands out the records in order, one at a time, so that the receiver can end a large read.
   *
   * @param committedOnly whether to leave out aborted and open transactions
   * @param toJson decodes a value, or returns null
   */
  void forEach(
      boolean committedOnly, Function<Record, String> toJson, Consumer<TopicRecord> receiver) {
    TreeSet<Long> committed = committedOnly ? committedBatches() : null;
    forEachBatch(
        batch -> {
          if (committedOnly ? !committed.contains(batch.nextOffset()) : batch.isControlBatch()) {
            return;
          }
          for (Record record : batch) {
            if (record.offset() >= start) {
              String json = toJson.apply(record);
              receiver.accept(json == null ? copy(record) : copy(record).withValueJson(json));
            }
          }
        });
  }

  /** The ends of the batches with records that are in no transaction, or in a committed one. */
  private TreeSet<Long> committedBatches() {
    TreeSet<Long> committed = new TreeSet<>();
    Map<Long, List<Long>> openByProducer = new HashMap<>();
    forEachBatch(
        batch -> {
          if (batch.countOrNull() == 0) {
            return; // compaction has emptied it
          }
          if (batch.isControlBatch()) {
            List<Long> ended = openByProducer.remove(batch.producerId());
            if (ended != null && isCommit(batch)) {
              committed.addAll(ended);
            }
          } else if (batch.isTransactional()) {
            openByProducer
                .computeIfAbsent(batch.producerId(), any -> new ArrayList<>())
                .add(batch.nextOffset());
          } else {
            committed.add(batch.nextOffset());
          }
        });
    return committed;
  }

  private static boolean isCommit(RecordBatch marker) {
    return ControlRecordType.parse(marker.iterator().next().key()) == ControlRecordType.COMMIT;
  }

  private void forEachBatch(Consumer<RecordBatch> receiver) {
    long end = leader.log().logEndOffset();
    for (long offset = start; offset < end; ) {
      try (LogSlice slice = read(offset, end).orThrow().take(READ_BYTES)) {
        if (slice.sizeInBytes() == 0) {
          return;
        }
        MemoryRecords.readableRecords(slice.readBatches()).batches().forEach(receiver);
        offset = slice.nextOffset();
      } catch (IOException e) { // as when compaction has replaced a segment
        throw new NotYet(leader.name() + " can't be read: " + e);
      }
    }
  }

  /** Waits for downloads, since a retry from the start would need all earlier chunks again. */
  private ReadResult read(long offset, long end) {
    return new PartitionReader(replica, replica.view(), FetchIsolation.LOG_END, end)
        .readWhenLoaded(offset, READ_BYTES, STORE_WAIT_MS, ForkJoinPool.commonPool())
        .join();
  }

  private TopicRecord copy(Record record) {
    return new TopicRecord(
        leader.name().partition(),
        record.offset(),
        Instant.ofEpochMilli(record.timestamp()),
        Utils.toNullableArray(record.key()),
        Utils.toNullableArray(record.value()),
        Arrays.stream(record.headers())
            .map(header -> new TopicRecord.Header(header.key(), header.value()))
            .toList());
  }
}
