package milena.node.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import milena.common.Amounts;
import milena.tier.StoredLog;
import milena.tier.TieredPartition;
import org.apache.kafka.common.internals.Topic;

/** Tells an operator what came back and what is lost. */
final class RestoreReport {
  private final long nowMs;
  private final List<String> warnings = new ArrayList<>();
  private long positionsMs = -1;

  RestoreReport(long nowMs) {
    this.nowMs = nowMs;
  }

  void damaged(String key) {
    warn("The object %s is damaged, and was passed over.", key);
  }

  void positionsCopiedAt(long timeMs) {
    positionsMs = Math.max(positionsMs, timeMs);
  }

  void positionsLost(TieredPartition partition) {
    warn("No copy of %s is sound: the positions in it are lost.", partition);
  }

  void leftOut(StoredTopic topic) {
    warn(
        "The topic %s with the id %s is left out, since a later one has its name. Its objects"
            + " will be deleted like those of a deleted topic.",
        topic.name(), topic.id());
  }

  private void warn(String format, Object... values) {
    warnings.add("Warning: " + format.formatted(values));
  }

  List<String> lines(List<StoredTopic> topics, int groups, long imageMs) {
    List<String> lines = new ArrayList<>();
    for (StoredTopic topic : topics) {
      if (!Topic.isInternal(topic.name())) {
        lines.add(topic.name() + ": " + contents(topic) + ".");
        addWarnings(topic);
      }
    }
    lines.add(
        "Topics, settings, access rules and quotas were copied %s ago.".formatted(age(imageMs)));
    lines.add(
        groups == 0
            ? "The store has no positions of groups."
            : "The positions of %d groups were last copied %s ago."
                .formatted(groups, age(positionsMs)));
    lines.add(
        "All later records and changes are lost. So are SCRAM users, delegation tokens,"
            + " transactional ids, secret settings and those of single brokers.");
    lines.addAll(warnings);
    return lines;
  }

  private String contents(StoredTopic topic) {
    if (!topic.isTiered()) {
      return "empty, since it wasn't tiered";
    }
    LongSummaryStatistics newest =
        topic.logs().stream()
            .mapToLong(StoredLog::newestMs)
            .filter(ms -> ms >= 0)
            .summaryStatistics();
    if (newest.getCount() == 0) {
      return "empty, since the store has none of its records";
    }
    long bytes =
        topic.logs().stream()
            .flatMap(log -> log.withRecords().stream())
            .map(link -> link.segment())
            .distinct()
            .mapToLong(segment -> segment.logBytes())
            .sum();
    String least = age(newest.getMax());
    String most = age(newest.getMin());
    return "%s in %d of %d partitions; the newest record is %s old%s"
        .formatted(
            Amounts.bytes(bytes),
            newest.getCount(),
            topic.logs().size(),
            least,
            least.equals(most) ? "" : ", in one partition " + most);
  }

  private void addWarnings(StoredTopic topic) {
    if (topic.isYounger()) {
      warn(
          "The topic %s was created or tiered after the last copy of the metadata. It now keeps"
              + " its records for ever. Check its partitions and settings, its key too.",
          topic.name());
    }
    for (int index = 0; index < topic.logs().size(); index++) {
      for (StoredLog.Gap gap : topic.logs().get(index).gaps()) {
        warn(
            "The store lacks the offsets %d to %d of %s. Consumers wait there, and nothing new is"
                + " copied, until the objects are back or the records before %d are deleted.",
            gap.from(), gap.to() - 1, topic.partition(index), gap.to());
      }
    }
  }

  private String age(long timeMs) {
    return Amounts.time(Math.max(0, nowMs - timeMs));
  }
}
