package milena.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import milena.common.OffsetAndEpoch;
import milena.log.producer.AppendCheck;
import milena.log.producer.AppendOutcome;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.VerificationGuard;

/**
 * A partition's log in memory, for simulations. It has the real checks, producer states and leader
 * epochs. When its machine crashes, records that were not flushed are lost. It remembers the
 * records that it has left to the store, so that a simulation can tell what its epochs stand for.
 */
public final class MemoryLog {
  /** A record, identified by its batch's header. */
  public record Entry(int epoch, long producer, int sequence, long timestampMs) {}

  /**
   * The file positions of a response's batches. They are read when the response is sent; after a
   * truncation there may be other batches.
   */
  public static final class Slice {
    private final List<ByteBuffer> file;
    private final int from;
    private final int to;

    private Slice(List<ByteBuffer> file, int from, int to) {
      this.file = file;
      this.from = from;
      this.to = to;
    }

    public boolean isEmpty() {
      return from == to;
    }

    public ByteBuffer read() {
      List<ByteBuffer> found = file.subList(Math.min(from, file.size()), Math.min(to, file.size()));
      ByteBuffer all = ByteBuffer.allocate(found.stream().mapToInt(ByteBuffer::remaining).sum());
      found.forEach(batch -> all.put(batch.duplicate()));
      return all.flip();
    }
  }

  /** What {@link TieredHistory} stands for: the batches before its local start. */
  public record History(TieredHistory told, List<ByteBuffer> batches) {}

  private final ProducerStates producers = new ProducerStates();
  private final boolean anyStart;

  /** Replaced when the log restarts; older readers keep the old list. */
  private List<ByteBuffer> file = new ArrayList<>();

  private List<Entry> entries = new ArrayList<>();
  private final List<Long> segmentBases = new ArrayList<>(List.of(0L));
  private LeaderEpochs epochs = LeaderEpochs.EMPTY;
  private long base;
  private long start;
  private long savedStart;
  private long end;
  private long flushed;
  private long changes;

  /** As {@link TierMark}. */
  private boolean marked;

  /**
   * An empty log.
   *
   * @param anyStart simulates a bug: unknown producers may start with any batch
   */
  public MemoryLog(boolean anyStart) {
    this.anyStart = anyStart;
  }

  public long start() {
    return start;
  }

  public long end() {
    return end;
  }

  /** The record at the offset; null if it is missing or deleted. */
  public Entry get(long offset) {
    return offset < start || offset >= end ? null : entries.get((int) (offset - base));
  }

  /** The records of these offsets of the segments, those below the log start too. */
  public List<Entry> entries(long from, long to) {
    return List.copyOf(entries.subList((int) (from - base), (int) (to - base)));
  }

  /** As {@link LogView#localStartOffset}. */
  public long localStart() {
    return Math.max(start, segmentBases.get(0));
  }

  /** Where the segments begin, oldest first. */
  public List<Long> segmentBases() {
    return Collections.unmodifiableList(segmentBases);
  }

  /** Begins a new segment. */
  public void roll() {
    segmentBases.add(end);
  }

  /** As {@link LogCleanup#delete}. The records at or past the log start stay in the store. */
  public void deleteSegments(int count) {
    if (count == segmentBases.size()) {
      roll();
    }
    segmentBases.subList(0, count).clear();
    marked = segmentBases.get(0) > start;
    if (marked) {
      flush();
    }
    epochs = epochs.startingAt(Math.min(start, segmentBases.get(0)));
  }

  /** As {@link PartitionLog#leaveTier}. */
  public void leaveTier() {
    raiseStart(localStart());
    marked = false;
  }

  /** As {@link LogView#historyUpTo}. */
  public History historyUpTo(long offset) {
    long from =
        segmentBases.stream().filter(each -> each <= offset).reduce(localStart(), Math::max);
    return new History(
        new TieredHistory(start, from, epochs, List.of()),
        List.copyOf(file.subList(read(start, 0).from, read(from, 0).from)));
  }

  /** As {@link PartitionLog#restartBehind}. */
  public void restartBehind(History history) {
    restartAt(RecordBatch.at(history.batches().get(0), 0).baseOffset());
    history.batches().forEach(this::add);
    start = history.told().logStart();
    epochs = history.told().epochs();
    segmentBases.set(0, history.told().localStart());
    marked = true;
    flush();
  }

  public LeaderEpochs epochs() {
    return epochs;
  }

  /** Counts all changes. */
  public long changes() {
    return changes;
  }

  public int latestEpoch() {
    return epochs.latest();
  }

  /** As {@link LogView#endOffsetForEpoch}. */
  public OffsetAndEpoch endOffsetForEpoch(int epoch) {
    return epochs.endOf(epoch, end);
  }

  /** As {@link PartitionLog#beginEpoch}. */
  public void beginEpoch(int epoch) {
    epochs = epochs.with(epoch, end);
  }

  /** As {@link LogView#guard}. */
  public VerificationGuard guard(long producerId, short epoch, int sequence, boolean ownEpoch) {
    return producers.guard(producerId, epoch, sequence, ownEpoch);
  }

