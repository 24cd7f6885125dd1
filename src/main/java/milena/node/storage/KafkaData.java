package milena.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.common.StartFailure;
import milena.log.disk.LogFiles;
import org.apache.kafka.common.internals.Topic;

/** Recognises log directories that Apache Kafka has used, not only formatted. */
public final class KafkaData {
  /** The directory of Kafka's metadata log. */
  public static final String METADATA_LOG = Topic.CLUSTER_METADATA_TOPIC_NAME + "-0";

  private static final String ZOOKEEPER_VERSION = "version=0";

  private KafkaData() {}

  /**
   * @throws StartFailure when the directory holds Apache Kafka's data
   */
  static void reject(Path directory) throws IOException {
    if (holdsMetadata(directory) || hasZooKeeperFormat(directory)) {
      throw new StartFailure(
          "The log directory "
              + directory
              + " holds data of Apache Kafka. 'milena import --config FILE --check' says"
              + " whether Milena can take it over (see docs/moving-in.md); or give log.dirs a"
              + " new directory.");
    }
  }

  /** Whether Kafka has written a metadata log in this log directory. */
  public static boolean holdsMetadata(Path directory) throws IOException {
    Path log = directory.resolve(METADATA_LOG);
    return Files.isDirectory(log)
        && LogFiles.namesIn(log).stream().anyMatch(name -> name.endsWith(LogFiles.LOG));
  }

  private static boolean hasZooKeeperFormat(Path directory) throws IOException {
    Path properties = directory.resolve("meta.properties");
    return Files.exists(properties)
        && Files.readAllLines(properties).stream().anyMatch(ZOOKEEPER_VERSION::equals);
  }
}
