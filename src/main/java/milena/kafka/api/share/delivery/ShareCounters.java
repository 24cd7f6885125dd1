package milena.kafka.api.share.delivery;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import milena.share.delivery.Acknowledgement;

/** Exposes the number of share sessions and of acknowledged records. */
final class ShareCounters implements Metrics.Source {
  private static final Family SESSIONS =
      Family.gauge(
          "kafka.server",
          "ShareSessionCache",
          "ShareSessionsCount",
          "Sessions of share consumers.");
  private static final Family PARTITIONS =
      Family.gauge(
          "kafka.server",
          "ShareSessionCache",
          "SharePartitionsCount",
          "Partitions in all share sessions.");
  private static final Family ACKNOWLEDGED =
      Family.counter(
          "kafka.server",
          "ShareGroupMetrics",
          "RecordAcknowledgementsPerSec",
          "Records that share consumers have acknowledged.",
          "ackType");

  /** The labels by acknowledgement type. Type 0 is a gap, which is not counted. */
  private static final List<String> TYPES = List.of("", "Accept", "Release", "Reject", "Renew");

  private final ShareSessions sessions;
  private final AtomicLongArray acknowledged = new AtomicLongArray(TYPES.size());

  ShareCounters(ShareSessions sessions) {
    this.sessions = sessions;
  }

  void count(List<Acknowledgement> all) {
    for (Acknowledgement each : all) {
      long records = each.types().size() == 1 ? each.last() - each.first() + 1 : 1;
      each.types().forEach(type -> acknowledged.addAndGet(type, records));
    }
  }

  @Override
  public void read(Samples samples) {
    samples.add(SESSIONS, sessions.size());
    samples.add(PARTITIONS, sessions.partitions());
    for (int type = 1; type < TYPES.size(); type++) {
      samples.add(ACKNOWLEDGED, acknowledged.get(type), TYPES.get(type));
    }
  }
}
