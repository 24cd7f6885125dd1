package milena.mirror.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.Amounts;
import milena.mirror.core.MirrorReport.Partition;
import org.apache.kafka.common.TopicPartition;

/** Decides from successive reports whether producers have stopped. Single-threaded. */
public final class PromotionReadiness {
  /** Producers count as stopped when the source's end offsets have not moved for this long. */
  public static final long QUIET_MS = 5_000;

  private record SeenEnd(long offset, long sinceMs, boolean hasMoved) {}

  private final Map<TopicPartition, SeenEnd> ends = new HashMap<>();

  /** Returns the reasons to wait for the partitions that follow. The comparison judges others. */
  public List<Difference> obstacles(MirrorReport report, long nowMs) {
    Differences found = new Differences();
    for (Partition partition : report.partitions()) {
      String reason =
          switch (partition.state()) {
            case FOLLOWING ->
                report.sourceError().isEmpty() ? obstacle(partition, nowMs) : report.sourceError();
            case CHECKING -> "the leader is comparing its last records with the source";
            default -> "";
          };
      if (!reason.isEmpty()) {
        found.add(Difference.Kind.RECORDS, partition.name(), "%s: " + reason + ".");
      }
    }
    return found.list();
  }

  /** Returns the partitions that were checked here, and that lack records after their promotion. */
  public List<TopicPartition> lateWrites(MirrorReport promoted) {
    return promoted.partitions().stream()
        .filter(each -> ends.containsKey(each.name()) && each.missing() > 0)
        .map(Partition::name)
        .toList();
  }

  private String obstacle(Partition partition, long nowMs) {
    long end = partition.sourceEnd();
    if (end < 0 || partition.sourceStableEnd() < 0) {
      return "the source does not report the end offset";
    }
    SeenEnd seen =
        ends.compute(
            partition.name(),
            (name, last) ->
                last != null && last.offset() == end
                    ? last
                    : new SeenEnd(end, nowMs, last != null));
    boolean isQuiet = nowMs - seen.sinceMs() >= QUIET_MS;
    if (!isQuiet && seen.hasMoved()) {
      return "producers still write to the source";
    } else if (partition.sourceStableEnd() < end) {
      return "a transaction is open at the source";
    } else if (partition.copiedEnd() != end) {
      return "the mirror does not end at the source's end offset yet";
    }
    return isQuiet ? "" : "the source has not been idle for " + Amounts.time(QUIET_MS) + " yet";
  }
}
