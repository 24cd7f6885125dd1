package milena.replication;

/**
 * Tracks until when a broker is known to have had the cluster's current settings. Retention and
 * compaction destroy records by those settings, so they wait for a while when the lease is not
 * held: an operator may have raised a limit without an isolated broker knowing.
 *
 * <p>A heartbeat renews the lease once the broker has applied all metadata that the controller had
 * when it responded. One thread renews the lease; any thread may read it.
 */
public final class SettingsLease {
  /**
   * How long heartbeats must succeed after the lease has expired. A controller that was paused
   * responds to heartbeats until it notices that it has been replaced.
   */
  static final long PROBATION_MS = 2_000;

  /** Far more than messages are delayed, and less than a wrong time zone. */
  static final long CLOCK_AHEAD_MAX_MS = 600_000;

  /** After this many seconds without the lease, logs are cleaned up by the last known settings. */
  static final int OUTAGE_SECONDS_MAX = 300;

  /** The same on a disk that is nearly full. It outlasts an election of the controller. */
  static final int OUTAGE_SECONDS_WITHOUT_SPACE = 15;

  private static final long NEVER = -1;

  private volatile long durationMs;
  private volatile long confirmedMs = NEVER;
  private volatile long clockJumpMs;
  private volatile int outageSeconds;
  private volatile boolean isSuspended;
  private volatile boolean isMetadataStalled;

  /** How far this broker's clock is ahead of the cluster's; 0 if little, -1 before a comparison. */
  private volatile long clockAheadMs = NEVER;

  /** The heartbeat whose metadata are awaited: when it was sent, and the controller's sequence. */
  private long awaitedMs = NEVER;

  private long awaitedSequence;

  /** The newest heartbeat whose metadata were applied, and from when on such heartbeats count. */
  private volatile long renewedMs = NEVER;

  private long countsFromMs;

  /**
   * A heartbeat has succeeded.
   *
   * @param sentMs not later than the time at which it was sent
   * @param sequence the last metadata event that the controller had
   * @param applied the last metadata event that this broker has
   * @param leaseMs how long a heartbeat renews the lease
   */
  public void onHeartbeat(long sentMs, long sequence, long applied, long leaseMs) {
    durationMs = leaseMs;
    if (applied >= sequence) {
      renew(sentMs);
    } else if (awaitedMs != NEVER && applied >= awaitedSequence) {
      renew(awaitedMs);
    }
    if (applied < sequence && awaitedMs == NEVER) {
      awaitedMs = sentMs;
      awaitedSequence = sequence;
    }
  }

  /**
   * Suspends the lease while this broker's clock is in doubt. Call it before {@link #onHeartbeat}.
   *
   * @param clusterTimeMs from the response; 0 if there is no other clock, -1 if it is not known yet
   */
  public void verifyClock(long sentMs, long clusterTimeMs) {
    if (clusterTimeMs >= 0) {
      boolean isAhead = clusterTimeMs > 0 && sentMs - clusterTimeMs > CLOCK_AHEAD_MAX_MS;
      clockAheadMs = isAhead ? sentMs - clusterTimeMs : 0;
    }
    isSuspended = clockAheadMs != 0;
  }

  /** Positive if the lease is suspended because this broker's clock is that far ahead. */
  public long clockAheadMs() {
    return clockAheadMs;
  }

  /** Whether state may expire by the system clock as it is. */
  public boolean permitsExpiry(long nowMs) {
    return confirmedMs(nowMs) >= 0 && clockJumpMs == 0;
  }

  private void renew(long sentMs) {
    if (renewedMs != NEVER && Math.abs(sentMs - renewedMs) > durationMs) {
      countsFromMs = sentMs + PROBATION_MS;
    }
    renewedMs = sentMs;
    awaitedMs = NEVER;
    if (sentMs >= countsFromMs) {
      confirmedMs = sentMs;
    }
  }

  /**
   * Whether the renewals have stopped, so that the broker may have missed changes of leadership.
   */
  public boolean hasLapsed(long nowMs) {
    return isUnrenewedFor(durationMs, nowMs);
  }

  public boolean isUnrenewedFor(long ms, long nowMs) {
    long renewed = renewedMs;
    return renewed != NEVER && nowMs - renewed > ms;
  }

  /**
   * Whether this node's metadata log hangs, so that its leaders can't learn of their successors.
   */
  public boolean isMetadataStalled() {
    return isMetadataStalled;
  }

  /** Any thread may call it. */
  public void setMetadataStalled(boolean isStalled) {
    isMetadataStalled = isStalled;
  }

  /** Whether this broker has the controller's settings, even if the lease is suspended. */
  public boolean isCurrent(long nowMs) {
    long confirmed = confirmedMs;
    return confirmed != NEVER && Math.abs(nowMs - confirmed) <= durationMs;
  }

  /**
   * The time as of which records may expire: when the settings were last known to be current. It is
   * negative while the lease is not held.
   */
  public long confirmedMs(long nowMs) {
    return isSuspended || !isCurrent(nowMs) ? NEVER : Math.min(confirmedMs, nowMs) - clockJumpMs;
  }

  /**
   * Call it once a second. An outage is counted in these calls, because neither a pause of the
   * process nor a jump of its clock shows that the controller is unreachable.
   */
  public void onSecond(long nowMs) {
    outageSeconds = confirmedMs == NEVER || isCurrent(nowMs) ? 0 : outageSeconds + 1;
  }

  /**
   * As {@link #confirmedMs}, for the records on this broker's disks. Like Kafka, a broker deletes
   * them by its last known settings before a long outage of the controller fills a disk.
   */
  public long localMs(long nowMs, boolean isDiskNearlyFull) {
    int limit = isDiskNearlyFull ? OUTAGE_SECONDS_WITHOUT_SPACE : OUTAGE_SECONDS_MAX;
    return outageSeconds >= limit && !isSuspended
        ? Math.min(nowMs - clockJumpMs, confirmedMs + durationMs + 1000L * outageSeconds)
        : confirmedMs(nowMs);
  }

  /** Makes {@link #confirmedMs} ignore a forward jump of the clock; 0 for none. Any thread. */
  public void ignoreClockJump(long jumpMs) {
    clockJumpMs = jumpMs;
  }
}
