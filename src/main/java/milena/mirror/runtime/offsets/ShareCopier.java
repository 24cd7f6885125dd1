package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.mirror.core.Difference;
import org.apache.kafka.common.TopicPartition;

/** Copies the start offsets of share groups, as a part of an {@link OffsetCopier}'s round. */
record ShareCopier(
    SourceGroups sourceGroups,
    DestinationGroups destination,
    CopyableOffsets copyable,
    CopyFailures failures) {
  /** The start offsets of a share group at the source and here, after a copy. */
  private record ShareCopy(
      Map<TopicPartition, Long> copied,
      DestinationGroups.ShareGroup here,
      Map<TopicPartition, String> pending) {
    long own(TopicPartition at) {
      return here.starts().getOrDefault(at, -1L);
    }
  }

  private ShareCopy copy(SourceGroup group, Predicate<TopicPartition> isReplaced) {
    Map<TopicPartition, Long> starts = sourceGroups.shareStarts(group);
    CopiedEnds ends = copyable.endsOf(starts.keySet().stream());
    Map<TopicPartition, String> pending = new LinkedHashMap<>();
    Map<TopicPartition, Long> copied = new HashMap<>();
    starts.forEach(
        (at, start) ->
            copyable
                .offsetToStore(at, start, ends, pending)
                .ifPresent(offset -> copied.put(at, offset)));
    return new ShareCopy(
        copied,
        copied.isEmpty()
            ? new DestinationGroups.ShareGroup(Map.of(), false)
            : destination.copyShareStarts(group.id(), copied, isReplaced, failures),
        pending);
  }

  GroupProgress progress(SourceGroup group, boolean hasMembers) {
    ShareCopy copy = copy(group, any -> true);
    copy.copied()
        .forEach(
            (at, start) -> {
              if (copy.own(at) != start) {
                GroupConflicts.add(copy.pending(), at, start, copy.own(at));
              } else {
                copyable.skipped(at, start).ifPresent(reason -> copy.pending().put(at, reason));
              }
            });
    return new GroupProgress(
        hasMembers,
        !copy.copied().isEmpty(),
        copy.pending().entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue())
            .toList());
  }

  /**
   * A copy can't be told from an operator's reset, so only {@code wait} replaces one after the
   * promotion.
   */
  List<Difference> copyAll(List<SourceGroup> listed, Predicate<String> isRequested) {
    List<String> conflicts = new ArrayList<>();
    List<String> skips = new ArrayList<>();
    Set<String> outdated = new TreeSet<>();
    Set<String> consuming = new TreeSet<>();
    for (SourceGroup group : listed.stream().filter(SourceGroup::isShare).toList()) {
      ShareCopy copy = copy(group, copyable::isUnpromotedMirror);
      copy.copied().keySet().removeIf(at -> !isRequested.test(at.topic()));
      copy.copied()
          .forEach(
              (at, start) -> {
                if (copy.here().hasMoved() && (copy.own(at) < start || group.isActive())) {
                  conflicts.add(GroupConflicts.describe(group.id(), at, start, copy.own(at)));
                } else if (!copy.here().hasMoved() && copy.own(at) != start) {
                  outdated.add(group.id());
                }
                copyable
                    .skipped(at, Math.max(start, copy.own(at)))
                    .ifPresent(
                        reason -> skips.add("%s in %s (%s)".formatted(group.id(), at, reason)));
                if (group.isActive()) {
                  consuming.add(group.id());
                }
              });
    }
    return Stream.of(
            Difference.Kind.OFFSETS.of(conflicts, "share " + GroupConflicts.USED_IN_BOTH),
            Difference.Kind.OFFSETS.of(skips, "share " + GroupConflicts.SKIPPING),
            Difference.Kind.GROUP_STATE.of(
                outdated,
                "share groups start elsewhere than at the source: %s. Unless you have reset them here, run 'milena mirror wait' for each."),
            Difference.Kind.ACTIVE_GROUP.of(consuming, "share " + GroupConflicts.CONSUMING))
        .flatMap(List::stream)
        .toList();
  }
}
