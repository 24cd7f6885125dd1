package milena.mirror.cli;

import java.util.List;
import milena.cli.client.ResultTable;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.MirrorReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the mirrors of one source or of all sources. */
@Command(
    name = "describe",
    description =
        "Shows each mirror's state, lag and promotion offsets, and the groups that have moved.")
final class MirrorDescribeCommand extends MirrorSubcommand {
  @Parameters(
      paramLabel = "SOURCE",
      arity = "0..1",
      description = "The source's name (default: all sources).")
  private String source;

  @Override
  void execute() {
    List<String> sources = source == null ? list(MirrorQuery.Type.SOURCES, "") : List.of(source);
    ResultTable all =
        new ResultTable(
            "source", "cluster_id", "source_error", "topics", "moved_groups", "problems");
    for (String name : sources) {
      MirrorReport report = report(name, MirrorQuery.ALL_TOPICS, MirrorQuery.BRIEF_TIMEOUT_MS);
      List<String> moved = list(MirrorQuery.Type.MOVED_GROUPS, name);
      if (json) {
        all.add(
            name,
            report.clusterId(),
            cell(report.sourceError()),
            topics(report),
            moved,
            report.problems());
      } else {
        print(report, moved);
      }
    }
    if (json || sources.isEmpty()) {
      tell("The cluster has no mirror sources.", all);
    }
  }

  private void print(MirrorReport report, List<String> moved) {
    say(
        "Source '%s' (cluster %s)%s"
            .formatted(
                report.source(),
                report.clusterId(),
                report.sourceError().isEmpty() ? "" : " is unavailable: " + report.sourceError()));
    show(topics(report), "It has no mirrors.");
    if (!moved.isEmpty()) {
      say("Groups that have moved: " + String.join(", ", moved));
    }
    report.problems().forEach(this::say);
  }

  private static ResultTable topics(MirrorReport report) {
    ResultTable rows =
        new ResultTable(
            "topic",
            "partitions",
            "state",
            "lag_records",
            "lag_seconds",
            "promotion_offsets",
            "reason");
    for (MirrorReport.Topic topic : report.topics()) {
      rows.add(
          topic.name(),
          topic.partitions(),
          topic.state().toString(),
          known(topic.lagRecords()),
          known(Math.floorDiv(topic.lagMs(), 1000)),
          topic.promotionOffsets(),
          cell(topic.reason()));
    }
    return rows;
  }

  private static String cell(String text) {
    return text.isEmpty() ? null : text;
  }
}
