package milena.replication;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets a running leader give up a leader epoch without losing a record that it has acknowledged
 * with acks=1. It can {@link #release} the epoch while the whole ISR has those records. From then
 * on it acknowledges only what the whole ISR has, so any member may replace it.
 *
 * <p>Under a steady load, the followers always lack some. The leader then {@linkplain #hold holds}
 * its acknowledgements for a moment, so that they can catch up.
 *
 * <p>Each replica has one for all its epochs. A release must not wait for the replica's actor,
 * which may be waiting for a hung disk. So both replace one immutable state by compare-and-set:
 * either the release sees an acknowledgement, or the acknowledgement sees the release. Methods are
 * for the actor unless they say otherwise.
 */
public final class Handover {
  static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NOT_HOLDING = Long.MAX_VALUE;

  /**
   * @param ends the log end of each replica. Fetch handlers write it, so it includes the fetches
   *     that wait for the actor
   */
  private record Epoch(int number, long start, Map<Integer, AtomicLong> ends) {
    long endOf(int replica) {
      AtomicLong end = ends.get(replica);
      return end == null ? -1 : end.get();
    }
  }

  /**
   * @param backlogEnd the end of the acknowledged records when a follower last joined the ISR
   * @param acknowledgedEnd earlier leaders may have acknowledged all records before the epoch's
   *     start
   * @param replicatedEnd the end of the records that the whole ISR has, as far as the actor knows
   * @param releasedEpoch the only part that other threads change
   */
  private record State(
      Epoch epoch,
      Set<Integer> inSync,
      long backlogEnd,
      long acknowledgedEnd,
      long replicatedEnd,
      int releasedEpoch) {
    boolean isReleased() {
      return epoch.number <= releasedEpoch;
    }

    boolean isReplicatedUpTo(long end) {
      return end <= replicatedEnd || inSync.stream().allMatch(id -> epoch.endOf(id) >= end);
    }

    long acknowledgedInEpoch() {
      return acknowledgedEnd > epoch.start ? acknowledgedEnd : -1;
    }

    State released(int number) {
      return number <= releasedEpoch
          ? this
          : new State(epoch, inSync, backlogEnd, acknowledgedEnd, replicatedEnd, number);
    }

    State with(Set<Integer> isr, long backlog, long acknowledged, long replicated) {
      return isr == inSync
              && backlog == backlogEnd
              && acknowledged == acknowledgedEnd
              && replicated == replicatedEnd
          ? this
          : new State(epoch, isr, backlog, acknowledged, replicated, releasedEpoch);
    }
  }

  private static final State NEVER_LED =
      new State(new Epoch(-1, 0, Map.of()), Set.of(), 0, 0, 0, -1);

  private final AtomicReference<State> state = new AtomicReference<>(NEVER_LED);

  private long holdUntilNanos = NOT_HOLDING;

  /** After a hold has failed, the next one waits until the ISR has reached this offset. */
  private long nextHoldOffset;

  /** Begins an epoch at the log's end, or continues it after the log was opened again. */
  public void begin(int leader, int epoch, long logEnd, Set<Integer> isr) {
    if (epoch == state.get().epoch.number) {
      state.updateAndGet(
          now -> now.with(isr, now.backlogEnd, now.acknowledgedEnd, now.replicatedEnd));
      return;
    }
    Epoch begun =
        new Epoch(
            epoch, logEnd, new ConcurrentHashMap<>(Map.of(leader, new AtomicLong(Long.MAX_VALUE))));
    state.updateAndGet(now -> new State(begun, isr, 0, logEnd, 0, now.releasedEpoch));
    holdUntilNanos = NOT_HOLDING;
    nextHoldOffset = 0;
  }

  /** Any thread. */
  public void onFollowerFetched(int epoch, int follower, long offset) {
    Epoch current = state.get().epoch;
    if (epoch == current.number && epoch >= 0) {
      current.ends.computeIfAbsent(follower, first -> new AtomicLong(-1)).set(offset);
    }
  }

  /**
   * Returns false while a member of the ISR lacks an acknowledged record. A release is final. The
   * epoch need not have begun. Any thread.
   */
  public boolean release(int epoch) {
    State after =
        state.updateAndGet(
            now -> now.isReplicatedUpTo(now.acknowledgedEnd) ? now.released(epoch) : now);
    return epoch <= after.releasedEpoch || epoch < after.epoch.number;
  }

  /** Releases the epoch even if a member of the ISR lacks acknowledged records. Any thread. */
  public void surrender(int epoch) {
    state.updateAndGet(now -> now.released(epoch));
  }

  /** The follower that must lead next; empty if any member of the ISR will do. Any thread. */
  public Optional<Integer> successor() {
    State now = state.get();
    return now.isReplicatedUpTo(now.acknowledgedEnd)
        ? Optional.empty()
        : now.inSync.stream()
            .filter(id -> now.epoch.endOf(id) < Long.MAX_VALUE)
            .max(Comparator.comparingLong(now.epoch::endOf));
  }

  /** Does nothing while a hold runs, or while the followers are too slow for one. */
  public void hold(long nowNanos) {
    if (holdUntilNanos == NOT_HOLDING && state.get().replicatedEnd >= nextHoldOffset) {
      holdUntilNanos = nowNanos + HOLD_NANOS;
    }
  }

  /** When {@link #expire} is due; Long.MAX_VALUE for never. */
  public long deadlineNanos() {
    return holdUntilNanos;
  }

  public void expire(long nowNanos) {
    if (nowNanos >= holdUntilNanos) {
      holdUntilNanos = NOT_HOLDING;
      nextHoldOffset = state.get().acknowledgedEnd;
    }
  }

  /**
   * Returns the offset below which the leader may acknowledge appends with acks=1 now.
   *
   * @param wantedEnd the end of the last such append that is written
   * @param replicated the end of the records that the whole ISR has
   */
  public long acknowledge(long wantedEnd, long replicated) {
    while (true) {
      State now = state.get();
      boolean mustWait = holdUntilNanos != NOT_HOLDING || now.isReleased();
      long end = mustWait ? Math.min(wantedEnd, replicated) : wantedEnd;
      long acknowledged = Math.max(now.acknowledgedEnd, end);
      if (state.compareAndSet(
          now, now.with(now.inSync, now.backlogEnd, acknowledged, replicated))) {
        return end;
      }
    }
  }

  /**
   * Call it before each proposal, and after each change of the ISR. Below {@code
   * min.insync.replicas}, a follower may join without the acknowledged records.
   *
   * @param maximal all replicas that may be in the ISR
   * @param replicated the end of the records that all of those have
   * @return false if a release forbids this ISR
   */
  public boolean onInSync(Set<Integer> maximal, long replicated) {
    State after =
        state.updateAndGet(
            now -> {
              long backlog =
                  now.inSync.containsAll(maximal) ? now.backlogEnd : now.acknowledgedInEpoch();
              return now.with(maximal, backlog, now.acknowledgedEnd, replicated);
            });
    return replicated >= after.acknowledgedEnd || !after.isReleased();
  }

  /**
   * Whether a member of the ISR still lacks records that were acknowledged before it joined. Any
   * thread.
   */
  public boolean hasBacklog(int epoch) {
    State now = state.get();
    return epoch == now.epoch.number && !now.isReplicatedUpTo(now.backlogEnd);
  }

  /** The end of the records that were acknowledged with acks=1 in this epoch; -1 for none. */
  public long acknowledgedEnd() {
    return state.get().acknowledgedInEpoch();
  }
}
