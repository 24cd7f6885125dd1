package milena.mirror.cli;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.ResultTable;
import milena.cli.client.Results;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorChange.Action;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Differences;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.mirror.core.PromotionReadiness;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.utils.Time;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Promotes mirrors, and reports what they lack. */
@Command(
    name = "promote",
    description =
        "Makes mirrors ordinary, writable topics. Stop the source's producers first: the command waits"
            + " until the source has been idle for 5 s and everything is copied. After --timeout (here 60 s"
            + " by default), it changes nothing and exits with 1. --yes accepts the differences that waiting does not end. It is safe to repeat.")
@Destructive
final class PromoteCommand extends MirrorSubcommand {
  @Parameters(paramLabel = "SOURCE", description = "The source's name.")
  private String source;

  @Option(
      names = "--all",
      description = "Promote all mirrors, and stop copying new topics and ACLs.")
  private boolean all;

  @Option(names = "--topics", paramLabel = "REGEX", description = "The mirrors to promote.")
  private String topics;

  @Option(
      names = "--force",
      description =
          "Fail over: don't wait for the source. Records that are not copied yet are lost.")
  private boolean force;

  @Option(names = "--dry-run", description = "Check and report, but change nothing.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation;

  private final PromotionReadiness readiness = new PromotionReadiness();
  private String refusal = "Nothing was promoted. %s";
  private boolean isCommitted;

  @Override
  void execute() throws InterruptedException {
    if (all == (topics != null)) {
      throw new UsageError("Give either --all or --topics.");
    }
    topics = all ? MirrorQuery.ALL_TOPICS : pattern("--topics", topics);
    if (!force) {
      await(this::compare, confirmation.isGiven(), () -> refusal);
    } else if (!dryRun) {
      requireAcls();
      confirmation.askAtTerminal(
          "Records that are not copied yet will stay missing here; --dry-run lists them.", source);
    }
    List<Difference> ahead = force ? offsetsBeyondTheCopy() : List.of();
    if (!dryRun) {
      await(this::promote, false, () -> "The promotion is not complete. %s Repeat the command.");
    }
    MirrorReport report =
        query(
            MirrorQuery.report(source, topics, MirrorQuery.BRIEF_TIMEOUT_MS).withLosses(),
            MirrorReport.class);
    requireMatch(report);
    // A forced promotion must not wait for a source that is down.
    List<Difference> differences =
        report.sourceError().isEmpty()
            ? compare(source, topics, MirrorQuery.BRIEF_TIMEOUT_MS, false)
            : List.of();
    print(report, Stream.concat(ahead.stream(), differences.stream()).toList());
    List<TopicPartition> late = readiness.lateWrites(report);
    if (!dryRun && !late.isEmpty()) {
      throw new CommandFailure(
          ("The mirrors are promoted, but a producer wrote to %s at the source meanwhile. Stop it,"
                  + " and save the missing offsets with 'milena consume'.")
              .formatted(Amounts.firstOf(late)));
    }
  }

  /** A failover must not open the records to clients that the source denies. */
  private void requireAcls() {
    if (confirmation.isGiven()) {
      return;
    }
    var query =
        new MirrorQuery(MirrorQuery.Type.ACLS, source, topics, MirrorQuery.BRIEF_TIMEOUT_MS, false);
    String obstacles;
    try {
      obstacles = obstacles(List.of(query(query, Difference[].class)), false);
    } catch (ResourceNotFoundException noSuchSource) {
      throw noSuchSource;
    } catch (KafkaException | CommandFailure e) {
      // Nothing but a missing confirmation may prevent a forced promotion.
      obstacles = "the broker can't compare the ACLs (%s).".formatted(e.getMessage());
    }
    if (!obstacles.isEmpty()) {
      confirmation.require("Clients may get other permissions here: " + obstacles, source);
    }
  }

  private void requireMatch(MirrorReport report) {
    if (!all && report.partitions().isEmpty()) {
      throw new CommandFailure(
          "No mirror of the source '%s' matches '%s'.".formatted(source, topics));
    }
  }

  private List<Difference> compare() {
    MirrorReport report = report(source, topics, SOURCE_TIMEOUT_MS);
    List<Difference> differences = new ArrayList<>(busyPartitions(report));
    // The source may be gone when the command is repeated.
    boolean isRepeated =
        !report.sourceError().isEmpty()
            && !report.partitions().isEmpty()
            && report.partitions().stream().allMatch(each -> each.state() == State.PROMOTED);
    if (differences.isEmpty() && !isRepeated) {
      differences.addAll(compare(source, topics, SOURCE_TIMEOUT_MS, false));
      // The comparison takes time, in which a producer may have written again.
      differences.addAll(busyPartitions(report(source, topics, SOURCE_TIMEOUT_MS)));
    }
    return differences;
  }

  private List<Difference> busyPartitions(MirrorReport report) {
    requireMatch(report);
    refusal =
        (report.partitions().stream().anyMatch(each -> each.state() == State.PROMOTED)
                ? "Nothing was changed; the promoted topics stay promoted. %s"
                : "Nothing was promoted. %s")
            + (report.sourceError().isEmpty()
                ? ""
                : " If the source is lost, fail over with --force.");
    return readiness.obstacles(report, Time.SYSTEM.hiResClockMs());
  }

  /** A group that has committed such an offset here would skip the next records of producers. */
  private List<Difference> offsetsBeyondTheCopy() {
    try {

      Map<String, ListConsumerGroupOffsetsSpec> moved =
          list(MirrorQuery.Type.MOVED_GROUPS, source).stream()
              .collect(Collectors.toMap(group -> group, any -> new ListConsumerGroupOffsetsSpec()));
      Differences ahead = new Differences();
      if (!moved.isEmpty()) {
        var commits =
            Results.await(
                admin()
                    .listConsumerGroupOffsets(
                        moved,
                        new ListConsumerGroupOffsetsOptions()
                            .timeoutMs(MirrorQuery.BRIEF_TIMEOUT_MS))
                    .all());
        // The ends come second, because those of promoted topics grow.
        Map<TopicPartition, Long> ends = logEnds();
        commits.forEach(
            (group, offsets) ->
                offsets.forEach(
                    (at, commit) -> {
                      if (commit != null
                          && commit.offset() > ends.getOrDefault(at, Long.MAX_VALUE)) {
                        ahead.add(
                            Kind.OFFSETS,
                            "%s at %d of %s".formatted(group, commit.offset(), at),
                            "groups have committed beyond the promotion offset, and would skip new records: %s. Reset them before you start the producers.");
                      }
                    }));
      }
      return ahead.list();
    } catch (KafkaException | CommandFailure e) {
      // Nothing may prevent a forced promotion.
      return List.of(
          new Difference(Kind.UNKNOWN, "cannot check the groups' offsets: " + e.getMessage()));
    }
  }

  private Map<TopicPartition, Long> logEnds() {
    Map<TopicPartition, Long> ends = new HashMap<>();
    Map<TopicPartition, OffsetSpec> promoted = new HashMap<>();
    for (Partition each : report(source, topics, 0).partitions()) {
      if (each.state() == State.PROMOTED) {
        promoted.put(each.name(), OffsetSpec.latest());
      } else if (each.copiedEnd() >= 0) {
        ends.put(each.name(), each.copiedEnd());
      }
    }
    if (!promoted.isEmpty()) {
      cluster.includeWaiting(); // a group may be beyond the due offset of a delayed topic
      try (Admin admin = cluster.admin()) {
        Results.await(
                admin
                    .listOffsets(
                        promoted, new ListOffsetsOptions().timeoutMs(MirrorQuery.BRIEF_TIMEOUT_MS))
                    .all())
            .forEach((at, end) -> ends.put(at, end.offset()));
      }
    }
    return ends;
  }

  /** Sends the command until it succeeds, and names the partitions that accept no records yet. */
  private List<Difference> promote() {
    if (!isCommitted) {
      change(MirrorChange.of(all ? Action.PROMOTE_ALL : Action.PROMOTE, source, topics));
      isCommitted = true;
    }
    Differences waiting = new Differences();
    report(source, topics, 0).partitions().stream()
        .filter(each -> each.state() != State.PROMOTED)
        .forEach(
            each -> waiting.add(Kind.RECORDS, each.name(), "No leader accepts records for %s."));
    return waiting.list();
  }

  private void print(MirrorReport report, List<Difference> differences) {
    ResultTable rows =
        new ResultTable(
            "topic", "partition", "promotion_offset", "last_record", "missing", "missing_offsets");
    boolean isComplete = report.sourceError().isEmpty();
    boolean hasRemarks =
        differences.stream()
            .anyMatch(
                each ->
                    each.stops(false)
                        || each.kind() == Kind.SKIPPED_OFFSETS
                        || each.kind() == Kind.PROMOTED_RETENTION);
    for (Partition each : report.partitions()) {
      // Offsets say nothing about records if the source was truncated or has diverged.
      long missing =
          each.reason().isEmpty() && each.sourceEnd() >= each.copiedEnd() ? each.missing() : -1;
      isComplete &= missing == 0;
      rows.add(
          each.topic(),
          each.index(),
          known(each.copiedEnd()),
          each.lastRecordMs() < 0 ? null : Instant.ofEpochMilli(each.lastRecordMs()).toString(),
          known(missing),
          missingOffsets(each, missing));
    }
    String heading =
        (dryRun
                ? "Dry run: nothing was promoted."
                : "Promoted the mirrors of the source '" + source + "'.")
            + (isComplete
                ? (hasRemarks
                    ? " The records of these partitions are copied, but see below."
                    : " Nothing is missing.")
                : " The source may have records that are missing here.")
            + (report.sourceError().isEmpty() ? "" : " It is unavailable: " + report.sourceError());
    show(
        heading,
        rows,
        Map.of(
            "source", source, "promoted", !dryRun, "partitions", rows, "differences", differences));
    list(differences);
  }

  private static String missingOffsets(Partition partition, long count) {
    if (count < 0) {
      return partition.state() == State.PENDING ? "all" : "unknown";
    }
    return count == 0 ? "none" : partition.copiedEnd() + "-" + (partition.sourceEnd() - 1);
  }
}
