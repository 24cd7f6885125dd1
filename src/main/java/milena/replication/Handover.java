package milena.replication;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Lets a running leader give up a leader epoch without losing a record that it has acknowledged
 * with acks=1. It can {@link #release} the epoch while the whole ISR has those records. From then
 * on it acknowledges only what the whole ISR has, so any member may replace it.
 *
 * <p>Under a steady load, the followers always lack some. The leader then {@linkplain #hold holds}
 * its acknowledgements for a moment, so that they can catch up.
 *
 * <p>Each replica has one for all its epochs. It is thread-safe, because a release must not wait
 * for the replica's actor, which may be waiting for a hung disk.
 */
public final class Handover {
  static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NOT_HOLDING = Long.MAX_VALUE;

  private int leaderEpoch = -1;
  private int releasedEpoch = -1;
  private long epochStart;

  /** Earlier leaders may have acknowledged all records before the epoch's start. */
  private long acknowledgedEnd;

  /** The end of the records that the whole ISR has, as far as the actor knows. */
  private long replicatedEnd;

  private Set<Integer> inSync = Set.of();

  /** The end of the acknowledged records when a follower last joined the ISR. */
  private long backlogEnd;

  /** The log end of each replica, including the fetches that wait for the actor. */
  private final Map<Integer, Long> ends = new HashMap<>();

  private long holdUntilNanos = NOT_HOLDING;

  /** After a hold has failed, the next one waits until the ISR has reached this offset. */
  private long nextHoldOffset;

  /** Begins an epoch at the log's end, or continues it after the log was opened again. */
  public synchronized void begin(int leader, int epoch, long logEnd, Set<Integer> isr) {
    inSync = isr;
    if (epoch != leaderEpoch) {
      leaderEpoch = epoch;
      epochStart = logEnd;
      acknowledgedEnd = logEnd;
      replicatedEnd = 0;
      holdUntilNanos = NOT_HOLDING;
      nextHoldOffset = 0;
      backlogEnd = 0;
      ends.clear();
      ends.put(leader, Long.MAX_VALUE);
    }
  }

  public synchronized void onFollowerFetched(int epoch, int follower, long offset) {
    if (epoch == leaderEpoch) {
      ends.put(follower, offset);
    }
  }

  /**
   * Returns false while a member of the ISR lacks an acknowledged record. A release is final. The
   * epoch need not have begun.
   */
  public synchronized boolean release(int epoch) {
    if (isReplicated()) {
      surrender(epoch);
    }
    return epoch <= releasedEpoch || epoch < leaderEpoch;
  }

  /** Releases the epoch even if a member of the ISR lacks acknowledged records. */
  public synchronized void surrender(int epoch) {
    releasedEpoch = Math.max(releasedEpoch, epoch);
  }

  /** The follower that must lead next; empty if any member of the ISR will do. */
  public synchronized Optional<Integer> successor() {
    return isReplicated()
        ? Optional.empty()
        : inSync.stream()
            .filter(id -> endOf(id) < Long.MAX_VALUE)
            .max(Comparator.comparingLong(this::endOf));
  }

  private boolean isReplicated() {
    return acknowledgedEnd <= replicatedEnd
        || inSync.stream().allMatch(id -> endOf(id) >= acknowledgedEnd);
  }

  private long endOf(int replica) {
    return ends.getOrDefault(replica, -1L);
  }

  /** Does nothing while a hold runs, or while the followers are too slow for one. */
  public synchronized void hold(long nowNanos) {
    if (holdUntilNanos == NOT_HOLDING && replicatedEnd >= nextHoldOffset) {
      holdUntilNanos = nowNanos + HOLD_NANOS;
    }
  }

  /** When {@link #expire} is due; Long.MAX_VALUE for never. */
  public synchronized long deadlineNanos() {
    return holdUntilNanos;
  }

  public synchronized void expire(long nowNanos) {
    if (nowNanos >= holdUntilNanos) {
      holdUntilNanos = NOT_HOLDING;
      nextHoldOffset = acknowledgedEnd;
    }
  }

  /**
   * Returns the offset below which the leader may acknowledge appends with acks=1 now.
   *
   * @param wantedEnd the end of the last such append that is written
   * @param replicated the end of the records that the whole ISR has
   */
  public synchronized long acknowledge(long wantedEnd, long replicated) {
    replicatedEnd = replicated;
    boolean mustWait = holdUntilNanos != NOT_HOLDING || leaderEpoch <= releasedEpoch;
    long end = mustWait ? Math.min(wantedEnd, replicated) : wantedEnd;
    acknowledgedEnd = Math.max(acknowledgedEnd, end);
    return end;
  }

  /**
   * Call it before each proposal, and after each change of the ISR. Below {@code
   * min.insync.replicas}, a follower may join without the acknowledged records.
   *
   * @param maximal all replicas that may be in the ISR
   * @param replicated the end of the records that all of those have
   * @return false if a release forbids this ISR
   */
  public synchronized boolean onInSync(Set<Integer> maximal, long replicated) {
    backlogEnd = inSync.containsAll(maximal) ? backlogEnd : acknowledgedEnd();
    inSync = maximal;
    replicatedEnd = replicated;
    return replicated >= acknowledgedEnd || leaderEpoch > releasedEpoch;
  }

  /** Whether a member of the ISR still lacks records that were acknowledged before it joined. */
  public synchronized boolean hasBacklog(int epoch) {
    return epoch == leaderEpoch
        && backlogEnd > replicatedEnd
        && inSync.stream().anyMatch(id -> endOf(id) < backlogEnd);
  }

  /** The end of the records that were acknowledged with acks=1 in this epoch; -1 for none. */
  public synchronized long acknowledgedEnd() {
    return acknowledgedEnd > epochStart ? acknowledgedEnd : -1;
  }
}
