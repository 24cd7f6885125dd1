package milena.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import milena.broker.coordinator.Decision.StoredRecord;
import milena.broker.coordinator.Decision.Transaction;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.common.ProducerIdAndEpoch;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/**
 * Appends to one partition of an internal topic, in the order of the calls, for as long as the
 * replica leads without a break. Thread-safe.
 *
 * <p>The next batch is sent when the log has accepted or rejected the last one, so that nothing is
 * appended that depends on a rejected write. Meanwhile the decisions of many coordinators
 * accumulate. A batch in the leader's log is committed when the high watermark passes it, however
 * long that takes and in whichever leader epoch.
 */
final class PartitionWriter {
  /** No decision is added to a batch of this size. */
  private static final int BATCH_BYTES = 128 * 1024;

  /** While a batch is overdue, writes beyond this many uncommitted records are rejected. */
  static final int MAX_OVERDUE_RECORDS = 10_000;

  private final CoordinatorEnvironment environment;
  private final OpenTransactions transactions;
  private final Consumer<String> onLost;
  private final Deque<Entry> waiting = new ArrayDeque<>();
  private final Queue<Batch> uncommitted = new ArrayDeque<>();

  /** Whether a batch is on its way to the log. */
  private boolean isAppending;

  /** How many of the next entries get a batch each, because together they were too large. */
  private int singles;

  private int leaderEpoch;
  private long endOffset;
  private boolean isClosed;

  /** Hears what became of a write, under the writer's lock, unless the writer is closed first. */
  interface Outcome {
    void committed(long firstOffset);

    /** Nothing of it is stored. */
    void rejected(Errors error);
  }

  /**
   * Writes of one coordinator that may build on each other. Once a binding one is rejected, the
   * later ones are dropped without a word.
   */
  static final class Chain {
    private boolean isBroken;
  }

  sealed interface Entry {
    Outcome outcome();
  }

  /** A decision of the coordinator with this id. */
  record Write(String id, Decision<?> decision, Chain chain, Outcome outcome) implements Entry {}

  /** The end of a transaction. */
  record Marker(ByteBuffer batch, int transactionVersion, Outcome outcome) implements Entry {}

  /**
   * @param endOffset where the log ends
   * @param onLost told why only reading the partition again can tell what is stored
   */
  PartitionWriter(
      CoordinatorEnvironment environment,
      OpenTransactions transactions,
      int leaderEpoch,
      long endOffset,
      Consumer<String> onLost) {
    this.environment = environment;
    this.transactions = transactions;
    this.leaderEpoch = leaderEpoch;
    this.endOffset = endOffset;
    this.onLost = onLost;
  }

