package milena.backup.node;

import static milena.backup.restore.BackupDirectory.IMAGE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import milena.backup.restore.BackupDirectory;
import milena.backup.restore.LivenessCheck;
import milena.backup.restore.OwnersObjects;
import milena.backup.restore.Placement;
import milena.backup.restore.Rebuild;
import milena.backup.restore.RestoredBackup;
import milena.backup.restore.RestoredSchemas;
import milena.backup.restore.StoredCluster;
import milena.broker.raft.FoundingLog;
import milena.broker.raft.RaftSettings;
import milena.common.Amounts;
import milena.common.ClientText;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;
import milena.log.disk.LogDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.node.CannotStart;
import milena.node.StartFailures;
import milena.node.logging.LogbackLevels;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.node.storage.Directories;
import milena.node.storage.EncryptedDisks;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.ClusterDirectory;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStores;
import milena.tiering.store.StoreException;
import org.apache.kafka.common.utils.Utils;

/**
 * Creates a cluster from a backup or from remote storage, in the empty log directories of a stopped
 * node. This node gets all logs, and the other brokers replicate them when they start. The metadata
 * log is moved into place last and atomically, so an interrupted restore can be repeated.
 */
public final class Restore {

  /** This directory exists in the metadata directory while a restore is in progress. */
  private static final String UNFINISHED = "restore.unfinished";

  private final Settings settings;
  private final BrokerConfig config;
  private final List<Integer> brokers;
  private final Path unfinished;
  private final Operator operator;

  /**
   * Reads the node's settings. Like the public methods, it throws {@link CannotStart} on failure.
   *
   * @param given the ids of the brokers that get replicas; if there are none, only this node
   */
  public Restore(
      Path configFile, Map<String, String> overrides, List<Integer> given, Operator operator) {
    this.operator = operator;
    LogbackLevels.quietRatis();
    this.settings = StartFailures.around(() -> Settings.read(configFile, overrides));
    this.config = StartFailures.around(() -> settings.parse().config());
    StartFailures.around(() -> EncryptedDisks.check(config, settings.local()));
    this.brokers = given.isEmpty() ? List.of(config.nodeId()) : given.stream().distinct().toList();
    if (!config.isBroker() || !config.isController() || !brokers.contains(config.nodeId())) {
      throw new CannotStart(
          "A cluster is restored on a node that is broker and controller, and among --brokers.");
    }
    this.unfinished = config.directories().metadata().resolve(UNFINISHED);
  }

  /**
   * Holds the operator's choices and output.
   *
   * @param keepsExpired whether topics with records past their retention get unlimited retention
   * @param confirmation gets the description of a harmful step, and throws unless it may proceed
   * @param report gets the lines that say what came back and what is lost
   */
  public record Operator(
      boolean keepsExpired, Consumer<String> confirmation, Consumer<String> report) {}

  /**
   * Restores a cluster from its remote storage, which then belongs to the new cluster, and returns
   * its metadata. The operator must confirm this if the old cluster seems to be running.
   *
   * @param store a directory, or s3://BUCKET/PREFIX. The node's settings must name it, too
   * @param clusterId needed if remote storage has several clusters
   */
  public ClusterImage fromStore(String store, Optional<String> clusterId) {
    return inStore(store, clusterId, this::rebuild);
  }

  /** Gives remote storage back to the cluster that owned it before the last restore. */
  public void undo(String store, Optional<String> clusterId) {
    inStore(store, clusterId, this::giveBack);
  }

  /** Restores a backup and returns its metadata. Without remote storage, no topic stays tiered. */
  public ClusterImage fromBackup(Path path) {
    if (!BackupDirectory.isAt(path)) {
      throw new CannotStart(path + " is not a backup: it has no " + IMAGE + ".");
    }
    try (BackupDirectory backup = BackupDirectory.open(path);
        Directories directories = Directories.of(config)) {
      if (!backup.logs().wasStoppedCleanly()) {
        throw new CannotStart(path + " is not complete: repeat 'milena backup'.");
      }
      requireEmpty(directories);
      RestoredBackup restored =
          RestoredBackup.of(backup, config, operator.keepsExpired(), System.currentTimeMillis());
      restored.exposure().ifPresent(operator.confirmation());
      begin(directories, restored.image());
      write(directories, restored.image(), backup.logs());
      new RestoredSchemas(restored.image(), System.currentTimeMillis())
          .afterBackup(directories.all());
      FoundingLog.moveIntoPlace(unfinished);
      FoundingLog.cleanUp(unfinished);
      restored.report().forEach(operator.report());
      restored.exposure().ifPresent(text -> operator.report().accept("Warning: " + text));
      return restored.image();
    } catch (StartFailure e) {
      throw StartFailures.because(e);
    } catch (LogDirectory.InUseException e) {
      throw new CannotStart("Another command is using " + path + ".", e);
    } catch (IOException e) {
      throw new CannotStart("The backup can't be restored: " + FileErrors.reason(e) + ".", e);
    }
  }

  private interface StoreWork<R> {
    R on(StoredCluster cluster) throws IOException;
  }

