package milena.log;

import java.io.IOException;
import java.util.List;
import milena.common.config.LogConfig;
import milena.log.segment.Segment;

/** The number of old segments to delete, and the reason. */
public record RetentionPlan(int segmentCount, Reason reason) {
  /** The limit that the segments exceed. */
  public enum Reason {
    NONE,
    /** All of the segment lies below the log start offset. */
    LOG_START,
    /** {@code retention.ms}: the segment's last record is too old. */
    TIME,
    /** {@code retention.bytes}: the log is large enough without the segment. */
    SIZE
  }

  static final RetentionPlan NOTHING = new RetentionPlan(0, Reason.NONE);

  public boolean isEmpty() {
    return segmentCount == 0;
  }

  /**
   * Plans the deletion for these segments. Keeps everything at or past the high watermark, and the
   * last segment if it is empty.
   */
  static RetentionPlan of(
      List<Segment> segments,
      LogConfig config,
      long logStartOffset,
      long logEndOffset,
      long highWatermark,
      long nowMs)
      throws IOException {
    long excess = 0;
    for (Segment segment : segments) {
      excess += segment.size();
    }
    excess -= config.retention().bytes();
    // The leader of a tiered log raises the log start instead, when the store has the records.
    boolean expires = config.retention().enabled() && !config.tiering().enabled();
    boolean bySize = expires && config.retention().bytes() >= 0;
    boolean byTime = expires && config.retention().ms() >= 0;
    RetentionPlan plan = NOTHING;
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      boolean last = i == segments.size() - 1;
      long end = last ? logEndOffset : segments.get(i + 1).baseOffset();
      if (end > highWatermark || last && segment.size() == 0) {
        break;
      }
      byTime = byTime && nowMs - segment.lastUsedMs() > config.retention().ms();
      bySize = bySize && excess >= segment.size();
      excess -= segment.size();
      boolean byStart = end <= logStartOffset && (!last || config.tiering().enabled());
      if (!byStart && !byTime && !bySize) {
        break;
      }
      plan =
          new RetentionPlan(i + 1, byStart ? Reason.LOG_START : byTime ? Reason.TIME : Reason.SIZE);
    }
    return plan;
  }
}
