package milena.backup.restore;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import milena.common.Amounts;
import milena.common.config.LogConfig;
import milena.metadata.DeletedTopic;
import milena.tiering.core.StoredLog;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import org.apache.kafka.common.internals.Topic;

/** Builds the operator's report of the restored and the lost data. */
final class RestoreReport {
  private static final int NAMES_MAX = 50;

  private final long nowMs;
  private final List<String> deleted = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private long positionsMs = -1;
  private long schemasMs = -1;

  RestoreReport(long nowMs) {
    this.nowMs = nowMs;
  }

  void damaged(String key) {
    warn("The object %s is damaged, and was skipped.", key);
  }

  void positionsCopiedAt(long timeMs) {
    positionsMs = Math.max(positionsMs, timeMs);
  }

  void schemasCopiedAt(long timeMs) {
    schemasMs = timeMs;
  }

  void positionsLost(TieredPartition partition) {
    warn("All copies of %s are damaged: its committed offsets are lost.", partition);
  }

  void leftOut(StoredTopic topic) {
    warn(
        "The topic %s with the id %s is left out, since a later one has its name. It counts as"
            + " deleted.",
        topic.name(), topic.id());
  }

  /**
   * @param hasSettings whether the metadata has its settings
   */
  void deleted(DeletedTopic topic, boolean hasSettings, long graceMs) {
    deleted.add(
        ("%s: deleted, so not restored. For %s from now, 'milena topics undelete %s --id %s' brings"
                + " it back%s.")
            .formatted(
                topic.name(),
                Amounts.time(graceMs),
                topic.name(),
                topic.id(),
                hasSettings ? "" : ", but without its settings, such as its encryption key"));
  }

  void read(TieredPartition name, StoredPartition partition) {
    if (!partition.conflicting().isEmpty()) {
      warn(
          "These segments of %s are left out, because a later leader wrote other records at their"
              + " offsets: %s. To restore them instead, don't start the node: run the restore with"
              + " --undo, move the objects with higher leader epochs (the last number of a name)"
              + " away, and restore again.",
          name, described(partition.conflicting()));
    }
    if (!partition.damaged().isEmpty()) {
      warn(
          "These segments of %s are left out, because they are damaged: %s.",
          name, described(partition.damaged()));
    }
    if (partition.hasLostStart()) {
      warn(
          "The log start offset of %s is lost. The partition starts with its oldest remote segment,"
              + " at offset %d.",
          name, partition.log().logStart());
    }
  }

  private static String described(List<StoredSegment> segments) {
    return "offsets %d to %d (%s) in %s%s"
        .formatted(
            segments.stream().mapToLong(StoredSegment::baseOffset).min().orElseThrow(),
            segments.stream().mapToLong(StoredSegment::nextOffset).max().orElseThrow() - 1,
            Amounts.bytes(segments.stream().mapToLong(StoredSegment::logBytes).sum()),
            segments.stream().limit(NAMES_MAX).map(StoredSegment::id).collect(joining(", ")),
            segments.size() > NAMES_MAX ? " and " + (segments.size() - NAMES_MAX) + " more" : "");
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
    lines.addAll(deleted);
    lines.add("Topics, settings, ACLs and quotas were uploaded %s ago.".formatted(age(imageMs)));
    lines.add(
        groups == 0
            ? "Remote storage has no committed offsets."
            : "The committed offsets of %d groups were last uploaded %s ago."
                .formatted(groups, age(positionsMs)));
    lines.add(
        "All later records and changes are lost. So are SCRAM users, delegation tokens,"
            + " transactional ids, secret settings and those of single brokers.");
    lines.addAll(warnings);
    return lines;
  }

  private String contents(StoredTopic topic) {
    if (schemasMs >= 0 && topic.name().equals(LogConfig.SCHEMAS_TOPIC)) {
      return "the schemas that were uploaded %s ago".formatted(age(schemasMs));
    }
    if (!topic.isTiered()) {
      return "empty, since it wasn't tiered";
    }
    LongSummaryStatistics newest =
        topic.logs().stream()
            .mapToLong(StoredLog::newestMs)
            .filter(ms -> ms >= 0)
            .summaryStatistics();
    if (newest.getCount() == 0) {
      return "empty, since remote storage has none of its records";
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
          "The topic %s was created or tiered after the last upload of the metadata. It"
              + " now keeps its records forever. Check its partitions and settings, its key"
              + " too.",
          topic.name());
    }
    for (int index = 0; index < topic.logs().size(); index++) {
      for (StoredLog.Gap gap : topic.logs().get(index).gaps()) {
        warn(
            "Remote storage lacks the offsets %d to %d of %s. Consumers wait there until"
                + " the objects are back or you run 'milena topics skip-gap'.",
            gap.from(), gap.to() - 1, topic.partition(index));
      }
    }
  }

  private String age(long timeMs) {
    return Amounts.time(Math.max(0, nowMs - timeMs));
  }
}
