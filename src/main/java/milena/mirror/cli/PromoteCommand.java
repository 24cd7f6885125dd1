package milena.mirror.cli;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorChange.Action;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.mirror.core.PromotionReadiness;
import org.apache.kafka.common.TopicPartition;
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
            + " by default), it changes nothing and exits with 1. It is safe to repeat.")
final class PromoteCommand extends MirrorSubcommand {
  private static final int SOURCE_TIMEOUT_MS = 10_000;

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
      description = "Don't wait for the source. Records that are not copied yet are lost.")
  private boolean force;

  @Option(names = "--dry-run", description = "Check and report, but change nothing.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation;

  private final PromotionReadiness readiness = new PromotionReadiness();
  private boolean isCommitted;

  @Override
  void execute() throws InterruptedException {
    if (all == (topics != null)) {
      throw new UsageError("Give either --all or --topics.");
    }
    topics = all ? MirrorQuery.ALL_TOPICS : pattern("--topics", topics);
    if (!force) {
      await(
          this::obstacles,
          "Nothing was promoted. %s. Retry, or accept the loss of records with --force.");
    } else if (!dryRun) {
      confirmation.askAtTerminal(
          "Records that are not copied yet will stay missing here; --dry-run lists them.", source);
    }
    if (!dryRun) {
      await(this::promote, "The promotion is not complete. %s. Repeat the command.");
    }
    MirrorReport report =
        query(
            MirrorQuery.report(source, topics, MirrorQuery.BRIEF_TIMEOUT_MS).withLosses(),
            MirrorReport.class);
    if (!all && report.partitions().isEmpty()) {
      throw new CommandFailure(
          "No mirror of the source '%s' matches '%s'.".formatted(source, topics));
    }
    print(report);
    List<TopicPartition> late = readiness.lateWrites(report);
    if (!dryRun && !late.isEmpty()) {
      throw new CommandFailure(
          ("The mirrors are promoted, but a producer wrote to %s at the source meanwhile. Stop it,"
                  + " and save the missing offsets with 'milena consume'.")
              .formatted(Amounts.firstOf(late)));
    }
  }

  private List<String> obstacles() {
    MirrorReport report = report(source, topics, SOURCE_TIMEOUT_MS);
    List<String> obstacles = readiness.obstacles(report, Time.SYSTEM.hiResClockMs());
    boolean hasMirrors =
        report.partitions().stream().anyMatch(each -> each.state() == State.FOLLOWING);
    if (!obstacles.isEmpty() || !hasMirrors) {
      return obstacles;
    }
    obstacles = list(MirrorQuery.Type.OFFSETS, source);
    // Copying the offsets takes time, in which a producer may have written again.
    return obstacles.isEmpty()
        ? readiness.obstacles(report(source, topics, SOURCE_TIMEOUT_MS), Time.SYSTEM.hiResClockMs())
        : obstacles;
  }

  /** Sends the command until it succeeds, and names the partitions that accept no records yet. */
  private List<String> promote() {
    if (!isCommitted) {
      change(MirrorChange.of(all ? Action.PROMOTE_ALL : Action.PROMOTE, source, topics));
      isCommitted = true;
    }
    List<TopicPartition> waiting =
        report(source, topics, 0).partitions().stream()
            .filter(each -> each.state() != State.PROMOTED)
            .map(Partition::name)
            .toList();
    return waiting.isEmpty()
        ? List.of()
        : List.of("No leader accepts records for " + Amounts.firstOf(waiting));
  }

  private void print(MirrorReport report) {
    ResultTable rows =
        new ResultTable(
            "topic", "partition", "promotion_offset", "last_record", "missing", "missing_offsets");
    boolean isComplete = report.sourceError().isEmpty();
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
                ? " Nothing is missing."
                : " The source may have records that are missing here.")
            + (report.sourceError().isEmpty() ? "" : " It is unavailable: " + report.sourceError());
    show(heading, rows, Map.of("source", source, "promoted", !dryRun, "partitions", rows));
  }

  private static String missingOffsets(Partition partition, long count) {
    if (count < 0) {
      return partition.state() == State.PENDING ? "all" : "unknown";
    }
    return count == 0 ? "none" : partition.copiedEnd() + "-" + (partition.sourceEnd() - 1);
  }
}
