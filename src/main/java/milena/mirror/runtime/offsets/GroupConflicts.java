package milena.mirror.runtime.offsets;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Words what the operator is told about a group that is used in both clusters. */
final class GroupConflicts {
  private static final String REMEDY =
      "If it has not moved for good, stop it here and delete it with 'milena groups delete'";
  static final String USED_IN_BOTH =
      "groups are used in both clusters, so their offsets are not copied: %s. Members that have just moved count at the source until their sessions expire. "
          + REMEDY
          + ".";
  static final String SKIPPING = "groups would skip records that only the source has: %s.";
  static final String CONSUMING = "groups still consume at the source: %s.";

  private GroupConflicts() {}

  static String describe(String group, TopicPartition at, long sourceOffset, long own) {
    return "%s in %s (%s)".formatted(group, at, offsets(sourceOffset, own));
  }

  /** Adds a reason for a partition. Only the first one has the remedy. */
  static void add(
      Map<TopicPartition, String> reasons, TopicPartition at, long sourceOffset, long own) {
    reasons.put(at, offsets(sourceOffset, own) + (reasons.isEmpty() ? ". " + REMEDY : ""));
  }

  private static String offsets(long sourceOffset, long own) {
    return "offset %d at the source, but %s here".formatted(sourceOffset, own < 0 ? "none" : own);
  }
}
