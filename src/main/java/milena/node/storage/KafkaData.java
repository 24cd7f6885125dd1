package milena.node.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.common.StartFailure;
import org.apache.kafka.common.internals.Topic;

/** Recognises log directories that Apache Kafka has used, not only formatted. */
final class KafkaData {
  private static final String METADATA_LOG = Topic.CLUSTER_METADATA_TOPIC_NAME + "-0";
  private static final String ZOOKEEPER_VERSION = "version=0";

  private KafkaData() {}

  /**
   * @throws StartFailure when the directory holds Apache Kafka's data
   */
  static void refuse(Path directory) throws IOException {
    if (holdsMetadata(directory.resolve(METADATA_LOG)) || hasZooKeeperFormat(directory)) {
      throw new StartFailure(
          "The log directory "
              + directory
              + " holds data of Apache Kafka. 'milena import --config FILE --check' says whether"
              + " Milena can take it over (see docs/moving-in.md); or give log.dirs a new folder.");
    }
  }

  private static boolean holdsMetadata(Path log) throws IOException {
    if (!Files.isDirectory(log)) {
      return false;
    }
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(log, "*.log")) {
      return segments.iterator().hasNext();
    }
  }

  private static boolean hasZooKeeperFormat(Path directory) throws IOException {
    Path properties = directory.resolve("meta.properties");
    return Files.exists(properties)
        && Files.readAllLines(properties).stream().anyMatch(ZOOKEEPER_VERSION::equals);
  }
}
