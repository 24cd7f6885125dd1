package milena.cli.client.records;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import milena.common.Amounts;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Collects the latencies of a benchmark. Any thread may record them; one thread prints the progress
 * lines and the summary.
 */
final class Latencies {
  private static final long HIGHEST_US = 3_600_000_000L;
  private static final double[] PERCENTILES = {50, 90, 99, 99.9, 99.99, 100};

  private final Recorder recorder = new Recorder(HIGHEST_US, 3);
  private final Histogram whole = new Histogram(HIGHEST_US, 3);
  private final long startNs = System.nanoTime();
  private Histogram interval;
  private long lastNs = startNs;

  void record(long latencyNs) {
    recorder.recordValue(Math.max(0, Math.min(HIGHEST_US, latencyNs / 1000)));
  }

  /** Prints the last second's line; {@code size} is a record's payload in bytes. */
  void tick(PrintWriter err, int size) {
    long now = System.nanoTime();
    Histogram last = next();

    double seconds = (now - lastNs) / 1e9;
    lastNs = now;
    err.printf(
        Locale.ROOT,
        "%4.0f s  %,12d records  %,10.0f/s  %10s/s  p50 %s  p99 %s  max %s%n",
        (now - startNs) / 1e9,
        whole.getTotalCount(),
        last.getTotalCount() / seconds,
        Amounts.bytes(last.getTotalCount() * size / seconds),
        ms(last.getValueAtPercentile(50)),
        ms(last.getValueAtPercentile(99)),
        ms(last.getMaxValue()));
    err.flush();
  }

  private Histogram next() {
    interval = recorder.getIntervalHistogram(interval);
    whole.add(interval);
    return interval;
  }

  /** Ends the measurement; {@code size} is a record's payload in bytes. */
  Throughput finish(int size) {
    next();
    long records = whole.getTotalCount();
    return new Throughput(records, records * (double) size, (System.nanoTime() - startNs) / 1e9);
  }

  /** The percentiles in milliseconds, by their names. */
  Map<String, Double> percentilesMs() {
    Map<String, Double> ms = new LinkedHashMap<>();
    for (double percentile : PERCENTILES) {
      ms.put(name(percentile), whole.getValueAtPercentile(percentile) / 1000.0);
    }
    return ms;
  }

  /** Prints a line for each percentile. */
  void print(PrintWriter out) {
    for (double percentile : PERCENTILES) {
      out.printf("  %-6s %10s%n", name(percentile), ms(whole.getValueAtPercentile(percentile)));
    }
    out.flush();
  }

  private static String name(double percentile) {
    return percentile == 100
        ? "max"
        : "p" + (percentile == Math.rint(percentile) ? "" + (int) percentile : "" + percentile);
  }

  private static String ms(long us) {
    return String.format(Locale.ROOT, "%.3f ms", us / 1000.0);
  }
}
