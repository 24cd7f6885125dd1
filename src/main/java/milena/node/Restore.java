package milena.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import milena.broker.raft.FoundingLog;
import milena.broker.raft.RaftSettings;
import milena.broker.tier.store.ObjectStore;
import milena.broker.tier.store.StoreException;
import milena.broker.tier.upkeep.StoredImage;
import milena.common.ClientText;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.TieredTopics;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.format.ImageCodec;
import milena.node.logging.LogbackLevels;
import milena.node.restore.Placement;
import milena.node.restore.Rebuild;
import milena.node.restore.StoredCluster;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.node.storage.Directories;
import milena.node.storage.EncryptedDisks;
import milena.node.tier.NodeStore;
import milena.tier.upkeep.Owner;
import org.apache.kafka.common.utils.Utils;

/**
 * Founds a cluster from a backup or a tiered store, in the empty log directories of a node that is
 * not running. The node gets all logs; the other brokers copy theirs from it when they start. The
 * metadata log appears last and at once, so a restore that was cut off can be repeated.
 */
public final class Restore {
  /** The file with the metadata in a backup, whose partitions are those of a log directory. */
  public static final String IMAGE = "cluster.image";

  /** A folder in the metadata directory, for as long as a restore has begun and not ended. */
  private static final String UNFINISHED = "restore.unfinished";

  private final Settings settings;
  private final BrokerConfig config;
  private final List<Integer> brokers;
  private final Path unfinished;

  private Restore(Path configFile, Map<String, String> overrides, List<Integer> given) {
    LogbackLevels.quietRatis();
    this.settings = CannotStart.around(() -> Settings.read(configFile, overrides));
    this.config = CannotStart.around(() -> settings.parse().config());
    CannotStart.around(() -> EncryptedDisks.check(config, settings.config()));
    this.brokers = given.isEmpty() ? List.of(config.nodeId()) : given.stream().distinct().toList();
    if (!config.isBroker() || !config.isController() || !brokers.contains(config.nodeId())) {
      throw new CannotStart(
          "A cluster is restored on a node that is broker and controller, and among --brokers.");
    }
    this.unfinished = config.directories().metadata().resolve(UNFINISHED);
  }

  /**
   * Restores a backup. If the node has no store, no topic is tiered any more.
   *
   * @param brokers the ids of the brokers that get replicas; if there are none, only this node
   * @return the cluster's metadata
   * @throws CannotStart when that is impossible
   */
  public static ClusterImage run(
      Path backup, Path configFile, Map<String, String> overrides, List<Integer> brokers) {
    return new Restore(configFile, overrides, brokers).fromBackup(backup);
  }

  /**
   * Restores a cluster from its tiered store, which belongs to the new cluster from then on. The
   * other arguments and the result are those of {@link #run}.
   *
   * @param store a folder, or s3://BUCKET/PREFIX. The node's settings must name it, too
   * @param clusterId needed if the store has several clusters
   * @param report gets the lines that say what came back and what is lost
   */
  public static ClusterImage fromStore(
      String store,
      Optional<String> clusterId,
      Path configFile,
      Map<String, String> overrides,
      List<Integer> brokers,
      Consumer<String> report) {
    return new Restore(configFile, overrides, brokers).fromStore(store, clusterId, report);
  }

  private ClusterImage fromBackup(Path backup) {
    if (Files.notExists(backup.resolve(IMAGE))) {
      throw new CannotStart(backup + " is no backup: it has no " + IMAGE + ".");
    }
    try (LogDirectory source = LogDirectory.open(backup);
        Directories directories = Directories.of(config)) {
      if (!source.wasStoppedCleanly()) {
        throw new CannotStart(source.path() + " is not complete: repeat 'milena backup'.");
      }
      // The old cluster's tiered store has other records than the backup, and stays the old one's.
      ClusterImage image =
          image(backup).apply(StoredImage.ownedBy(new Owner(0, System.currentTimeMillis())));
      if (!config.tier().isEnabled()) {
        image = TieredTopics.switchedOff(image); // else the node would not start
      }
      begin(directories, image);
      found(directories, image, source);
      return image;
    } catch (StartFailure e) {
      throw CannotStart.because(e);
    } catch (LogDirectory.InUseException e) {
      throw new CannotStart("Another command is using " + backup + ".", e);
    } catch (IOException e) {
      throw new CannotStart("The backup can't be restored: " + FileErrors.reason(e) + ".", e);
    }
  }

