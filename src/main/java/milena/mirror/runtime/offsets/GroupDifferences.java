package milena.mirror.runtime.offsets;

import java.util.function.Predicate;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import org.apache.kafka.common.TopicPartition;

/**
 * Judges how a group's offsets differ between the clusters.
 *
 * @param isRequested the topics whose differences count
 * @param isMoving whether the group is about to start here, and so needs exactly its last commits
 */
public record GroupDifferences(Differences found, Predicate<String> isRequested, boolean isMoving) {
  /** A commit that a later round copies. */
  void pending(String group, TopicPartition at, String reason) {
    if (isMoving) {
      add(Kind.OFFSETS, Verdict.BLOCKING, group, at, reason, "commits are not copied yet: %s.");
    }
  }

  /** The group keeps an offset of its own; -1 if it only subscribes here. */
  void kept(
      SourceGroup group, TopicPartition at, long sourceOffset, long own, boolean isActiveHere) {
    String offsets =
        "offset %d at the source, but %s here".formatted(sourceOffset, own < 0 ? "none" : own);
    if (isMoving ? own != sourceOffset : group.isActive() || own < sourceOffset && !isActiveHere) {
      add(
          Kind.OFFSETS,
          group.id(),
          at,
          offsets,
          "groups are or were used in both clusters, and keep their own offsets here: %s. That is fine after a move or a rewind. After a trial, stop the group here and delete it with 'milena groups delete'. Members that have just moved count at the source until their sessions expire.");
    } else if (own < sourceOffset) {
      add(
          Kind.SKIPPED_OFFSETS,
          group.id(),
          at,
          offsets,
          "groups that have moved repeat records: %s.");
    }
  }

  void consuming(SourceGroup group, TopicPartition at) {
    if (group.isActive() && isRequested.test(at.topic())) {
      found.add(Kind.ACTIVE_GROUP, group.id(), "groups still consume at the source: %s.");
    }
  }

  void add(Kind kind, String group, TopicPartition at, String detail, String text) {
    add(kind, kind.usual(), group, at, detail, text);
  }

  void add(
      Kind kind, Verdict verdict, String group, TopicPartition at, String detail, String text) {
    if (isRequested.test(at.topic())) {
      found.add(kind, verdict, "%s in %s (%s)".formatted(group, at, detail), text);
    }
  }
}
