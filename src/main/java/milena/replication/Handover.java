package milena.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets a running leader give up one leader epoch without losing a record that it has acknowledged
 * with acks=1.
 *
 * <pre>
 *               the leader acknowledges what the ISR lacks
 *   REPLICATED -------------------------------------------> EXPOSED
 *      |    ^                                                  |
 *      |    +--------------- the ISR catches up ---------------+
 *      | release
 *      v
 *   RELEASED: the leader acknowledges only what the whole ISR has, so any member may replace it
 * </pre>
 *
 * <p>Under a steady load, a leader is always exposed. It then {@linkplain #hold holds} its
 * acknowledgements for a moment, so that the followers can catch up.
 *
 * <p>The replica's actor owns this object. Any thread may release it, because that actor may be
 * waiting for a hung disk.
 */
public final class Handover {
  static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NOT_HOLDING = Long.MAX_VALUE;

  private enum State {
    REPLICATED,
    EXPOSED,
    RELEASED
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.EXPOSED);
  private final int leaderEpoch;
  private final long epochStart;

  /** Earlier leaders may have acknowledged all records before the epoch's start. */
  private long acknowledgedEnd;

  private long holdUntilNanos = NOT_HOLDING;

  /** After a hold has failed, the next one waits until the ISR has reached this offset. */
  private long nextHoldOffset;

  public Handover(int leaderEpoch, long epochStart) {
    this.leaderEpoch = leaderEpoch;
    this.epochStart = epochStart;
    this.acknowledgedEnd = epochStart;
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  /** Returns false while the leader is exposed. A release is final. */
  public boolean release() {
    state.compareAndSet(State.REPLICATED, State.RELEASED);
    return isReleased();
  }

  public boolean isReleased() {
    return state.get() == State.RELEASED;
  }

  /** Does nothing while a hold runs, or while the followers are too slow for one. */
  public void hold(long replicatedEnd, long nowNanos) {
    if (holdUntilNanos == NOT_HOLDING && replicatedEnd >= nextHoldOffset) {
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
      nextHoldOffset = acknowledgedEnd;
    }
  }

  /**
   * Returns the offset below which the leader may acknowledge appends with acks=1 now.
   *
   * @param wantedEnd the end of the last such append that is written
   * @param replicatedEnd the end of the records that the whole ISR has
   */
  public long acknowledge(long wantedEnd, long replicatedEnd) {
    boolean mayExpose = holdUntilNanos == NOT_HOLDING && wantedEnd > replicatedEnd && expose();
    long end = mayExpose ? wantedEnd : Math.min(wantedEnd, replicatedEnd);
    acknowledgedEnd = Math.max(acknowledgedEnd, end);
    if (acknowledgedEnd > replicatedEnd) {
      expose(); // below min.insync.replicas, a follower may join the ISR without these records
    } else if (state.get() == State.EXPOSED) {
      state.set(State.REPLICATED);
    }
    return end;
  }

  private boolean expose() {
    return state.get() == State.EXPOSED || state.compareAndSet(State.REPLICATED, State.EXPOSED);
  }

  /** Whether the ISR may change so that it has the records only up to this offset. */
  public boolean permits(long replicatedEnd) {
    return replicatedEnd >= acknowledgedEnd || !isReleased();
  }

  /** The end of the records that were acknowledged with acks=1 in this epoch; -1 for none. */
  public long acknowledgedEnd() {
    return acknowledgedEnd > epochStart ? acknowledgedEnd : -1;
  }
}
