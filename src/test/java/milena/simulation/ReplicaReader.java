package milena.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import milena.broker.reading.FetchIsolation;
import milena.broker.reading.PartitionReader;
import milena.broker.reading.ReadRecords;
import milena.record.AbortedTransaction;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.simulation.CommittedHistory.Keyed;
import milena.tiering.core.SegmentChain.Link;

/** Reads a running replica as a consumer does, without letting time pass. */
record ReplicaReader(ReplicaDriver replica) {
  private static final int FETCH_BYTES = 1 << 20;

  /** Passes on the batches from this offset up to the high watermark. */
  void readBatches(long from, Consumer<RecordBatch> to) {
    fetchAll(from, FetchIsolation.HIGH_WATERMARK, (bytes, aborted) -> forEach(bytes, to));
  }

  /** Returns what {@code read_committed} gives from this offset on. */
  List<Keyed> readCommitted(long from) {
    List<Keyed> all = new ArrayList<>();
    long localStart = replica.log().localStartOffset();
    for (Link link : replica.view().stored().links()) {
      if (from < localStart && link.to() > from && link.from() < localStart) {
        List<Keyed> stored = new ArrayList<>();
        take(replica.broker.process().calls.store.get(link.segment()).bytes(), List.of(), stored);
        stored.removeIf(
            each ->
                each.offset() < link.from() || each.offset() >= Math.min(link.to(), localStart));
        all.addAll(stored);
      }
    }
    fetchAll(
        Math.max(from, localStart),
        FetchIsolation.LAST_STABLE,
        (bytes, aborted) -> take(bytes, aborted, all));
    all.removeIf(each -> each.offset() < from);
    return all;
  }

  private interface Response {
    void take(ByteBuffer bytes, List<AbortedTransaction> aborted);
  }

  private void fetchAll(long from, FetchIsolation isolation, Response response) {
    PartitionReader reader = new PartitionReader(replica.handle(), replica.view(), isolation);
    for (long offset = from; offset < reader.end(); ) {
      try (ReadRecords records = reader.readBlocking(offset, FETCH_BYTES).orThrow()) {
        if (records.sizeInBytes() == 0) {
          return;
        }
        offset = records.nextOffset();
        response.take(records.takeBytes(), records.aborted());
      } catch (IOException e) {
        throw new Violation("Readable", "%s fails at offset %d: %s".formatted(replica, offset, e));
      }
    }
  }

  /** As in Kafka's consumer, a producer's batches count again after its abort marker. */
  private static void take(ByteBuffer bytes, List<AbortedTransaction> aborted, List<Keyed> into) {
    List<AbortedTransaction> ahead = new ArrayList<>(aborted);
    Set<Long> aborting = new HashSet<>();
    forEach(
        bytes,
        batch -> {
          for (AbortedTransaction each : List.copyOf(ahead)) {
            if (each.firstOffset() <= batch.lastOffset()) {
              aborting.add(each.producerId());
              ahead.remove(each);
            }
          }
          if (batch.isControl()) {
            ControlRecord marker = ControlRecord.of(batch);
            if (marker != null && !marker.committed()) {
              aborting.remove(batch.producerId());
            }
          } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
            into.addAll(Keyed.allOf(batch));
          }
        });
  }

  private static void forEach(ByteBuffer bytes, Consumer<RecordBatch> action) {
    RecordBatches batches = new RecordBatches().wrap(bytes.duplicate());
    while (batches.next()) {
      action.accept(batches.batch());
    }
  }
}
