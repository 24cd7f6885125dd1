package milena.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the metrics of one run of a node. Components add their sources when they start, and
 * scrapes and MBeans read the sources on demand.
 */
public final class Metrics {
  /** Supplies the current values of some metrics. */
  @FunctionalInterface
  public interface Source {
    /** Adds the values. Runs on any thread, and must not wait for others. */
    void read(Samples samples);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);

  private final List<Source> sources = new CopyOnWriteArrayList<>();

  public void add(Source source) {
    sources.add(source);
  }

  /** Adds a single value, which is read on demand. */
  public void gauge(Family family, DoubleSupplier value) {
    add(samples -> samples.add(family, value.getAsDouble()));
  }

  /** Reads all values. */
  public void read(Samples samples) {
    for (Source source : sources) {
      try {
        source.read(samples);
      } catch (RuntimeException e) {
        LOG.error("Some metrics are missing, since {} failed.", source, e);
      }
    }
  }
}
