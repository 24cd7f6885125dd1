package milena.mirror.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.cli.client.CommandFailure;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.RecordProgress;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the differences between this cluster and a source. */
@Command(
    name = "verify",
    description =
        "Compares topics, end offsets, settings, groups, ACLs, users and quotas with the source. Exits with 1 if moving now would lose or repeat records, or change the permissions of clients.")
final class MirrorVerifyCommand extends MirrorSubcommand {
  @Parameters(paramLabel = "SOURCE", description = "The source's name.")
  private String source;

  @Option(
      names = "--topics",
      paramLabel = "REGEX",
      description = "The topics to compare (default: all selected).")
  private String topics = MirrorQuery.ALL_TOPICS;

  @Option(
      names = "--records",
      description = "Also read all copied records from both clusters, and compare them.")
  private boolean comparesRecords;

  @Option(names = "--yes", description = "Exit with 0 unless a difference is blocking.")
  private boolean isAccepted;

  private RecordProgress progress;

  @Override
  void execute() throws InterruptedException {
    pattern("--topics", topics);
    List<Difference> differences = new ArrayList<>();
    if (comparesRecords) {
      for (MirrorReport.Partition partition : report(source, topics, 0).partitions()) {
        // The comparison below reports the other states.
        if (partition.state() != MirrorReport.State.WAITING
            && partition.state() != MirrorReport.State.OFFLINE) {
          compareRecords(partition.name()).ifPresent(differences::add);
        }
      }
    }
    differences.addAll(compare(source, topics, SOURCE_TIMEOUT_MS, true));
    boolean isSafe = obstacles(differences, false).isEmpty();
    boolean hasGroups = !differences.remove(Difference.NO_GROUPS);
    String verdict =
        !isSafe
            ? "This cluster differs or may differ from the source '%s'."
            : hasGroups
                ? "This cluster has all selected records and offsets of the source '%s',"
                    + " as far as the mirror's user may see them."
                : "This cluster has all selected records of the source '%s', but "
                    + Difference.NO_GROUPS.text();
    tell(
        verdict.formatted(source)
            + (isSafe && !comparesRecords
                ? " Records were compared by their end offsets; --records also reads them."
                : ""),
        Map.of(
            "source", source,
            "verified", isSafe,
            "groups_compared", hasGroups,
            "records_read", comparesRecords,
            "differences", differences));
    list(differences);
    exitWithProblemIf(!obstacles(differences, isAccepted).isEmpty());
  }

  private Optional<Difference> compareRecords(TopicPartition at) throws InterruptedException {
    progress = new RecordProgress(false, 0, Long.MAX_VALUE);
    long end = Long.MAX_VALUE; // a busy mirror's end keeps moving
    while (!progress.diverges() && progress.offset() < end) {
      long from = progress.offset();
      try {
        await(() -> step(at, from), false, () -> "%s");
      } catch (CommandFailure e) {
        return Optional.of(new Difference(Difference.Kind.UNKNOWN, e.getMessage()));
      }
      end = Math.min(end, progress.end());
    }
    return Optional.of(progress)
        .filter(RecordProgress::diverges)
        .map(
            found ->
                new Difference(
                    Difference.Kind.RECORDS,
                    Difference.Verdict.ACCEPTABLE,
                    "the source has a different record at offset %d of %s."
                        .formatted(found.offset(), at)));
  }

  private List<Difference> step(TopicPartition at, long from) {
    progress =
        query(
            MirrorQuery.records(MirrorQuery.Type.RECORDS, source, at, from), RecordProgress.class);
    return progress.diverges() || progress.offset() > from || from >= progress.end()
        ? List.of()
        : List.of(
            new Difference(
                Difference.Kind.UNKNOWN,
                "the source sends no records of %s at offset %d.".formatted(at, from)));
  }
}
