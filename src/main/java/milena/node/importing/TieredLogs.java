package milena.node.importing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import milena.common.config.BrokerConfig;
import milena.common.config.TierConfig;
import milena.log.TierMark;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;
import milena.metadata.TieredTopics;
import milena.metadata.TopicImage;
import org.apache.kafka.common.utils.Utils;

/**
 * Imports Kafka's tiered topics. Their remote segments stay where they are, and only Kafka's
 * plugins can read them.
 */
final class TieredLogs {
  /** Kafka's copies of the indexes in remote storage. */
  private static final String INDEX_CACHE = "remote-log-index-cache";

  private TieredLogs() {}

  /** Why the node's settings wouldn't reach those segments. */
  static Optional<String> obstacle(KafkaNode node) {
    BrokerConfig config = node.config();
    boolean hasPlugins = !config.tier().hasOwnStore() && config.layers().flag(TierConfig.ENABLE);
    return TieredTopics.first(node.image())
        .filter(topic -> !hasPlugins)
        .map(
            topic ->
                ("%s has segments in tiered storage, which only Kafka's plugins can read. Keep"
                        + " %s=true and the settings of the plugins as Kafka had them, and don't set"
                        + " %s.")
                    .formatted(topic, TierConfig.ENABLE, TierConfig.STORE));
  }

  /**
   * Marks the logs that begin in remote storage. Kafka can still open the directories afterwards.
   */
  static void takeOver(KafkaNode node) throws IOException {
    Map<Path, Long> logStarts = new HashMap<>();
    for (LogDirectory directory : node.logs()) {
      directory
          .readCheckpoint(Checkpoint.LOG_START)
          .forEach((name, offset) -> logStarts.put(directory.partitionPath(name), offset));
      Utils.delete(directory.path().resolve(INDEX_CACHE).toFile());
    }
    for (TopicImage topic : node.image().topics().values()) {
      if (TieredTopics.isTiered(node.image(), topic.name())) {
        for (Path log : node.replicas(topic)) {
          // A start that is too low deletes nothing, and the leader raises it to the oldest
          // segment.
          mark(log, logStarts.getOrDefault(log, 0L));
        }
      }
    }
  }

  private static void mark(Path log, long logStart) throws IOException {
    List<Path> segments = SegmentFiles.list(log, LogFiles.LOG);
    if (!segments.isEmpty()
        && logStart < LogFiles.offsetOf(segments.get(0).getFileName().toString(), LogFiles.LOG)) {
      LeaderEpochs epochs = LeaderEpochs.read(log.resolve(LogFiles.LEADER_EPOCHS));
      TierMark.write(log, logStart, Objects.requireNonNullElse(epochs, LeaderEpochs.EMPTY));
    }
  }
}
