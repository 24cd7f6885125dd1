package milena.mirror.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.Numbers;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import milena.metadata.MirrorOptions;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.MirrorReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a source, or replaces its options. */
@Command(
    name = "start",
    description =
        "Mirrors the source's matching topics, including later ones, and its committed offsets."
            + " Repeating the command replaces all options. Patterns must match whole names.")
@Destructive
final class MirrorStartCommand extends MirrorSubcommand {
  private static final Pattern RATE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?(?:([KMG])(I)?)?B?");

  @Parameters(
      paramLabel = "SOURCE",
      description = "The name of the source's file, without .properties.")
  private String source;

  @Option(
      names = "--topics",
      required = true,
      paramLabel = "REGEX",
      description = "The topics to mirror.")
  private String topics;

  @Option(names = "--except", paramLabel = "REGEX", description = "The topics to leave out.")
  private String except = "";

  @Option(
      names = "--groups",
      paramLabel = "REGEX",
      description = "The groups whose committed offsets are copied (default: all).")
  private String groups = ".*";

  @Option(
      names = "--acls",
      description =
          "Keep the ACLs of topics, groups and transactional ids equal to the source's. This is the default for a cluster without topics and ACLs of its own.")
  private boolean acls;

  @Option(
      names = "--no-acls",
      description = "Copy no ACLs, and accept that they differ from the source's.")
  private boolean ignoresAcls;

  @Option(
      names = "--rate",
      paramLabel = "BYTES",
      description = "Limit each broker's bytes per second, such as 50MB (default: no limit).")
  private String rate;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A topic setting for new mirrors.")
  private Map<String, String> settings = new HashMap<>();

  @Option(
      names = "--deletion-delay",
      paramLabel = "DURATION",
      description =
          "Keep records for this long after the source has deleted them, such as 30m, 12h or 7d (default: not at all).")
  private String deletionDelay = "0s";

  @Option(
      names = "--accept-retention",
      description =
          "Copy once the shorter retention and the cleanup policies that a deletion delay holds back.")
  private boolean acceptsRetention;

  @Mixin private Confirmation confirmation;

  @Override
  void execute() {
    if (acls && ignoresAcls) {
      throw new UsageError("Give either --acls or --no-acls.");
    }
    MirrorOptions options =
        new MirrorOptions(
            pattern("--topics", topics),
            pattern("--except", except),
            pattern("--groups", groups),
            acls,
            rate == null ? 0 : bytesPerSecond(rate),
            settings,
            delayMs(deletionDelay),
            ignoresAcls);
    List<String> remarks =
        new ArrayList<>(
            change(
                new MirrorChange(
                    MirrorChange.Action.START, source, "", options, confirmation.isGiven())));
    if (acceptsRetention) {
      remarks.addAll(change(MirrorChange.of(MirrorChange.Action.ACCEPT_RETENTION, source, "")));
    }
    MirrorReport report = report(source, MirrorQuery.ALL_TOPICS, MirrorQuery.BRIEF_TIMEOUT_MS);
    List<String> names =
        report.topics().stream()
            .filter(topic -> topic.state() != MirrorReport.State.PROMOTED)
            .map(MirrorReport.Topic::name)
            .toList();
    tell(
        "Mirroring the source '%s' (cluster %s): %s."
            .formatted(
                source,
                report.clusterId(),
                names.isEmpty() ? "no topics yet" : Amounts.firstOf(names)),
        Map.of(
            "source",
            source,
            "cluster_id",
            report.clusterId(),
            "topics",
            names,
            "problems",
            report.problems()));
    if (!json) {
      remarks.forEach(this::say);
      report.problems().forEach(this::say);
    }
  }

  private static long delayMs(String text) {
    if (!text.matches("\\d{1,6}[smhd]")) {
      throw new UsageError("--deletion-delay must be a duration such as 90s, 30m, 12h or 7d.");
    }
    return Duration.parse((text.endsWith("d") ? "P" : "PT") + text).toMillis();
  }

  static long bytesPerSecond(String text) {
    Matcher parts = RATE.matcher(text.toUpperCase(Locale.ROOT));
    if (!parts.matches()) {
      throw new UsageError("--rate must be a size such as 500kB, 50MB or 1GiB.");
    }
    int power = parts.group(2) == null ? 0 : "KMG".indexOf(parts.group(2)) + 1;
    long bytes =
        (long)
            (Double.parseDouble(parts.group(1))
                * Math.pow(parts.group(3) == null ? 1000 : 1024, power));
    Numbers.requirePositive(bytes, "--rate");
    return bytes;
  }
}
