package milena.backup.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import milena.backup.node.Restore;
import milena.backup.restore.BackupDirectory;
import milena.cli.client.Confirmation;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.TieredTopics;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a new cluster from a backup or from remote storage. */
@Command(
    name = "restore",
    description = {
      "Creates a new cluster from a backup, or from the remote storage of a lost cluster.",
      "The node must be stopped, and its log directories must be empty.",
      "Offsets and ids are preserved. The old cluster can no longer use the remote storage.",
      "If the old cluster seems to be running, the command asks for confirmation."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  milena restore /backup/monday --config server.properties --brokers 1,2,3",
      "  milena restore s3://shop/milena --config server.properties --brokers 1,2,3"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SOURCE",
      description =
          "The backup, or the node's milena.tier.store: a directory or s3://BUCKET/PREFIX.")
  private String source;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster to restore, if the remote storage holds several.")
  private Optional<String> cluster = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "The settings with which the node will start.")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting that overrides the file's. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--brokers",
      paramLabel = "ID",
      split = ",",
      description = {
        "The brokers of the new cluster (default: only this node). The others start with empty",
        "directories, and copy their replicas from this one."
      })
  private List<Integer> brokers = List.of();

  @Option(
      names = "--keep-expired",
      description = "Give unlimited retention to topics whose records would expire at startup.")
  private boolean keepsExpired;

  @Option(
      names = "--undo",
      description = {
        "Give the remote storage back to the cluster that owned it before the last restore.",
        "Deletes what the restored cluster has uploaded."
      })
  private boolean undoes;

  @Mixin private Confirmation confirmation;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    // A node's INFO lines are only noise in this command.
    ((Logger) LoggerFactory.getLogger("milena")).setLevel(Level.WARN);
    PrintWriter out = spec.commandLine().getOut();
    Path directory = Path.of(source);
    Restore.Operator operator =
        new Restore.Operator(
            keepsExpired, effect -> confirmation.require(effect, "yes"), out::println);
    Restore restore = new Restore(file, settings, undoes ? List.of() : brokers, operator);
    if (undoes) {
      restore.undo(source, cluster);
      return 0;
    }
    boolean isBackup = BackupDirectory.isAt(directory);
    ClusterImage image =
        isBackup ? restore.fromBackup(directory) : restore.fromStore(source, cluster);
    out.printf(
        "Restored %d topics of the cluster %s. Start this node with 'milena start --config"
            + " %s'.%n",
        image.topics().size(), image.clusterId().orElseThrow(), file);
    if (AnnouncedKeys.isInUse(image)) {
      out.printf(
          "All brokers need a key file with the keys of %s topics.%n",
          isBackup ? "the backup and of its" : "the");
    }
    if (isBackup && TieredTopics.first(BackupDirectory.image(directory)).isPresent()) {
      out.println(
          TieredTopics.first(image).isPresent()
              ? "Tiered topics will be uploaded again. Don't use the old cluster's remote"
                  + " storage."
              : "This node has no remote storage, so no topic is tiered any more: all"
                  + " records stay on disk.");
    }
    return 0;
  }
}
