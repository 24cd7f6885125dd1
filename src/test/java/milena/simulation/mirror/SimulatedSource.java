package milena.simulation.mirror;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import milena.mirror.core.FetchedBatches;
import milena.record.AbortedTransaction;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;

/** A source partition without a topic id. Each record has a unique timestamp as its identity. */
final class SimulatedSource {
  private static final class Transaction {
    long producerId;
    long firstOffset;
    long markerOffset = Long.MAX_VALUE;
    boolean commits;
  }

  /**
   * @param transaction null for a batch outside of transactions
   * @param records timestamps by offset; null for a marker
   */
  private record Batch(long base, long next, Transaction transaction, Map<Long, Long> records) {
    boolean isCommitted() {
      return records != null && (transaction == null || transaction.commits);
    }

    ByteBuffer bytes() {
      if (records == null) {
        ByteBuffer marker =
            new ControlRecord(transaction.commits, 0).toBatch(transaction.producerId, (short) 0, 0);
        RecordBatch.at(marker, 0).assign(base, 0);
        return marker;
      }
      BatchBuilder batch =
          new BatchBuilder(Compression.NONE, 100)
              .baseOffset(base)
              .producer(transaction == null ? 9 : transaction.producerId, (short) 0, 0)
              .transactional(transaction != null);
      records.forEach((offset, time) -> batch.append(offset, time, null, null, new Header[0]));
      return batch.lastOffset(next - 1).build();
    }
  }

  private final Random random;
  private final List<Batch> log = new ArrayList<>();
  private final List<Transaction> transactions = new ArrayList<>();
  private long timestamps;

  /** The offsets of all records that were ever written and not aborted, by timestamp. */
  final Map<Long, Long> written = new HashMap<>();

  int epoch;
  long start;
  long highestStart;
  long end;
  boolean isAway;
  boolean hasLostRecords;
  boolean hasRemovedRecords;

  SimulatedSource(Random random) {
    this.random = random;
  }

  /** Writes a batch or a marker, for one of two transactional producers or an idempotent one. */
  void write() {
    int producerId = random.nextInt(3);
    Transaction transaction =
        open().filter(each -> each.producerId == producerId).findAny().orElse(null);
    if (transaction != null && random.nextBoolean()) {
      finish(transaction);
      return;
    }
    if (transaction == null && producerId > 0) {
      transaction = new Transaction();
      transaction.producerId = producerId;
      transaction.firstOffset = end;
      transaction.commits = random.nextBoolean();
      transactions.add(transaction);
    }
    Batch batch = new Batch(end, end + 1 + random.nextInt(3), transaction, new TreeMap<>());
    for (; end < batch.next; end++) {
      batch.records.put(end, ++timestamps);
      if (batch.isCommitted()) {
        written.put(timestamps, end);
      }
    }
    log.add(batch);
  }

  private Stream<Transaction> open() {
    return transactions.stream().filter(each -> each.markerOffset == Long.MAX_VALUE);
  }

  private void finish(Transaction transaction) {
    transaction.markerOffset = end;
    log.add(new Batch(end, ++end, transaction, null));
  }

  long stableEnd() {
    return Math.max(start, open().mapToLong(each -> each.firstOffset).min().orElse(end));
  }

  /** Like Kafka's cleaner, this keeps the last batch that it covers, even if that is empty. */
  void compact() {
    hasRemovedRecords = true;
    long stable = stableEnd();
    for (Batch batch : List.copyOf(log)) {
      if (batch.records != null && batch.next <= stable) {
        batch.records.keySet().removeIf(offset -> random.nextInt(3) == 0);
        if (batch.records.isEmpty() && batch.next < stable && !batch.isCommitted()) {
          log.remove(batch);
        }
      }
    }
  }

  void deleteRecords() {
    hasRemovedRecords = true;
    start += random.nextLong(end - start + 1);
    highestStart = Math.max(highestStart, start);
  }

  /** An unclean election loses the last batches. A transaction that loses its marker is open. */
  void truncate() {
    log.subList(Math.max(0, log.size() - 1 - random.nextInt(10)), log.size()).clear();
    end = log.isEmpty() ? 0 : log.get(log.size() - 1).next;
    start = Math.min(start, end);
    transactions.removeIf(each -> each.firstOffset >= end);
    transactions.stream()
        .filter(each -> each.markerOffset >= end)
        .forEach(each -> each.markerOffset = Long.MAX_VALUE);
    hasLostRecords = true;
    epoch++;
  }

  void recreate() {
    log.clear();
    truncate();
  }

  /** The committed records' timestamps by offset. */
  NavigableMap<Long, Long> committed() {
    NavigableMap<Long, Long> records = new TreeMap<>();
    log.stream().filter(Batch::isCommitted).forEach(batch -> records.putAll(batch.records));
    return records.tailMap(start, true);
  }

  FetchedBatches fetch(long offset) {
    long stable = stableEnd();
    ByteBuffer records = ByteBuffer.allocate(100 + random.nextInt(500));
    log.stream()
        .filter(batch -> batch.next > offset && batch.next <= stable)
        .takeWhile(batch -> records.hasRemaining())
        .map(Batch::bytes)
        .forEach(bytes -> records.put(bytes.limit(Math.min(bytes.limit(), records.remaining()))));
    List<AbortedTransaction> aborted =
        transactions.stream()
            .filter(each -> !each.commits && each.markerOffset >= offset)
            .map(each -> new AbortedTransaction(each.producerId, each.firstOffset, -1))
            .toList();
    return new FetchedBatches(records.flip(), aborted, start, stable, end);
  }
}
