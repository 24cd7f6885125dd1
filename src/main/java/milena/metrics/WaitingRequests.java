package milena.metrics;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Exposes how many requests have waited at some stage, on average over the last minute. That is the
 * time that they have waited in each second (Little's law), so requests pay nothing for it.
 */
final class WaitingRequests implements Metrics.Source {
  private static final double MICROS_PER_SECOND = 1e6;

  private final Family family;
  private final String[] labels;
  private final List<Distribution> waits;
  private final LongSupplier clockMs;
  private final RecentRate seconds;

  WaitingRequests(
      List<RequestMeter> meters,
      Function<RequestMeter, Distribution> stage,
      LongSupplier clockMs,
      Family family,
      String... labels) {
    this.family = family;
    this.labels = labels;
    this.waits = meters.stream().map(stage).toList();
    this.clockMs = clockMs;
    this.seconds = new RecentRate(0, clockMs.getAsLong());
  }

  @Override
  public void read(Samples samples) {
    double waited = waits.stream().mapToDouble(Distribution::sum).sum() / MICROS_PER_SECOND;
    samples.add(family, Math.round(seconds.perSecond(waited, clockMs.getAsLong())), labels);
  }
}
