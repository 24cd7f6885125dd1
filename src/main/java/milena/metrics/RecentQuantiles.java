package milena.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Computes the quantiles of the last few minutes from one or more {@link Distribution}s. Earlier
 * counts are saved on read, so recording needs no clock.
 */
public final class RecentQuantiles {
  private static final long PERIOD_MS = 120_000;
  private static final long[] NONE = new long[Distribution.BUCKETS];

  private final double unit;
  private final Distribution[] distributions;

  /** The counts when the last period began. The values shown are those since the one before. */
  private record Saved(long[] last, long lastMs, long[] beforeLast) {}

  /** Null before the first reading. */
  private final AtomicReference<Saved> saved = new AtomicReference<>();

  /**
   * @param unit the size of the unit in which values are shown: 1000 for milliseconds that are
   *     counted as microseconds
   */
  public RecentQuantiles(double unit, Distribution... distributions) {
    this.unit = unit;
    this.distributions = distributions;
  }

  /** The values of the last two to four minutes, or since the last reading if that is longer. */
  public Values read(long nowMs) {
    Saved then = saved.updateAndGet(known -> known == null ? new Saved(NONE, nowMs, NONE) : known);
    long[] now = new long[Distribution.BUCKETS];
    for (Distribution distribution : distributions) {
      distribution.addTo(now);
    }
    long count = Arrays.stream(now).sum();
    long[] recent = new long[now.length];
    for (int i = 0; i < now.length; i++) {
      recent[i] = now[i] - then.beforeLast[i];
    }
    if (nowMs - then.lastMs >= PERIOD_MS) {
      saved.compareAndSet(then, new Saved(now, nowMs, then.last));
    }
    return new Values(count, recent, Arrays.stream(recent).sum(), unit);
  }

  /** A snapshot of the counts. */
  public static final class Values {
    private final long count;
    private final long[] recent;
    private final long recentCount;
    private final double unit;

    private Values(long count, long[] recent, long recentCount, double unit) {
      this.count = count;
      this.recent = recent;
      this.recentCount = recentCount;
      this.unit = unit;
    }

    /** The number of all values ever counted. */
    public long count() {
      return count;
    }

    /** Whether nothing was counted lately, so that there are no quantiles. */
    public boolean isEmpty() {
      return recentCount == 0;
    }

    /** The value that this share of the recent values doesn't exceed; 0 if there are none. */
    public double quantile(double share) {
      long rank = Math.max(1, (long) Math.ceil(share * recentCount));
      long seen = 0;
      for (int i = 0; i < recent.length; i++) {
        seen += recent[i];
        if (seen >= rank) {
          return Distribution.middleOf(i) / unit;
        }
      }
      return 0;
    }

    public double mean() {
      double sum = 0;
      for (int i = 0; i < recent.length; i++) {
        sum += recent[i] * Distribution.middleOf(i);
      }
      return recentCount == 0 ? 0 : sum / recentCount / unit;
    }

    public double standardDeviation() {
      double mean = mean();
      double sum = 0;
      for (int i = 0; i < recent.length; i++) {
        double distance = Distribution.middleOf(i) / unit - mean;
        sum += recent[i] * distance * distance;
      }
      return recentCount < 2 ? 0 : Math.sqrt(sum / (recentCount - 1));
    }
  }
}
