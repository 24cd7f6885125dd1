package milena.log;

import java.io.IOException;
import java.util.List;
import milena.common.config.LogConfig;
import milena.log.segment.SegmentFacts;

/** Decides how many old segments retention deletes, and for which reason. */
public record RetentionPlan(int segmentCount, Reason reason) {
  /** The limit that the segments exceed. */
  public enum Reason {
    NONE,
    /** All of the segment lies below the log start offset. */
    LOG_START,
    /** {@code retention.ms}, or the local limit: the segment's last record is too old. */
    TIME,
    /** {@code retention.bytes}, or the local limit: the log is large enough without the segment. */
    SIZE
  }

  /**
   * The offsets that limit retention.
   *
   * @param tieredEnd remote storage is known to have the log's records below it; -1 if that is
   *     unknown
   */
  public record Offsets(long logStart, long logEnd, long highWatermark, long tieredEnd) {}

  static final RetentionPlan NOTHING = new RetentionPlan(0, Reason.NONE);

  public boolean isEmpty() {
    return segmentCount == 0;
  }

  /**
   * Plans the deletion of at most {@code maxCount} of these segments. Keeps everything at or past
   * the high watermark, and the last segment if it is empty.
   *
   * <p>A tiered log loses only what lies below the log start, or is in remote storage and past the
   * local limits. Its leader applies the total limits, by raising the log start. While uploads are
   * disabled, only the total limits apply.
   */
  public static RetentionPlan of(
      List<? extends SegmentFacts> segments,
      LogConfig config,
      Offsets offsets,
      long nowMs,
      int maxCount)
      throws IOException {
    LogConfig.Tiering tiering = config.tiering();
    LogConfig.Retention limits = tiering.enabled() ? tiering.local() : config.retention();
    long limitedEnd =
        !tiering.enabled() ? Long.MAX_VALUE : tiering.copies() ? offsets.tieredEnd() : -1;
    long excess = -limits.bytes();
    for (SegmentFacts segment : segments) {
      excess += segment.size();
    }
    boolean bySize = limits.enabled() && limits.bytes() >= 0;
    boolean byTime = limits.enabled() && limits.ms() >= 0;
    RetentionPlan plan = NOTHING;
    for (int i = 0; i < Math.min(maxCount, segments.size()); i++) {
      SegmentFacts segment = segments.get(i);
      boolean last = i == segments.size() - 1;
      long end = last ? offsets.logEnd() : segments.get(i + 1).baseOffset();
      if (end > offsets.highWatermark() || last && segment.size() == 0) {
        break;
      }
      byTime = byTime && end <= limitedEnd;
      boolean isExpired = byTime && ageMs(segment, tiering, nowMs) > limits.ms();
      // A segment that compaction has emptied has no records to keep later segments for.
      byTime = isExpired || byTime && segment.size() == 0;
      bySize = bySize && end <= limitedEnd && excess >= segment.size();
      excess -= segment.size();
      boolean byStart = end <= offsets.logStart() && (!last || tiering.enabled());
      if (byStart || isExpired || bySize) {
        Reason reason = byStart ? Reason.LOG_START : isExpired ? Reason.TIME : Reason.SIZE;
        plan = new RetentionPlan(i + 1, reason);
      } else if (!byTime) {
        break;
      }
    }
    return plan;
  }

  private static long ageMs(SegmentFacts segment, LogConfig.Tiering tiering, long nowMs)
      throws IOException {
    return tiering.enabled() ? segment.localAgeMs(nowMs) : nowMs - segment.lastUsedMs();
  }
}
