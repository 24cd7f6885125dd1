package milena.http.metrics;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.metrics.Family;
import milena.metrics.RecentQuantiles;
import milena.metrics.Samples;

/**
 * Collects current metric values and groups them by family, as Prometheus' format requires. The
 * text is ten times as large as the values, so it is written later, in chunks. Not thread-safe.
 */
final class CollectedMetrics implements Samples {
  private static final double[] QUANTILES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};
  private static final String[] QUANTILE_LABELS = {"0.50", "0.75", "0.95", "0.98", "0.99", "0.999"};

  /**
   * The labels whose values describe the node, and no topic, group, user or client. A series with
   * any other label is no total, so a new label is hidden until it is listed here.
   */
  private static final Set<String> LABELS_OF_TOTALS =
      Set.of(
          "ackType",
          "action",
          "area",
          "broker",
          "current_state",
          "delayedOperation",
          "directory",
          "error",
          "gc",
          "id",
          "kind",
          "listener",
          "logDirectory",
          "networkProcessor",
          "protocol",
          "request",
          "resource",
          "scan",
          "state",
          "version");

  private final Map<String, Series> families = new LinkedHashMap<>();
  private final long nowMs;
  private final Predicate<String> partitionsOf;
  private final boolean onlyTotals;

  /**
   * @param nowMs decides which values are recent
   * @param partitionsOf the topics whose partitions have series of their own
   */
  CollectedMetrics(long nowMs, Predicate<String> partitionsOf, boolean onlyTotals) {
    this.onlyTotals = onlyTotals;
    this.nowMs = nowMs;
    this.partitionsOf = partitionsOf;
  }

  Collection<Series> families() {
    return families.values();
  }

  @Override
  public boolean shows(Family family) {
    return family.name() != null;
  }

  @Override
  public boolean wantsPartitionsOf(String topic) {
    return !onlyTotals && partitionsOf.test(topic);
  }

  @Override
  public void add(Family family, double value, String... labels) {
    if (includes(family, labels)) {
      of(family).add(value, Series.PLAIN, labels);
    }
  }

  @Override
  public void add(Family family, RecentQuantiles recent, String... labels) {
    if (!includes(family, labels)) {
      return;
    }
    Series series = of(family);
    RecentQuantiles.Values values = recent.read(nowMs);
    for (int i = 0; i < QUANTILES.length && !values.isEmpty(); i++) {
      series.add(values.quantile(QUANTILES[i]), (byte) (Series.PLAIN + 1 + i), labels);
    }
    series.add(values.count(), Series.COUNT, labels);
  }

  private boolean includes(Family family, String[] labels) {
    return shows(family)
        && (!onlyTotals || LABELS_OF_TOTALS.containsAll(family.labels().subList(0, labels.length)));
  }

  private Series of(Family family) {
    Series series = families.get(family.name());
    if (series == null) {
      series = new Series(family);
      families.put(family.name(), series);
    }
    return series;
  }

  /** The series of one family. */
  static final class Series {
    private static final byte PLAIN = 0;

    /** The number of all values that quantiles are taken from. */
    private static final byte COUNT = -1;

    final Family family;
    private int count;
    private double[] values = new double[1];
    private String[][] labels = new String[1][];

    /** PLAIN, COUNT, or one more than a quantile's index. */
    private byte[] kinds = new byte[1];

    Series(Family family) {
      this.family = family;
    }

    private void add(double value, byte kind, String[] its) {
      if (count == values.length) {
        values = Arrays.copyOf(values, 2 * count);
        labels = Arrays.copyOf(labels, 2 * count);
        kinds = Arrays.copyOf(kinds, 2 * count);
      }
      values[count] = value;
      labels[count] = its;
      kinds[count++] = kind;
    }

    int count() {
      return count;
    }

    double value(int i) {
      return values[i];
    }

    String[] labels(int i) {
      return labels[i];
    }

    boolean isCount(int i) {
      return kinds[i] == COUNT;
    }

    /** Null if the series has no quantile. */
    String quantile(int i) {
      return kinds[i] > PLAIN ? QUANTILE_LABELS[kinds[i] - 1] : null;
    }
  }
}
