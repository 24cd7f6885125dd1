package milena.tiering.runtime.cache;

import java.util.HashMap;
import java.util.Map;
import milena.common.Backoff;
import milena.common.config.TierConfig;
import milena.replication.MovingRate;
import milena.tiering.core.TieredPartition;

/**
 * Decides whether a download may start. A rejected download is dropped, since its reader retries.
 * However fast clients fetch, failing remote storage therefore gets about ten requests a second.
 *
 * <p>Half of the queue is reserved for waiting readers in partitions with no other download. Each
 * download wakes its own partition's readers, so a busy partition would otherwise take every free
 * slot.
 *
 * <p>Times are milliseconds of a monotonic clock. The cache's lock guards this class.
 */
final class DownloadGate {
  /** The backoff after a segment's first failure. It doubles with each further one. */
  private static final Backoff BACKOFF_MS = new Backoff(100, 3_200);

  /**
   * After this many consecutive failures, of any segments, only one download starts per backoff.
   */
  static final int FAILURES_OF_OUTAGE = 10;

  private final MovingRate rate = new MovingRate(11, 1_000);
  private final ReadMeters meters;
  private final Map<TieredPartition, Integer> loadsOf = new HashMap<>();
  private int loads;
  private int failures;
  private long begunMs;

  DownloadGate(ReadMeters meters) {
    this.meters = meters;
  }

  /**
   * Counts the download if it may begin; {@link #ended} must follow then.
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
