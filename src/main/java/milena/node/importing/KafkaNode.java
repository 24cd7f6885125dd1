package milena.node.importing;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.OffsetAndEpoch;
import milena.common.config.BrokerConfig;
import milena.log.disk.LogDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.TopicImage;
import milena.metadata.kafka.KafkaCluster;
import milena.node.storage.KafkaData;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the log directories of a stopped Apache Kafka node, and locks them until {@link #close}.
 * Only {@link Takeover} changes them.
 */
public final class KafkaNode implements Closeable {
  private static final Pattern SNAPSHOT = Pattern.compile("(\\d{20})-(\\d{10})\\.checkpoint");

  private final BrokerConfig config;
  private final List<LogDirectory> directories = new ArrayList<>();
  private final KafkaCluster cluster = new KafkaCluster();
  private String clusterId;

  private List<MetadataEvent> events;
  private ClusterImage image = ClusterImage.EMPTY;

  private KafkaNode(BrokerConfig config) {
    this.config = config;
  }

  /**
   * Locks and reads the directories that these settings name.
   *
   * @throws IOException when they can't be read, or hold no data of this node
   */
  public static KafkaNode open(BrokerConfig config) throws IOException {
    KafkaNode node = new KafkaNode(config);
    try {
      node.lock();
      node.readMetadata();
      return node;
    } catch (IOException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  private void lock() throws IOException {
    Set<Path> paths =
        new LinkedHashSet<>(config.isBroker() ? config.directories().logs() : List.of());
    paths.add(config.directories().metadata());
    for (Path path : paths) {
      if (Files.notExists(path.resolve("meta.properties"))) {
        throw new IOException(path + " holds no data of Apache Kafka: it has no meta.properties");
      }
      LogDirectory directory = lock(path);
      directories.add(directory);
      LogDirectory.Identity owner = directory.identity();
      if (owner.nodeId() != config.nodeId()) {
        throw new IOException(
            path + " belongs to node " + owner.nodeId() + ", and node.id is " + config.nodeId());
      }
      if (owner.clusterId() == null || clusterId != null && !clusterId.equals(owner.clusterId())) {
        throw new IOException(path + " belongs to another cluster: " + owner.clusterId());
      }
      clusterId = owner.clusterId();
    }
  }

  private static LogDirectory lock(Path path) throws IOException {
    try {
      return LogDirectory.open(path);
    } catch (LogDirectory.InUseException e) {
      throw new IOException(path + " is in use: stop the node first", e);
    }
  }

  private void readMetadata() throws IOException {
    if (!KafkaData.holdsMetadata(config.directories().metadata())) {
      throw new IOException("There is no metadata log of Apache Kafka in " + metadataLog());
    }
    Path reading = metadataLog();
    try {
      List<Path> snapshots = SegmentFiles.list(metadataLog(), ".checkpoint");
      if (!snapshots.isEmpty()) {
        reading = snapshots.get(snapshots.size() - 1);
        cluster.readSnapshot(SegmentFiles.map(reading), endOf(reading));
      }
      for (Path segment : SegmentFiles.list(metadataLog(), ".log")) {
        reading = segment;
        cluster.readLog(SegmentFiles.map(segment));
      }

      events = cluster.founding(clusterId);
      image = image.applyAll(events);
    } catch (RuntimeException e) {
      throw new IOException(reading + " can't be taken over: " + e.getMessage(), e);
    }
  }

  /** A snapshot's name says what it contains. */
  private static OffsetAndEpoch endOf(Path snapshot) throws IOException {
    Matcher name = SNAPSHOT.matcher(snapshot.getFileName().toString());
    if (!name.matches()) {
      throw new IOException(
          snapshot + " is not a snapshot: its name is not an offset and an epoch");
    }
    return new OffsetAndEpoch(Long.parseLong(name.group(1)), Integer.parseInt(name.group(2)));
  }

  Path metadataLog() {
    return config.directories().metadata().resolve(KafkaData.METADATA_LOG);
  }

  BrokerConfig config() {
    return config;
  }

  /** The directories with partitions. */
  List<LogDirectory> logs() {
    return config.isBroker()
        ? directories.stream()
            .filter(each -> config.directories().logs().contains(each.path()))
            .toList()
        : List.of();
  }

  /** The directories of this node's replicas of a topic. */
  List<Path> replicas(TopicImage topic) {
    List<Path> directories = new ArrayList<>();
    for (int index = 0; index < topic.partitions().size(); index++) {
      if (topic.partition(index).replicas().contains(config.nodeId())) {
        TopicPartition name = new TopicPartition(topic.name(), index);
        logs().forEach(directory -> directories.add(directory.partitionPath(name)));
      }
    }
    return directories.stream().filter(Files::isDirectory).toList();
  }

  /** Returns the contents of this node's KRaft metadata log. */
  KafkaCluster cluster() {
    return cluster;
  }

  /** The cluster's metadata according to this node's log. */
  public ClusterImage image() {
    return image;
  }

  /** The events that found the same cluster in Milena. */
  List<MetadataEvent> events() {
    return events;
  }

  /** Releases the locks. */
  @Override
  public void close() throws IOException {
    for (LogDirectory directory : directories) {
      directory.close();
    }
  }
}
