package milena.replication;

/** Tracks a follower's progress from its fetch requests. */
final class FollowerProgress {
  /** The follower's broker epoch; -1 before its first fetch. */
  private long brokerEpoch = -1;

  /** The follower's log end; -1 when unknown. */
  private long end = -1;

  /** The follower's log start; -1 when unknown. */
  private long logStart = -1;

  private long fetchedMs;
  private long leaderEndThen;

  /** When the follower last had all of the leader's records; before that, when tracking began. */
  private long caughtUpMs;

  /** Whether the follower has caught up in its present broker epoch. */
  private boolean hasCaughtUp;

  /** A follower that joins with a backlog gets the whole {@code replica.lag.time.max.ms} for it. */
  private long joinedMs = Long.MIN_VALUE;

  /** Whether the follower was removed for its lag, and has not moved since. */
  private boolean isStuck;

  /** The leader doesn't propose the follower for the ISR before this time. */
  private long refusedUntilMs = Long.MIN_VALUE;

  /**
   * @param caughtUpMs when the follower's lag begins to count
   */
  FollowerProgress(long caughtUpMs) {
    this.caughtUpMs = caughtUpMs;
    this.fetchedMs = caughtUpMs;
  }

  /**
   * Records a fetch.
   *
   * @return false when the fetch is from an earlier broker epoch
   */
  boolean fetched(long fromBrokerEpoch, long offset, long leaderEnd, long nowMs) {
    if (fromBrokerEpoch < brokerEpoch) {
      return false;
    }
    hasCaughtUp &= fromBrokerEpoch == brokerEpoch;
    if (offset >= leaderEnd) {
      caughtUpMs = nowMs;
      hasCaughtUp = true;
    } else if (offset >= leaderEndThen && end >= 0) {
      // The follower now has all that the leader had at the previous fetch.
      caughtUpMs = Math.max(caughtUpMs, fetchedMs);
      hasCaughtUp = true;
    }
    isStuck &= offset == end && fromBrokerEpoch == brokerEpoch;
    brokerEpoch = fromBrokerEpoch;
    end = offset;
    fetchedMs = nowMs;
    leaderEndThen = leaderEnd;
    return true;
  }

  /** Records the follower's log start; reports from earlier broker epochs are ignored. */
  void onLogStart(long fromBrokerEpoch, long offset) {
    if (fromBrokerEpoch >= brokerEpoch) {
      logStart = offset;
    }
  }

  long logStart() {
    return logStart;
  }

  /**
   * Call before the leader's log grows past {@code formerEnd}: a follower that had all records
   * starts to lag only now.
   */
  void leaderGrew(long formerEnd, long nowMs) {
    if (end >= formerEnd) {
      caughtUpMs = nowMs;
    }
  }

  /** A rejected replica may be offline, so nothing waits for it until it catches up again. */
  void refusedUntil(long ms) {
    hasCaughtUp = false;
    refusedUntilMs = ms;
  }

  void onJoined(long nowMs) {
    joinedMs = nowMs;
  }

  /** The high watermark goes on without it, and waits for it only after it has caught up again. */
  void leaveBehind() {
    hasCaughtUp = false;
  }

  void onRemovedForLag() {
    isStuck = true;
  }

  boolean mayPropose(long nowMs) {
    return !isStuck && nowMs >= refusedUntilMs;
  }

  boolean keepsUp(long lagMaxMs, long nowMs) {
    return hasCaughtUp && nowMs - caughtUpMs <= lagMaxMs;
  }

  boolean lags(long leaderEnd, long lagMaxMs, long nowMs) {
    return end < leaderEnd && nowMs - Math.max(caughtUpMs, joinedMs) > lagMaxMs;
  }

  FollowerPosition position(int broker, long nowMs) {
    return new FollowerPosition(broker, end, nowMs - fetchedMs);
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  long end() {
    return end;
  }
}
