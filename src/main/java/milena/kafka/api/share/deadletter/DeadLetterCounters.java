package milena.kafka.api.share.deadletter;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import milena.common.ClientText;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts each group's dead-letter records since this node started, and warns of floods. This class
 * is thread-safe.
 */
public final class DeadLetterCounters implements Metrics.Source {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCounters.class);

  /** Beyond this number, the least recently used group is evicted. */
  static final int GROUPS_MAX = 10_000;

  /** This many dead-letter records of a group within a minute cause a warning. */
  static final int FLOOD_LETTERS = 1_000;

  private static final long MINUTE_MS = 60_000;

  private static final Family WRITTEN = family("RecordCount", "Dead-letter records written.");
  private static final Family LOST =
      family("LostRecordCount", "Records that were archived without their dead-letter record.");
  private static final Family WITHOUT_CONTENT =
      family(
          "NoContentRecordCount",
          "Dead-letter records that were written without the requested copy of the record.");
  private static final Family REQUESTS =
      family("TotalProduceRequestsPerSec", "Attempts to write a batch of dead-letter records.");
  private static final Family FAILURES =
      family(
          "FailedProduceRequestsPerSec",
          "Failed attempts to write a batch of dead-letter records.");

  private static final class Counts {
    private long written;
    private long lost;
    private long withoutContent;
    private long requests;
    private long failures;
    private long minuteEndMs = Long.MIN_VALUE;
    private long writtenInMinute;
  }

  private final LongSupplier nowMs;

  /** The counters in least-recently-used order. */
  private final Map<String, Counts> groups = new LinkedHashMap<>();

  /**
   * @param nowMs a monotonic clock
   */
  public DeadLetterCounters(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  private static Family family(String name, String help) {
    return Family.counter(
        "kafka.server", "ShareGroupMetrics", "DeadLetterQueue" + name, help, "group");
  }

  /** Counts a batch that was written. */
  synchronized void written(String group, int letters) {
    Counts counts = of(group);
    counts.requests++;
    counts.written += letters;
    if (nowMs.getAsLong() >= counts.minuteEndMs) {
      counts.minuteEndMs = nowMs.getAsLong() + MINUTE_MS;
      counts.writtenInMinute = 0;
    }
    boolean wasFlood = counts.writtenInMinute >= FLOOD_LETTERS;
    counts.writtenInMinute += letters;
    if (!wasFlood && counts.writtenInMinute >= FLOOD_LETTERS) {
      LOG.warn(
          "Share group {} has written {} dead-letter records within a minute. Check whether"
              + " its consumers, or a service that they call, fail on every record.",
          ClientText.escaped(group),
          counts.writtenInMinute);
    }
  }

  /** Counts a failed write. */
  synchronized void failed(String group) {
    Counts counts = of(group);
    counts.requests++;
    counts.failures++;
  }

  synchronized void lost(String group, long letters) {
    of(group).lost += letters;
  }

  synchronized void withoutContent(String group, int letters) {
    of(group).withoutContent += letters;
  }

  /** How many dead-letter records of a group this node has given up. */
  public synchronized long lostOf(String group) {
    Counts counts = groups.get(group);
    return counts == null ? 0 : counts.lost;
  }

  private Counts of(String group) {
    Counts known = groups.remove(group);
    if (groups.size() >= GROUPS_MAX) {
      groups.remove(groups.keySet().iterator().next());
    }
    return groups.computeIfAbsent(group, same -> known == null ? new Counts() : known);
  }

  @Override
  public synchronized void read(Samples samples) {
    groups.forEach(
        (group, counts) -> {
          samples.add(WRITTEN, counts.written, group);
          samples.add(LOST, counts.lost, group);
          if (counts.withoutContent > 0) {
            samples.add(WITHOUT_CONTENT, counts.withoutContent, group);
          }
          samples.add(REQUESTS, counts.requests, group);
          samples.add(FAILURES, counts.failures, group);
        });
  }
}
