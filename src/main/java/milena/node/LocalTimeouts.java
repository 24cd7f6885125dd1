package milena.node;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the timeouts of a cluster on one machine, for the test kit and {@code milena dev}; it is
 * for internal use. On one machine, a silent node is usually waiting for CPU time. A killed node is
 * detected by its closed port, but a paused node only by these timeouts, so they are long only on
 * an overloaded machine.
 *
 * @param isOverloaded whether other processes leave a thread less than half of a core
 */
public record LocalTimeouts(boolean isOverloaded) {
  private static final long MEASURED_NANOS = TimeUnit.MILLISECONDS.toNanos(80);

  /** A longer time between two readings of the clock means that the thread had no core. */
  private static final long GAP_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** For tests, which wait for the fencing of each node that they pause or cut off. */
  public static final Map<String, String> SHORT_SESSION =
      Map.of("broker.session.timeout.ms", "3000");

  private static final String ELECTION = "controller.quorum.election.timeout.ms";

  /** The nodes' own starts compete for the cores, and a build may get busy later. */
  private static final Map<String, String> USUAL = Map.of(ELECTION, "2000");

  private static final Map<String, String> PATIENT =
      Map.ofEntries(
          Map.entry(ELECTION, "5000"),
          Map.entry("controller.quorum.request.timeout.ms", "10000"),
          Map.entry("broker.heartbeat.interval.ms", "1500"),
          Map.entry("milena.akka.cluster.failure-detector.acceptable-heartbeat-pause", "15s"));

  /** Measures how much of a core this thread gets. The load average lags, and Windows has none. */
  public static LocalTimeouts measure() {
    long beganNanos = System.nanoTime();
    long lastNanos = beganNanos;
    long waitedNanos = 0;
    while (lastNanos - beganNanos < MEASURED_NANOS) {
      long stepNanos = System.nanoTime() - lastNanos;
      waitedNanos += stepNanos > GAP_NANOS ? stepNanos : 0;
      lastNanos += stepNanos;
    }
    return new LocalTimeouts(2 * waitedNanos > lastNanos - beganNanos);
  }

  /** Defaults for all nodes of the cluster. */
  public Map<String, String> settings() {
    return isOverloaded ? PATIENT : USUAL;
  }
}
