package milena.lag;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.common.Amounts;
import milena.common.PartitionOrder;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans and checks the reset of a group's offsets, for the console and the command line.
 *
 * @param moves one per partition
 * @param warnings where the plan differs from the request, or the request looks like a mistake
 * @param obstacle why the plan can't be committed now
 */
public record OffsetResetPlan(List<Move> moves, List<String> warnings, Optional<String> obstacle) {

  /** For a commit that is rejected because a member has joined since the plan. */
  public static final String JOINED =
      "The group has members. Stop them first: they would overwrite the new offsets.";

  /** Timestamps in ms from 2001 to 2286, which no partition reaches as offsets. */
  private static final Range TIMESTAMPS = new Range(1_000_000_000_000L, 10_000_000_000_000L);

  /**
   * The new offset of one partition.
   *
   * @param from the committed offset; null when there is none
   * @param to the offset to commit, between the log's start and end
   */
  public record Move(TopicPartition partition, Long from, long to) {
    /** Records that the group will skip, or read again if negative. */
    public long distance() {
      return from == null ? 0 : to - from;
    }
  }

  /** The ends of a partition's log. */
  public record Range(long start, long end) {}

  /** Where the group is to continue. */
  public sealed interface Target {}

  /** Offsets, which may lie outside the log. */
  public record At(Map<TopicPartition, Long> offsets) implements Target {
    /** Chooses an offset in each of these logs. */
    public static At each(Map<TopicPartition, Range> ranges, Function<Range, Long> offset) {
      Map<TopicPartition, Long> offsets = new HashMap<>();
      ranges.forEach((partition, range) -> offsets.put(partition, offset.apply(range)));
      return new At(offsets);
    }
  }

  /** The first offsets from a time on; negative, or the end, where no record is that new. */
  public record Since(Map<TopicPartition, Long> offsets) implements Target {}

  /** Forward from the committed offsets, or back if negative. */
  public record Shift(long records) implements Target {}

  /**
   * @param ranges of the partitions to reset
   */
  public static OffsetResetPlan plan(
      GroupDescription group,
      Map<TopicPartition, Long> committed,
      Map<TopicPartition, Range> ranges,
      Target target) {
    Map<TopicPartition, Range> ordered = new TreeMap<>(PartitionOrder.BY_NAME);
    ordered.putAll(ranges);
    List<Move> moves = new ArrayList<>();
    Map<String, List<TopicPartition>> deviations = new TreeMap<>();
    ordered.forEach(
        (partition, range) -> {
          Long from = committed.get(partition);
          Long wanted = wanted(target, partition, from, range);
          deviation(wanted, range)
              .ifPresent(
                  text ->
                      deviations.computeIfAbsent(text, any -> new ArrayList<>()).add(partition));
          if (wanted != null) {
            moves.add(
                new Move(partition, from, Math.max(range.start(), Math.min(wanted, range.end()))));
          }
        });
    List<String> warnings = new ArrayList<>();
    if (group.isUnknown() && committed.isEmpty()) {
      warnings.add(
          "The group %s is new: committing offsets creates it. Check its name."
              .formatted(group.listing().name()));
    }
    deviations.forEach(
        (text, partitions) -> warnings.add(text.formatted(Amounts.firstOf(partitions))));
    if (target instanceof Since
        && moves.stream().allMatch(move -> move.to() == ranges.get(move.partition()).end())) {
      warnings.add("No record is that new, so the group continues at the end.");
    }
    return new OffsetResetPlan(moves, warnings, obstacle(group));
  }

  /** Null if there is no offset to start from. */
  private static Long wanted(Target target, TopicPartition partition, Long from, Range range) {
    if (target instanceof Shift shift) {
      return from == null ? null : from + Math.min(shift.records(), Long.MAX_VALUE - from);
    }
    if (target instanceof Since since) {
      long found = since.offsets().get(partition);
      // A record may have arrived since the end was looked up.
      return found < 0 ? range.end() : Math.min(found, range.end());
    }
    return ((At) target).offsets().get(partition);
  }

  /** Returns a warning with a placeholder for the partitions. */
  private static Optional<String> deviation(Long wanted, Range range) {
    if (wanted == null) {
      return Optional.of(
          "There is no committed offset to start from in %s: nothing changes there.");
    }
    if (wanted < range.start()) {
      return Optional.of(
          "The offset is before the start of %s, so the group continues at the start.");
    }
    if (wanted <= range.end()) {
      return Optional.empty();
    }
    boolean isTimestamp = wanted >= TIMESTAMPS.start() && wanted < TIMESTAMPS.end();
    return Optional.of(
        "The offset is beyond the end of %s, so the group continues at the end."
            + (isTimestamp
                ? " If " + wanted + " is a timestamp, write " + Instant.ofEpochMilli(wanted) + "."
                : ""));
  }

  private static Optional<String> obstacle(GroupDescription group) {
    String name = group.listing().name();
    if (group.listing().isShared()) {
      return Optional.of(name + " is a share group: reset it with kafka-share-groups.sh.");
    }
    return group.members().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The group %s has members: %s. Stop them first: they would overwrite the new offsets."
                .formatted(name, group.memberNames()));
  }

  /** The warnings of a plan that is only shown, which include its obstacle. */
  public List<String> previewWarnings() {
    return Stream.concat(obstacle.stream(), warnings.stream()).toList();
  }
}
