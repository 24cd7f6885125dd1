package milena.node.importing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import milena.broker.raft.FoundingLog;
import milena.broker.raft.ImportedLog;
import milena.broker.raft.RaftSettings;
import milena.log.disk.DurableFiles;
import org.apache.kafka.common.utils.Utils;

/**
 * Converts a Kafka node's directories for Milena. Partitions stay unchanged, except for a marker
 * file in tiered partitions. A controller gets a metadata log with itself as the only voter.
 * Several controllers choose one of these logs when they start ({@link ImportedLog}), and join the
 * quorum like added controllers.
 */
public final class Takeover {
  private static final String SET_ASIDE = ".kafka";
  private static final String UNFINISHED = "__metadata.new";

  private Takeover() {}

  /** Takes the node over. */
  public static void run(KafkaNode node) throws IOException {
    Path directory = node.config().directories().metadata();
    Path metadata = directory.resolve(RaftSettings.DIRECTORY);
    Path unfinished = directory.resolve(UNFINISHED);
    if (Files.exists(metadata)) {
      throw new IOException(
          metadata + " is there already: if this command was interrupted, delete it and repeat");
    }
    Utils.delete(unfinished.toFile());
    TieredLogs.takeOver(node);
    if (node.config().isController()) {
      FoundingLog.write(
          new RaftSettings(node.config().nodeId(), List.of(node.config().nodeId()), unfinished),
          node.events());
      if (node.config().quorum().voters().size() > 1) {
        ImportedLog.mark(unfinished, node.cluster().end());
      }
      Files.move(
          unfinished.resolve(RaftSettings.DIRECTORY), metadata, StandardCopyOption.ATOMIC_MOVE);
      Utils.delete(unfinished.toFile());
    }
    DurableFiles.forceDirectory(directory);
    Path old = node.metadataLog();
    Files.move(
        old, old.resolveSibling(old.getFileName() + SET_ASIDE), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceDirectory(directory);
  }
}