  void write(Entry entry) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      waiting.add(entry);
      if (isAppending) {
        return;
      }
      isAppending = true;
    }
    appendNext();
  }

  /** The replica still leads, and has published this. */
  synchronized void advance(int nowEpoch, long highWatermark) {
    leaderEpoch = nowEpoch;
    while (!uncommitted.isEmpty() && uncommitted.element().endOffset() <= highWatermark) {
      uncommitted.remove().commit();
    }
  }

  synchronized boolean awaitsCommits() {
    return !uncommitted.isEmpty();
  }

  /** Drops the writes that wait: they must not get into the log after those of the next writer. */
  synchronized void close() {
    isClosed = true;
    waiting.clear();
    uncommitted.clear();
  }

  private void appendNext() {
    for (List<Entry> entries = gather(); !entries.isEmpty(); entries = gather()) {
      Batch batch = new Batch(entries);
      if (!batch.isRejectedAsExcess()) {
        batch.append();
        return;
      }
    }
  }

  private synchronized List<Entry> gather() {
    List<Entry> entries = new ArrayList<>();
    int bytes = 0;
    while (!waiting.isEmpty() && bytes < BATCH_BYTES && mayJoin(entries)) {
      Entry next = waiting.remove();
      if (!(next instanceof Write write && write.chain().isBroken)) {
        entries.add(next);
        bytes += recordsOf(next).stream().mapToInt(StoredRecord::sizeInBytes).sum();
      }
    }
    singles = Math.max(0, singles - 1);
    isAppending = !entries.isEmpty();
    return entries;
  }

  /** Transactional records get their own batch, since a batch names one producer. */
  private boolean mayJoin(List<Entry> entries) {
    return entries.isEmpty()
        || singles == 0 && isPlain(entries.get(0)) && isPlain(waiting.element());
  }

  private static boolean isPlain(Entry entry) {
    return entry instanceof Write write && write.decision().transaction() == null;
  }

  private static List<StoredRecord> recordsOf(Entry entry) {
    return entry instanceof Write write ? write.decision().records() : List.of();
  }

  private final class Batch implements AppendListener {
    private final List<Entry> entries;
    private final long sentMs = environment.steadyMs();
    private int epoch;
    private long baseOffset = -1;
    private int recordCount;

    Batch(List<Entry> entries) {
      this.entries = entries;
    }

    long endOffset() {
      return baseOffset + recordCount;
    }

    boolean isRejectedAsExcess() {
      synchronized (PartitionWriter.this) {
        Batch oldest = uncommitted.peek();
        boolean isExcess =
            oldest != null
                && endOffset - oldest.baseOffset >= MAX_OVERDUE_RECORDS
                && sentMs - oldest.sentMs >= environment.writeTimeoutMs();
        if (isExcess) {
          rejectForLackOfReplicas();
        }
        return isExcess;
      }
    }

    void append() {
      ByteBuffer bytes;
      AppendOrigin origin;
      if (entries.get(0) instanceof Marker marker) {
        bytes = marker.batch();
        origin = new AppendOrigin.Marker(marker.transactionVersion());
      } else {
        Transaction transaction = ((Write) entries.get(0)).decision().transaction();
        bytes = build(transaction);
        origin = new AppendOrigin.Coordinator(transaction == null ? null : transaction.guard());
      }
      recordCount = RecordBatch.at(bytes, bytes.position()).recordCount();
      synchronized (PartitionWriter.this) {
        if (!isClosed) {
          epoch = leaderEpoch;
          environment.append(bytes, origin, epoch, this);
        }
      }
    }

    private ByteBuffer build(Transaction transaction) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      if (transaction != null) {
        ProducerIdAndEpoch producer = transaction.producer();
        batch
            .producer(producer.producerId(), producer.producerEpoch(), RecordBatch.NO_SEQUENCE)
            .transactional(true);
      }
      long nowMs = environment.wallMs();
      for (Entry entry : entries) {
        for (StoredRecord stored : recordsOf(entry)) {
          batch.append(nowMs, stored.key(), stored.value(), stored.headers());
        }
      }
      return batch.build();
    }

    @Override
    public void written(long at) {
      baseOffset = at;
      if (follows()) {
        appendNext();
      } else {
        onLost.accept("another writer has appended to it");
      }
    }

    private boolean follows() {
      synchronized (PartitionWriter.this) {
        if (isClosed || baseOffset != endOffset) {
          return false;
        }
        endOffset = endOffset();
        return uncommitted.add(this);
      }
    }

    @Override
    public void completed(AppendResult result) {
      if (baseOffset >= 0) {
        return; // the high watermark decides
      }
      if (retriesOrRejects(result.error())) {
        appendNext();
      } else {
        onLost.accept("a write failed with " + result.error());
      }
    }

    /** False if the error leaves open whether the batch is in the log. */
    private boolean retriesOrRejects(Errors error) {
      synchronized (PartitionWriter.this) {
        if (isClosed) {
          return false;
        }
        switch (error) {
          case FENCED_LEADER_EPOCH -> {
            putBack();
            return leaderEpoch > epoch;
          }
          case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> {
            if (entries.size() > 1) {
              singles = entries.size();
              putBack();
            } else {
              reject(error);
            }
          }
          case NOT_ENOUGH_REPLICAS -> rejectForLackOfReplicas();
          case KAFKA_STORAGE_ERROR,
              NOT_LEADER_OR_FOLLOWER,
              UNKNOWN_LEADER_EPOCH,
              UNKNOWN_TOPIC_OR_PARTITION,
              UNKNOWN_SERVER_ERROR -> {
            return false;
          }
          default -> reject(error);
        }
        return true;
      }
    }

    private void rejectForLackOfReplicas() {
      reject(
          entries.get(0) instanceof Marker
              ? Errors.NOT_ENOUGH_REPLICAS
              : Errors.COORDINATOR_NOT_AVAILABLE);
    }

    private void putBack() {
      for (int i = entries.size() - 1; i >= 0; i--) {
        waiting.addFirst(entries.get(i));
      }
    }

    private void reject(Errors error) {
      for (Entry entry : entries) {
        if (entry instanceof Write write && write.decision().binds()) {
          write.chain().isBroken = true;
        }
        entry.outcome().rejected(error);
      }
    }

    void commit() {
      long offset = baseOffset;
      for (Entry entry : entries) {
        if (entry instanceof Write write && !isPlain(write)) {
          transactions.join(write.decision().transaction().producer().producerId(), write.id());
        }
        entry.outcome().committed(offset);
        offset += recordsOf(entry).size();
      }
    }
  }
}