  /** As {@link PartitionLog#lastStableOffset}. */
  public long lastStableOffset(long highWatermark) {
    return producers.lastStableOffset(highWatermark);
  }

  /** As {@link PartitionLog#append}, of one batch. */
  public AppendOutcome append(ByteBuffer batch, int leaderEpoch, AppendOrigin origin) {
    AppendOutcome objection = AppendCheck.objection(producers, batch, end, origin);
    if (objection != null && anyStart) {
      objection = AppendCheck.objection(producers, batch, end, origin);
    }
    if (objection != null) {
      return objection;
    }
    long baseOffset = end;
    RecordBatch.at(batch, 0).assign(baseOffset, leaderEpoch);
    add(batch);
    return new AppendOutcome.Appended(baseOffset, end - 1);
  }

  /** As {@link PartitionLog#appendAsFollower}. */
  public AppendOutcome appendAsFollower(ByteBuffer records, int leaderEpoch) {
    AppendOutcome objection =
        AppendCheck.objection(records, start, end, latestEpoch(), leaderEpoch);
    if (objection != null) {
      return objection;
    }
    long startBefore = start;
    long endBefore = end;
    RecordBatches batches = new RecordBatches().wrap(records);
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (batch.lastOffset() >= end) {
        if (batch.baseOffset() < end) {
          restartAt(batch.baseOffset());
        }
        add(records.slice(batches.position(), batch.sizeInBytes()));
      }
    }
    raiseStart(startBefore);
    return new AppendOutcome.Appended(endBefore, end - 1);
  }

  private void add(ByteBuffer bytes) {
    RecordBatch batch = RecordBatch.at(bytes, 0);
    int epoch = batch.partitionLeaderEpoch();
    epochs = epochs.with(epoch, batch.baseOffset());
    apply(batch);
    while (base + entries.size() < batch.baseOffset()) {
      entries.add(null);
    }
    for (int i = 0; i <= batch.lastOffsetDelta(); i++) {
      entries.add(
          new Entry(epoch, batch.producerId(), batch.baseSequence() + i, batch.maxTimestamp()));
    }
    file.add(bytes);
    end = batch.nextOffset();
    changes++;
  }

  /** Up to this many batches, starting with the one that contains the offset. */
  public Slice read(long offset, int most) {
    int from = file.size();
    while (from > 0 && RecordBatch.at(file.get(from - 1), 0).lastOffset() >= offset) {
      from--;
    }
    return new Slice(file, from, Math.min(file.size(), from + most));
  }

  /** As {@link PartitionLog#raiseLogStart}. */
  public void raiseStart(long offset) {
    if (offset > end) {
      throw new IllegalArgumentException("The log can't start at " + offset + ": " + this);
    }
    if (offset > start) {
      start = offset;
      changes++;
    }
  }

  /** As {@link PartitionLog#truncateTo}: whole batches go. */
  public void truncateTo(long offset) {
    if (offset < segmentBases.get(0)) {
      restartAt(marked ? Math.min(offset, start) : offset);
      return;
    }
    boolean cut = offset < end;
    while (end > offset) {
      end = RecordBatch.at(file.remove(file.size() - 1), 0).baseOffset();
    }
    epochs = epochs.truncatedTo(end);
    if (cut) {
      entries.subList((int) (end - base), entries.size()).clear();
      segmentBases.removeIf(segment -> segment > end);
      start = Math.min(start, end);
      savedStart = Math.min(savedStart, start);
      flushed = Math.min(flushed, end);
      recallProducers();
      changes++;
    }
  }

  private void recallProducers() {
    producers.clear();
    for (ByteBuffer bytes : file) {
      apply(RecordBatch.at(bytes, 0));
    }
  }

  private void apply(RecordBatch batch) {
    ControlRecord marker = batch.isControl() ? ControlRecord.of(batch) : null;
    producers.apply(batch, batch.baseOffset(), marker, 0);
  }

  /** As {@link PartitionLog#truncateFullyAndStartAt}. */
  public void restartAt(long offset) {
    file = new ArrayList<>();
    entries = new ArrayList<>();
    epochs = LeaderEpochs.EMPTY;
    base = offset;
    marked = false;
    segmentBases.clear();
    segmentBases.add(offset);
    savedStart = Math.min(savedStart, offset);
    start = offset;
    end = offset;
    flushed = offset;
    producers.clear();
    changes++;
  }

  public void flush() {
    flushed = end;
    saveStart();
  }

  public void saveStart() {
    savedStart = start;
  }

  public long savedStart() {
    return savedStart;
  }

  /** The process crashes: written records stay, and the log start is the last saved one. */
  public void crash() {
    start = Math.min(end, Math.max(savedStart, marked ? base : segmentBases.get(0)));
    epochs = epochs.truncatedTo(end).startingAt(start);
    changes++;
  }

  /** The machine crashes: any part of the unflushed records is lost. */
  public void crashWithMachine(Random random) {
    long kept = Math.max(flushed, segmentBases.get(0));
    truncateTo(kept + random.nextInt((int) (end - kept) + 1));
    crash();
  }

  @Override
  public String toString() {
    return "log from " + start + " to " + end;
  }
}
