package milena.cli.client.groups;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import milena.cli.client.OffsetQueries;
import milena.cli.client.StartingPoint;
import milena.cli.client.UsageError;
import milena.lag.OffsetResetPlan;
import milena.lag.OffsetResetPlan.Range;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves a group's committed offsets to an offset or a time, or by a number of records. */
@Command(
    name = "reset-offsets",
    description = {
      "Resets a group's committed offsets. The group must have no members.",
      "Without --execute, only shows the new offsets. Without --topic, resets all its topics."
    })
final class ResetOffsetsCommand extends MoveOffsetsCommand {
  @Parameters(paramLabel = "GROUP", description = "The group id.")
  private String group;

  @ArgGroup(multiplicity = "1")
  private Destination to;

  /** All but {@code --to} have the names and the meaning of kafka-consumer-groups.sh. */
  static final class Destination {
    @Option(names = "--to", paramLabel = "PLACE", description = "Reset to: " + StartingPoint.SYNTAX)
    private String place;

    @Option(
        names = "--shift-by",
        paramLabel = "RECORDS",
        description = "Move the offsets by this many records; back if negative.")
    private Long records;

    @Option(names = "--to-earliest", description = "Reset to the beginning.")
    private boolean isEarliest;

    @Option(names = "--to-latest", description = "Reset to the end.")
    private boolean isLatest;

    @Option(names = "--to-offset", paramLabel = "OFFSET", description = "Reset to this offset.")
    private Long offset;

    @Option(
        names = "--to-datetime",
        paramLabel = "TIME",
        description = "Reset to this time. As in Kafka, it is UTC unless it names a zone offset.")
    private String time;

    @Option(
        names = "--by-duration",
        paramLabel = "DURATION",
        description = "Reset to this long ago, such as PT2H.")
    private Duration age;

    private StartingPoint point(long nowMs) {
      if (place != null) {
        return StartingPoint.parse(place, nowMs, ZoneId.systemDefault());
      }
      if (offset != null) {
        return new StartingPoint.Offset(offset);
      }
      if (isEarliest || isLatest) {
        return isEarliest ? new StartingPoint.Beginning() : new StartingPoint.End();
      }
      try {
        if (time != null) {
          return new StartingPoint.Time(StartingPoint.instant(time, ZoneOffset.UTC).toEpochMilli());
        }
        if (age != null) {
          return new StartingPoint.Time(nowMs - age.toMillis());
        }
      } catch (DateTimeException | ArithmeticException e) {
        throw new UsageError(
            "'%s' is not a time such as 2026-01-31T12:00:00.000, or a duration such as PT2H."
                .formatted(time == null ? age : time));
      }
      throw new UsageError("Say where to reset the offsets to, for example with --to.");
    }
  }

  @Override
  String group() {
    return group;
  }

  @Override
  OffsetResetPlan plan() {
    Map<TopicPartition, Long> committed = committed(group);
    List<TopicPartition> partitions = partitions(committed);
    if (partitions.isEmpty()) {
      throw new UsageError(
          "Group " + group + " has no committed offsets: name the topics with --topic.");
    }
    Map<TopicPartition, Range> ranges = OffsetQueries.ranges(admin(), partitions);
    return OffsetResetPlan.plan(describe(group), committed, ranges, target(ranges));
  }

  private OffsetResetPlan.Target target(Map<TopicPartition, Range> ranges) {
    if (to.records != null) {
      return new OffsetResetPlan.Shift(to.records);
    }
    StartingPoint point = to.point(System.currentTimeMillis());
    if (point instanceof StartingPoint.Offset exact) {
      return OffsetResetPlan.At.each(ranges, any -> exact.offset());
    }
    Map<TopicPartition, Long> offsets = OffsetQueries.resolve(admin(), point, ranges);
    return point instanceof StartingPoint.Time
        ? new OffsetResetPlan.Since(offsets)
        : new OffsetResetPlan.At(offsets);
  }
}