  private <R> R inStore(String name, Optional<String> clusterId, StoreWork<R> work) {
    TierStore store = ownStore(name);
    try (ObjectStore objects = ObjectStores.open(store)) {
      return work.on(StoredCluster.find(objects, clusterId, System.currentTimeMillis()));
    } catch (StartFailure e) {
      throw new CannotStart(settings.withoutSecrets(e.getMessage()), e);
    } catch (StoreException e) {
      throw new CannotStart(
          ("Remote storage %s has failed: %s. Fix it, or move a damaged object away, and"
                  + " repeat the command.")
              .formatted(store, ClientText.escaped(e.getMessage())),
          e);
    } catch (IOException e) {
      throw new CannotStart("The cluster can't be restored: " + FileErrors.reason(e) + ".", e);
    }
  }

  private ClusterImage rebuild(StoredCluster found) throws IOException {
    try (Directories directories = Directories.of(config)) {
      List<ScramKeysSet> users = NodeConfig.of(config, settings).initialUsers();
      requireEmpty(directories);
      confirmIfAlive(found);
      // A running cluster may have replaced its metadata copy while the operator decided.
      long nowMs = System.currentTimeMillis();
      StoredCluster cluster =
          StoredCluster.find(found.directory().objects(), found.image().clusterId(), nowMs);
      begin(directories, cluster.image());
      Rebuild.Result rebuilt;
      try (LogDirectory logs = LogDirectory.open(unfinished.resolve("logs"))) {
        rebuilt = new Rebuild(cluster, logs, nowMs).run(config, operator.keepsExpired());
        write(directories, rebuilt.image().applyAll(users), logs);
      }
      rebuilt.takeover().run(() -> FoundingLog.moveIntoPlace(unfinished));
      FoundingLog.cleanUp(unfinished);
      rebuilt.report().forEach(operator.report());
      return rebuilt.image();
    }
  }

  private void confirmIfAlive(StoredCluster cluster) throws IOException {
    LivenessCheck.find(cluster, config)
        .map(
            sign ->
                ("The cluster %s seems to be alive: %s. A restore takes its remote storage %s over,"
                        + " and that cluster then can't upload or serve tiered records. Stop it"
                        + " first, or restore a copy of the storage.")
                    .formatted(
                        cluster.directory().clusterId(), sign, cluster.directory().objects()))
        .ifPresent(operator.confirmation());
  }

  private Void giveBack(StoredCluster cluster) throws IOException {
    ClusterDirectory directory = cluster.directory();
    StorageOwner owner = cluster.owner();
    if (owner.number() == 0) {
      throw new CannotStart(
          "No restore has taken over " + directory.objects() + ": nothing to undo.");
    }
    OwnersObjects added = OwnersObjects.find(directory, owner, StoredCluster.partitions(directory));
    operator
        .confirmation()
        .accept(
            ("This deletes from %s what the cluster that was restored at %s has uploaded: %s of"
                    + " records, its metadata and its committed offsets. That cluster must be"
                    + " stopped, and can never use the storage again.")
                .formatted(
                    directory.objects(),
                    Instant.ofEpochSecond(owner.sinceMs() / 1000),
                    Amounts.bytes(added.recordBytes())));
    added.delete();
    operator.report().accept(directory.objects() + " belongs to its previous cluster again.");
    return null;
  }

  /** The records stay in remote storage, so it must be the new cluster's. */
  private TierStore ownStore(String name) {
    TierStore own = config.tier().store().orElse(null);
    if (own instanceof TierStore.Plugins) {
      throw new CannotStart(
          "That is not a backup, which has a file "
              + IMAGE
              + ". A cluster can't be restored from the remote storage of Kafka's plugins: it has"
              + " only segments.");
    }
    boolean isSame =
        own instanceof TierStore.Directory directory
            ? directory.path().equals(Path.of(name).toAbsolutePath().normalize())
            : own instanceof TierStore.Bucket && name.replaceFirst("/$", "").equals(own.toString());
    if (!isSame) {
      throw new CannotStart(
          ("That is neither a backup, which has a file %s, nor the remote storage of"
                  + " this node: %s is %s.")
              .formatted(IMAGE, TierConfig.STORE, own == null ? "not set" : own));
    }
    return own;
  }

  /** The leftovers of an interrupted restore count as empty. */
  private void requireEmpty(Directories directories) throws IOException {
    if (Files.exists(unfinished.resolveSibling(RaftSettings.DIRECTORY))
        || directories.holdPartitions() && Files.notExists(unfinished)) {
      throw new CannotStart("The log directories of this node are not empty: name new ones.");
    }
  }

  private void begin(Directories directories, ClusterImage image) throws IOException {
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
  private void write(Directories directories, ClusterImage image, LogDirectory logs)
      throws IOException {
    List<MetadataEvent> events =
        new Placement(config.nodeId(), brokers, directories.all(), directories.ids())
            .place(image, logs);
    FoundingLog.write(
        new RaftSettings(config.nodeId(), List.of(config.nodeId()), unfinished), events);
  }
}
