package milena.metrics.jmx;

import java.util.LinkedHashMap;
import java.util.Map;

/** Computes a counter's rate as exponentially weighted moving averages, like Kafka's MBeans. */
final class GrowthRates {
  private static final String MEAN = "MeanRate";

  /** Each rate, and the time in which growth loses two thirds of its weight. */
  private static final Map<String, Integer> SECONDS = new LinkedHashMap<>();

  static {
    SECONDS.put("OneMinuteRate", 60);
    SECONDS.put("FiveMinuteRate", 300);
    SECONDS.put("FifteenMinuteRate", 900);
  }

  private final Map<String, Double> rates = new LinkedHashMap<>();
  private double firstCount;
  private long firstMs = Long.MIN_VALUE;
  private double lastCount;
  private long lastMs;

  /** The counter has this value now. */
  void grown(double count, long nowMs) {
    if (firstMs == Long.MIN_VALUE) {
      firstMs = nowMs;
      firstCount = count;
      rates.put(MEAN, 0.0);
      SECONDS.keySet().forEach(name -> rates.put(name, 0.0));
    } else if (nowMs > lastMs) {
      double seconds = (nowMs - lastMs) / 1e3;
      double latest = (count - lastCount) / seconds;
      SECONDS.forEach(
          (name, memory) ->
              rates.computeIfPresent(
                  name,
                  (same, rate) -> rate + (1 - Math.exp(-seconds / memory)) * (latest - rate)));
      rates.put(MEAN, (count - firstCount) * 1e3 / (nowMs - firstMs));
    }
    lastCount = count;
    lastMs = nowMs;
  }

  void show(MetricBean bean) {
    rates.forEach(bean::show);
  }

  /** Shows one value as all the rates. */
  static void showAll(MetricBean bean, double value) {
    bean.show(MEAN, value);
    SECONDS.keySet().forEach(name -> bean.show(name, value));
  }
}
