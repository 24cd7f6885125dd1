package milena.mirror.cli;

import java.util.List;
import java.util.Map;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.Differences;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.State;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the commands for mirrors and their sources. */
@Command(
    name = "mirror",
    description =
        "Keeps read-only copies of another cluster's topics, with the same offsets, until they are"
            + " promoted. Every broker needs SOURCE.properties in the directory milena.mirror.sources.",
    synopsisSubcommandLabel =
        "(start | describe | verify | wait | promote | adopt | recopy | pause | resume | end)",
    footer = {
      "",
      "Examples:",
      "  milena mirror start old --topics 'orders.*'",
      "  milena mirror describe",
      "  milena mirror verify old",
      "  milena mirror wait old --group billing",
      "  milena mirror promote old --all",
      "  milena mirror end old"
    },
    subcommands = {
      MirrorStartCommand.class,
      MirrorDescribeCommand.class,
      MirrorVerifyCommand.class,
      MirrorWaitCommand.class,
      PromoteCommand.class,
      MirrorCommand.Adopt.class,
      RecopyCommand.class,
      MirrorCommand.Pause.class,
      MirrorCommand.Resume.class,
      MirrorCommand.End.class
    })
public final class MirrorCommand extends ClusterCommandGroup {
  @Command(
      name = "adopt",
      description =
          "Turns existing topics into mirrors, to move back after a promotion. The source must have"
              + " their last records, at the same offsets.")
  @Destructive
  static final class Adopt extends MirrorSubcommand {
    @Parameters(paramLabel = "SOURCE", description = "The source's name.")
    private String source;

    @Option(
        names = "--topics",
        required = true,
        paramLabel = "REGEX",
        description = "The topics to adopt.")
    private String topics;

    @Mixin private Confirmation confirmation;

    @Override
    void execute() {
      confirmation.askAtTerminal(
          ("The topics that match '%s' become read-only, and lose the records that the source"
                  + " has deleted or compacted.")
              .formatted(topics),
          source);
      List<String> adopted =
          change(MirrorChange.of(MirrorChange.Action.ADOPT, source, pattern("--topics", topics)));
      tell(
          "Now mirroring %s from the source '%s'.".formatted(String.join(", ", adopted), source),
          Map.of("source", source, "adopted", adopted));
    }
  }

  @Command(
      name = "pause",
      description = "Stops copying records, deletions, settings, offsets and ACLs until 'resume'.")
  static final class Pause extends MirrorSubcommand {
    @Parameters(paramLabel = "SOURCE", description = "The source's name.")
    private String source;

    @Override
    void execute() throws InterruptedException {
      change(MirrorChange.of(MirrorChange.Action.PAUSE, source, ""));
      await(this::stillCopying, false, () -> "The pause is stored, but %s");
      tell("Paused the source '" + source + "'.", Map.of("paused", source));
    }

    private List<Difference> stillCopying() {
      Differences found = new Differences();
      report(source, MirrorQuery.ALL_TOPICS, 0).partitions().stream()
          .filter(each -> each.state() == State.CHECKING || each.state() == State.FOLLOWING)
          .forEach(
              each ->
                  found.add(
                      Difference.Kind.UNKNOWN,
                      each.name(),
                      "the leaders of %s still copy records."));
      return found.list();
    }
  }

  @Command(name = "resume", description = "Continues to copy from a paused source.")
  static final class Resume extends MirrorSubcommand {
    @Parameters(paramLabel = "SOURCE", description = "The source's name.")
    private String source;

    @Override
    void execute() {
      change(MirrorChange.of(MirrorChange.Action.RESUME, source, ""));
      tell("Resumed the source '" + source + "'.", Map.of("resumed", source));
    }
  }

  @Command(
      name = "end",
      description =
          "Removes a source whose mirrors are all promoted, and stops copying its committed offsets.")
  @Destructive
  static final class End extends MirrorSubcommand {
    @Parameters(paramLabel = "SOURCE", description = "The source's name.")
    private String source;

    @Mixin private Confirmation confirmation;

    @Override
    void execute() {
      List<Difference> differences =
          compare(source, MirrorQuery.ALL_TOPICS, SOURCE_TIMEOUT_MS, false).stream()
              .map(Difference::atEnd)
              .toList();
      String remaining = obstacles(differences, false);
      boolean hasMirrors =
          report(source, MirrorQuery.ALL_TOPICS, 0).topics().stream()
              .anyMatch(topic -> topic.state() != MirrorReport.State.PROMOTED);
      if (!hasMirrors && !remaining.isEmpty() && !confirmation.isGiven()) {
        list(differences.stream().filter(each -> !each.stops(false)).toList());
        confirmation.require(
            "The move from '%s' may not be complete: %s".formatted(source, remaining), source);
      }
      change(MirrorChange.of(MirrorChange.Action.END, source, ""));
      tell(
          "Removed the source '" + source + "'.",
          Map.of("ended", source, "differences", differences));
      list(differences);
    }
  }
}