  private ClusterImage fromStore(String name, Optional<String> clusterId, Consumer<String> report) {
    TierStore store = ownStore(name);
    long nowMs = System.currentTimeMillis();
    try (ObjectStore objects = NodeStore.objectsOf(store);
        Directories directories = Directories.of(config)) {
      List<ScramKeysSet> users = NodeConfig.of(config, settings.config()).initialUsers();
      StoredCluster cluster = StoredCluster.find(objects, clusterId, nowMs);
      begin(directories, cluster.image());
      try (LogDirectory logs = LogDirectory.open(unfinished.resolve("logs"))) {
        Rebuild.Result rebuilt = new Rebuild(cluster, logs, nowMs).run(config.groups().offsets());
        found(directories, rebuilt.image().applyAll(users), logs);
        rebuilt.report().forEach(report);
        return rebuilt.image();
      }
    } catch (StartFailure e) {
      throw new CannotStart(settings.withoutSecrets(e.getMessage()), e);
    } catch (StoreException e) {
      throw new CannotStart(
          "The store %s has failed: %s. Mend it, or move a damaged object away, and repeat the command."
              .formatted(store, ClientText.escaped(e.getMessage())),
          e);
    } catch (IOException e) {
      throw new CannotStart("The cluster can't be restored: " + FileErrors.reason(e) + ".", e);
    }
  }

  /** The records stay in the store, so it must be the new cluster's. */
  private TierStore ownStore(String name) {
    TierStore own = config.tier().store().orElse(null);
    if (own instanceof TierStore.Plugins) {
      throw new CannotStart(
          "That is no backup, which has a file %s. A cluster can't be restored from the store of"
                  .formatted(IMAGE)
              + " Kafka's plug-ins: it has only segments.");
    }
    boolean isSame =
        own instanceof TierStore.Folder folder
            ? folder.path().equals(Path.of(name).toAbsolutePath().normalize())
            : own instanceof TierStore.Bucket && name.replaceFirst("/$", "").equals(own.toString());
    if (!isSame) {
      throw new CannotStart(
          "That is neither a backup, which has a file %s, nor the store of this node: %s is %s."
              .formatted(IMAGE, TierConfig.STORE, own == null ? "not set" : own));
    }
    return own;
  }

  /** Requires empty directories, or empties those of a restore that was cut off. */
  private void begin(Directories directories, ClusterImage image) throws IOException {
    if (Files.exists(unfinished.resolveSibling(RaftSettings.DIRECTORY))
        || directories.holdPartitions() && Files.notExists(unfinished)) {
      throw new CannotStart("The log directories of this node are not empty: name new ones.");
    }
    directories.join(image.clusterId().orElseThrow());
    for (LogDirectory directory : directories.all()) {
      for (LogDirectory.PartitionDirectory left : directory.partitions()) {
        directory.erase(left.path());
      }
    }
    Utils.delete(unfinished.toFile());
    Files.createDirectory(unfinished);
  }

  /** Copies the logs, and writes the metadata log. */
  private void found(Directories directories, ClusterImage image, LogDirectory logs)
      throws IOException {
    Placement placement = new Placement(config.nodeId(), brokers, directories, logs);
    List<MetadataEvent> events = new ArrayList<>();
    for (MetadataEvent event : ImageCodec.events(image)) {
      events.add(event instanceof TopicCreated topic ? placement.place(topic) : event);
    }
    placement.finish();
    FoundingLog.write(
        new RaftSettings(config.nodeId(), List.of(config.nodeId()), unfinished), events);
    Files.move(
        unfinished.resolve(RaftSettings.DIRECTORY),
        unfinished.resolveSibling(RaftSettings.DIRECTORY),
        StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceDirectory(unfinished.getParent());
    Utils.delete(unfinished.toFile());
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
}
