package milena.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.metadata.ClusterImage;
import milena.node.importing.ImportCheck;
import milena.node.importing.KafkaNode;
import milena.node.importing.Takeover;
import milena.node.logging.LogbackLevels;
import milena.node.settings.Settings;
import org.apache.kafka.common.utils.Utils;

/**
 * Imports the log directories of a stopped Apache Kafka node in place. The directories are locked
 * until {@link #close}.
 */
public final class KafkaImport implements AutoCloseable {
  private final KafkaNode node;
  private final List<String> obstacles;
  private final List<String> losses;

  private KafkaImport(KafkaNode node, List<String> obstacles, List<String> losses) {
    this.node = node;
    this.obstacles = List.copyOf(obstacles);
    this.losses = losses;
  }

  /**
   * Reads the directories, and changes nothing.
   *
   * @param configFile the node's {@code server.properties}
   * @param overrides settings that override the file's
   * @throws CannotStart when they hold no data that Milena could read
   */
  public static KafkaImport open(Path configFile, Map<String, String> overrides) {
    LogbackLevels.quietRatis();
    KafkaNode node = null;
    try {
      Settings settings = Settings.read(configFile, overrides);
      node = KafkaNode.open(settings.parse().config());
      ImportCheck review = ImportCheck.of(node);
      List<String> obstacles = new ArrayList<>(SettingsCheck.of(settings).problems());
      obstacles.addAll(review.obstacles());
      return new KafkaImport(node, obstacles, review.losses());
    } catch (StartFailure e) {
      throw StartFailures.because(e);
    } catch (IOException e) {
      Utils.closeQuietly(node, "log directories");
      throw new CannotStart(FileErrors.reason(e) + ".", e);
    }
  }

  /** Summarizes the cluster in one line. */
  public String contents() {
    ClusterImage image = node.image();
    return "Cluster %s has %d topics, %d partitions, %d ACLs, %d users and %d quotas."
        .formatted(
            image.clusterId().orElseThrow(),
            image.topics().size(),
            image.topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum(),
            image.security().acls().size(),
            image.security().scramUsers().size(),
            image.security().quotas().size());
  }

  /** Lists the errors that prevent the import. */
  public List<String> obstacles() {
    return obstacles;
  }

  /** Lists the state that the import loses or changes. */
  public List<String> losses() {
    return losses;
  }

  /**
   * Takes the directories over. Kafka can't open them when Milena has run on them.
   *
   * @throws CannotStart when that is impossible; nothing has changed then
   */
  public void run() {
    if (!obstacles.isEmpty()) {
      throw new CannotStart(String.join(" ", obstacles));
    }
    try {
      Takeover.run(node);
    } catch (IOException e) {
      throw new CannotStart(FileErrors.reason(e) + ".", e);
    }
  }

  @Override
  public void close() {
    Utils.closeQuietly(node, "log directories");
  }
}
