package milena.broker.tier.cache;

import java.util.HashMap;
import java.util.Map;
import milena.common.Backoff;
import milena.common.config.TierConfig;
import milena.replication.MovingRate;
import milena.tier.TieredPartition;

/**
 * Decides whether a load may begin. A load that may not is forgotten, since its reader asks again.
 * So however fast clients ask, a store that fails gets ten requests a second or so.
 *
 * <p>Half of the queue is kept for readers that wait, in partitions without another load. Each load
 * wakes its own partition's readers, so a crowd of them would take every place that gets free.
 *
 * <p>Times are milliseconds of a monotonic clock. The cache's lock guards it.
 */
final class LoadGate {
  /** The pause after a segment's first failure. It doubles with each further one. */
  private static final Backoff BACKOFF_MS = new Backoff(100, 3_200);

  /** After so many failures in a row, of any segments, loads begin one after each pause. */
  static final int FAILURES_OF_OUTAGE = 10;

  private final MovingRate rate = new MovingRate(11, 1_000);
  private final ReadMeters meters;
  private final Map<TieredPartition, Integer> loadsOf = new HashMap<>();
  private int loads;
  private int failures;
  private long begunMs;

  LoadGate(ReadMeters meters) {
    this.meters = meters;
  }

  /**
   * Counts the load if it may begin; {@link #ended} must follow then.
   *
   * @param bytes that count for the quota
   * @param isAhead whether nobody waits for it yet
   */
  boolean admit(
      CachedSegment segment, int bytes, boolean isAhead, TierConfig.Reading limits, long nowMs) {
    long pauseMs = BACKOFF_MS.afterFailures(segment.failures);
    boolean yields = isAhead || loadsOf.containsKey(segment.key.partition());
    if (loads - limits.threads() >= limits.maxPending() / (yields ? 2 : 1)
        || segment.failures > 0 && nowMs - segment.failedMs < pauseMs
        || failures >= FAILURES_OF_OUTAGE && nowMs - begunMs < BACKOFF_MS.initial()) {
      return false;
    }
    long throttleMs = bytes == 0 ? 0 : rate.msUntil(limits.bytesPerSecond(), nowMs);
    if (throttleMs > 0) {
      meters.throttled(throttleMs);
      return false;
    }
    rate.moved(bytes, nowMs);
    begunMs = nowMs;
    loads++;
    segment.loads++;
    loadsOf.merge(segment.key.partition(), 1, Integer::sum);
    return true;
  }

  void ended(CachedSegment segment, boolean hasFailed, long nowMs) {
    loads--;
    segment.loads--;
    loadsOf.compute(segment.key.partition(), (any, count) -> count == 1 ? null : count - 1);
    failures = hasFailed ? failures + 1 : 0;
    segment.failures = hasFailed ? segment.failures + 1 : 0;
    segment.failedMs = nowMs;
  }
}
