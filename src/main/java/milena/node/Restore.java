package milena.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.raft.FoundingLog;
import milena.broker.raft.RaftSettings;
import milena.broker.tier.upkeep.StoredImage;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.format.ImageCodec;
import milena.node.logging.LogbackLevels;
import milena.node.settings.Settings;
import milena.node.storage.Directories;
import milena.node.storage.EncryptedDisks;
import milena.tier.upkeep.Owner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Founds a cluster from a backup, in the empty log directories of a node that is not running. The
 * node gets all records; the other brokers copy theirs from it when they start.
 */
public final class Restore {
  /** The file with the metadata in a backup, whose partitions are those of a log directory. */
  public static final String IMAGE = "cluster.image";

  private final LogDirectory backup;
  private final List<Integer> brokers;
  private final BrokerConfig config;
  private final Directories directories;
  private final List<Map<TopicPartition, Long>> starts = new ArrayList<>();
  private int placed;

  private Restore(
      LogDirectory backup, List<Integer> brokers, BrokerConfig config, Directories directories) {
    this.backup = backup;
    this.brokers = brokers;
    this.config = config;
    this.directories = directories;
  }

  /**
   * Restores a backup.
   *
   * @param brokers the ids of the brokers that get replicas; if there are none, only this node
   * @return the cluster's metadata
   * @throws CannotStart when that is impossible
   */
  public static ClusterImage run(
      Path backup, Path configFile, Map<String, String> overrides, List<Integer> brokers) {
    LogbackLevels.quietRatis();
    Settings settings = CannotStart.around(() -> Settings.read(configFile, overrides));
    BrokerConfig config = CannotStart.around(() -> settings.parse().config());
    CannotStart.around(() -> EncryptedDisks.check(config, settings.config()));
    List<Integer> all =
        brokers.isEmpty() ? List.of(config.nodeId()) : brokers.stream().distinct().toList();
    if (!config.isBroker() || !config.isController() || !all.contains(config.nodeId())) {
      throw new CannotStart(
          "A backup is restored on a node that is broker and controller, and among --brokers.");
    }
    if (Files.notExists(backup.resolve(IMAGE))) {
      throw new CannotStart(backup + " is no backup: it has no " + IMAGE + ".");
    }
    try (LogDirectory source = LogDirectory.open(backup);
        Directories directories = Directories.of(config)) {
      return new Restore(source, all, config, directories).run();
    } catch (StartFailure e) {
      throw CannotStart.because(e);
    } catch (LogDirectory.InUseException e) {
      throw new CannotStart("Another command is using " + backup + ".", e);
    } catch (IOException e) {
      throw new CannotStart("The backup can't be restored: " + FileErrors.reason(e) + ".", e);
    }
  }

  private ClusterImage run() throws IOException {
    if (!backup.wasStoppedCleanly()) {
      throw new CannotStart(backup.path() + " is not complete: repeat 'milena backup'.");
    }
    Path metadata = config.directories().metadata();
    if (directories.holdPartitions() || Files.exists(metadata.resolve(RaftSettings.DIRECTORY))) {
      throw new CannotStart("The log directories of this node are not empty: name new ones.");
    }
    ClusterImage image = image(backup.path());
    directories.join(image.clusterId().orElseThrow());
    directories.all().forEach(each -> starts.add(new HashMap<>()));
    Map<TopicPartition, Long> allStarts = backup.readCheckpoint(Checkpoint.LOG_START);
    List<MetadataEvent> events = new ArrayList<>();
    for (MetadataEvent event : ImageCodec.events(image)) {
      events.add(event instanceof TopicCreated topic ? restored(topic, allStarts) : event);
    }
    // The old cluster's tiered store has other records than the backup, and stays the old one's.
    events.add(StoredImage.ownedBy(new Owner(0, System.currentTimeMillis())));
    for (int i = 0; i < starts.size(); i++) {
      LogDirectory directory = directories.all().get(i);
      directory.writeCheckpoint(Checkpoint.LOG_START, starts.get(i));
      directory.markCleanShutdown(-1);
    }
    FoundingLog.write(
        new RaftSettings(config.nodeId(), List.of(config.nodeId()), metadata), events);
    return image;
  }

  /**
   * The metadata of a backup.
   *
   * @throws IOException when they can't be read
   */
  public static ClusterImage image(Path backup) throws IOException {
    try {
      return ImageCodec.decode(Files.readAllBytes(backup.resolve(IMAGE)));
    } catch (IllegalArgumentException e) {
      throw new IOException(backup.resolve(IMAGE) + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Copies a topic's partitions, each to the next directory. */
  private TopicCreated restored(TopicCreated topic, Map<TopicPartition, Long> allStarts)
      throws IOException {
    List<PartitionImage> partitions = new ArrayList<>();
    for (PartitionImage partition : topic.partitions()) {
      TopicPartition name = new TopicPartition(topic.name(), partitions.size());
      int place = placed++ % directories.all().size();
      copy(backup.partitionPath(name), directories.all().get(place).partitionPath(name));
      if (allStarts.containsKey(name)) {
        starts.get(place).put(name, allStarts.get(name));
      }
      partitions.add(restored(partition, name.partition(), directories.ids().get(place)));
    }
    return new TopicCreated(topic.topicId(), topic.name(), partitions);
  }

  /** As many replicas as before, if there are as many brokers; only this node's is in sync. */
  private PartitionImage restored(PartitionImage partition, int index, Uuid directory) {
    int own = config.nodeId();
    List<Integer> replicas = new ArrayList<>(brokers);
    Collections.rotate(replicas, -index);
    int count = Math.min(partition.replicas().size(), replicas.size());
    while (replicas.size() > count) {
      replicas.remove(replicas.get(count) == own ? count - 1 : count);
    }
    return new PartitionImage(
        replicas,
        replicas.stream().map(broker -> broker == own ? directory : Uuid.ZERO_UUID).toList(),
        List.of(own),
        List.of(),
        PartitionImage.NO_LEADER,
        partition.leaderEpoch(),
        0);
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectory(to);
      for (String name : LogFiles.namesIn(from)) {
        DurableFiles.forceFile(Files.copy(from.resolve(name), to.resolve(name)));
      }
      DurableFiles.forceDirectory(to);
    }
  }
}
