package milena.lag;

import java.util.Collection;
import milena.common.Amounts;
import milena.kafka.api.data.ConsumerStats;

/**
 * Explains a consumer's lag: the cause is the client, a quota, a disk or remote storage.
 *
 * @param behindMs the age of the next record that it will read; negative if unknown
 * @param pace the combined measurements of all partitions in which the consumer lags
 */
public record LagDiagnosis(long behindMs, ConsumerStats pace) {
  /** Rates over a shorter time say little. */
  public static final long MEASURED_MS_MIN = 2_000;

  private static final long SLOW_MS_MIN = 1_000;

  /** At least this much of the past is measured, if it was measured for as long. */
  private static final long RECENT_MS = 30_000;

  /** Only quotas throttle, so a small fraction of time is enough to blame a quota. */
  private static final long PAUSED_PERCENT = 5;

  /** Any consumer of old records sometimes waits for a disk or remote storage. */
  private static final long DISK_PERCENT = 30;

  /** A consumer that has most of what it should read is busy with it. */
  private static final long IN_HAND_PERCENT = 50;

  /** A consumer that has fetched nearly everything, and soon fetches again, is keeping up. */
  private static final long LIVE_PERCENT = 90;

  private static final long LIVE_ROUND_MS = 2_000;

  /**
   * @param paces one for each partition in which the consumer is behind; not empty
   */
  public static LagDiagnosis of(Collection<ConsumerStats> paces, long nowMs) {
    ConsumerStats all = paces.stream().reduce(LagDiagnosis::together).orElseThrow();
    return new LagDiagnosis(all.recordMs() < 0 ? -1 : Math.max(0, nowMs - all.recordMs()), all);
  }

  private static ConsumerStats together(ConsumerStats one, ConsumerStats other) {
    boolean isOlder = one.recordMs() >= 0 && one.recordMs() <= other.recordMs();
    ConsumerStats oldest = isOlder || other.recordMs() < 0 ? one : other;
    return new ConsumerStats(
        one.diskPercent() >= other.diskPercent() ? one.leader() : other.leader(),
        oldest.recordMs(),
        Math.min(one.measuredMs(), other.measuredMs()),
        one.readPerSecond() + other.readPerSecond(),
        one.writtenPerSecond() + other.writtenPerSecond(),
        Math.max(one.roundMs(), other.roundMs()),
        Math.max(one.pausedPercent(), other.pausedPercent()),
        Math.max(one.diskPercent(), other.diskPercent()),
        oldest.inHandPercent(),
        Math.max(one.storePercent(), other.storePercent()));
  }

  /** Whether the lag is worth reporting. Even a consumer that keeps up is some records behind. */
  public boolean isSlow() {
    return pace.measuredMs() >= MEASURED_MS_MIN && behindMs >= SLOW_MS_MIN;
  }

  /** Whether it reads all at once and is only late to commit, as Kafka Streams is by default. */
  public boolean isLive() {
    return pace.inHandPercent() >= LIVE_PERCENT
        && pace.roundMs() > 0
        && pace.roundMs() <= LIVE_ROUND_MS;
  }

  /** Whether the cause is a quota, a disk or remote storage, rather than the consumer. */
  public boolean isHeldBack() {
    return pace.pausedPercent() >= PAUSED_PERCENT || waitedPercent() >= DISK_PERCENT;
  }

  private long waitedPercent() {
    return Math.max(pace.diskPercent(), pace.storePercent());
  }

  /**
   * Describes a slow consumer, such as "behind by 4 min; reads 2.0 MB/s while 5.1 MB/s come in; its
   * quota throttles it 60 % of the time".
   */
  public String text() {
    String behind = "behind by " + Amounts.time(behindMs);
    if (isLive()) {
      return behind + " with its commits, though it reads new records immediately";
    } else if (!isHeldBack() && pace.inHandPercent() >= IN_HAND_PERCENT) {
      return behind + "; its client has fetched these records and is processing them";
    } else if (!isHeldBack() && pace.roundMs() == 0) {
      return behind
          + "; it has fetched nothing in the last "
          + Amounts.time(Math.min(RECENT_MS, pace.measuredMs()));
    }
    return "%s; reads %s/s while %s/s come in; %s"
        .formatted(
            behind,
            Amounts.bytes(pace.readPerSecond()),
            Amounts.bytes(pace.writtenPerSecond()),
            cause());
  }

  private String cause() {
    if (pace.pausedPercent() >= PAUSED_PERCENT && pace.pausedPercent() >= waitedPercent()) {
      return "its quota throttles it " + pace.pausedPercent() + " % of the time";
    } else if (pace.storePercent() >= Math.max(DISK_PERCENT, pace.diskPercent())) {
      return "it waits for remote storage " + pace.storePercent() + " % of the time";
    } else if (pace.diskPercent() >= DISK_PERCENT) {
      return "it waits for the disk of broker %d for %d %% of the time"
          .formatted(pace.leader(), pace.diskPercent());
    }
    return pace.readPerSecond() > pace.writtenPerSecond()
        ? "it catches up"
        : "the application takes " + Amounts.time(pace.roundMs()) + " between fetches";
  }
}
