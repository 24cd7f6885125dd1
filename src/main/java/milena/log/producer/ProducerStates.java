package milena.log.producer;

import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import milena.common.OffsetRange;
import milena.log.segment.AbortedTransactions;
import milena.log.segment.Segment;
import milena.log.segment.TransactionIndex;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;

/**
 * Tracks the states of a log's recent producers and their transactions. One thread writes; any
 * thread may use {@link #live} and {@link #guard}.
 *
 * <p>An append of several batches is checked one by one: each is {@link #prepare}d, so that the
 * next check sees it. Then all are {@link #abandon}ed, and {@link #apply}ed if none was rejected.
 */
public final class ProducerStates {
  private final Map<Long, ProducerState> producers = new ConcurrentHashMap<>(4);

  /** The first offsets of the open transactions. */
  private final TreeSet<Long> open = new TreeSet<>();

  /**
   * Ended transactions whose marker may be above the high watermark: marker offset by first offset.
   */
  private final TreeMap<Long, Long> ended = new TreeMap<>();

  private final VerificationGuards guards = new VerificationGuards();

  private final Map<Long, ProducerState> pending = new HashMap<>(4);

  /** A live view of the states. */
  public Collection<ProducerState> live() {
    return Collections.unmodifiableCollection(producers.values());
  }

  /**
   * Replaces a lost snapshot by what the later batches can't restore: the producers that have been
   * idle since, and the start of each open or aborted transaction that spans the offset. Any thread
   * may call this for a stable offset.
   */
  public List<ProducerState> rebuildSnapshot(long offset, List<Segment> segments)
      throws IOException {
    Map<Long, ProducerState> states = new HashMap<>();
    Map<Long, Long> txnStarts = new HashMap<>();
    for (ProducerState state : producers.values()) {
      if (state.lastOffset() < offset) {
        states.put(state.producerId(), state);
      }
      if (state.hasOpenTransaction() && state.txnStartOffset() < offset) {
        txnStarts.put(state.producerId(), state.txnStartOffset());
      }
    }
    AbortedTransactions aborted = new AbortedTransactions(segments, offset);
    for (TransactionIndex.Entry entry; (entry = aborted.nextUntil(offset)) != null; ) {
      if (entry.firstOffset() < offset) {
        txnStarts.put(entry.producerId(), entry.firstOffset());
      }
    }
    txnStarts.forEach(
        (id, start) ->
            states.put(id, states.getOrDefault(id, ProducerState.unknown(id)).openSince(start)));
    return List.copyOf(states.values());
  }

  /** As {@code LogView.guard}. */
  public VerificationGuard guard(long producerId, short epoch, int sequence, boolean ownEpoch) {
    ProducerState known = producers.get(producerId);
    return known != null && (epoch < known.epoch() || known.isOpenIn(epoch))
        ? null
        : guards.guard(producerId, epoch, sequence, ownEpoch);
  }

  /** Whether the log has a later epoch of this producer. Any thread may call this. */
  public boolean isFenced(long producerId, short epoch) {
    ProducerState known = producers.get(producerId);
    return known != null && epoch < known.epoch();
  }

  VerificationGuards guards() {
    return guards;
  }

  ProducerState get(long producerId) {
    ProducerState state = pending.isEmpty() ? null : pending.get(producerId);
    if (state == null) {
      state = producers.get(producerId);
    }
    return state == null ? ProducerState.unknown(producerId) : state;
  }

  /** Whether the batch continues records of its producer that this log does not know. */
  public boolean lacksStartOf(RecordBatch batch) {
    return batch.hasProducerId()
        && batch.baseSequence() > 0
        && !producers.containsKey(batch.producerId());
  }

  /**
   * Applies a batch until {@link #abandon}.
   *
   * @param marker the transaction marker of a control batch, if it has one
   */
  void prepare(RecordBatch batch, long baseOffset, ControlRecord marker, long nowMs) {
    ProducerState known = get(batch.producerId());
    if (!batch.isControl()) {
      pending.put(batch.producerId(), known.afterData(batch, baseOffset, nowMs));
    } else if (marker != null) {
      pending.put(
          batch.producerId(),
          known.afterMarker(
              batch.producerEpoch(), marker.coordinatorEpoch(), batch.maxTimestamp(), nowMs));
    }
  }

  /** Undoes all {@link #prepare}s. */
  void abandon() {
    pending.clear();
  }

  /** Applies a batch. Returns the transaction that it aborts; null if there is none. */
  public TransactionIndex.Entry apply(
      RecordBatch batch, long baseOffset, ControlRecord marker, long nowMs) {
    ProducerState known = get(batch.producerId());
    prepare(batch, baseOffset, marker, nowMs);
    producers.putAll(pending);
    pending.clear();
    if (batch.isTransactional()) {
      guards.applied(batch);
    }
    long start = known.txnStartOffset();
    if (!batch.isControl()) {
      if (batch.isTransactional() && start < 0) {
        open.add(baseOffset);
      }
      return null;
    }
    if (marker == null || start < 0) {
      return null;
    }
    open.remove(start);
    ended.put(start, baseOffset);
    return marker.committed()
        ? null
        : new TransactionIndex.Entry(
            batch.producerId(), start, baseOffset, firstOpenOffset(baseOffset + 1));
  }

  /** First offset of the oldest open transaction; {@code orElse} if none is open. */
  public boolean hasOpenTransaction() {
    return !open.isEmpty();
  }

  private long firstOpenOffset(long orElse) {
    return open.isEmpty() ? orElse : open.first();
  }

  /** As {@code PartitionLog.lastStableOffset}. */
  public long lastStableOffset(long highWatermark) {
    if (open.isEmpty() && ended.isEmpty()) {
      return highWatermark;
    }
    ended.values().removeIf(marker -> marker < highWatermark);
    long stable = firstOpenOffset(highWatermark);
    return Math.min(highWatermark, ended.isEmpty() ? stable : Math.min(stable, ended.firstKey()));
  }

  /** Removes producers that have been idle for too long and have no open transaction. */
  public List<Long> expire(long nowMs, int expirationMs) {
    guards.expire(nowMs, expirationMs);
    List<Long> expired =
        producers.values().stream()
            .filter(s -> !s.hasOpenTransaction() && nowMs - s.seenMs() >= expirationMs)
            .map(ProducerState::producerId)
            .toList();
    expired.forEach(producers::remove);
    return expired;
  }

  /** Forgets lost batches, so that their retries are not acknowledged as duplicates. */
  public void forget(OffsetRange lost) {
    producers.replaceAll((id, state) -> state.without(lost));
  }

  public void clear() {
    producers.clear();
    open.clear();
    ended.clear();
    pending.clear();
  }

  /** Loads the states of a snapshot. */
  public void restore(List<ProducerState> states) {
    clear();
    for (ProducerState state : states) {
      producers.put(state.producerId(), state);
      if (state.hasOpenTransaction()) {
        open.add(state.txnStartOffset());
      }
    }
  }
}
