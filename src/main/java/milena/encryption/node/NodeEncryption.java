package milena.encryption.node;

import akka.actor.typed.Behavior;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.encryption.runtime.KeyScan;
import milena.encryption.runtime.KeySettings;
import milena.encryption.runtime.KeyWatch;
import milena.encryption.runtime.NodeKeys;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import milena.record.KeySource;
import milena.tiering.store.SegmentStore;

/**
 * Provides a broker's logs with keys. It also runs on a broker without a key file, which must
 * report the keys that it lacks when other brokers encrypt.
 */
public final class NodeEncryption implements NodeFeature {
  private final KeySettings settings;
  private final Optional<SegmentStore> remoteStorage;
  private final NodeKeys keys = new NodeKeys();

  /**
   * @param remoteStorage empty without tiered storage
   */
  public NodeEncryption(KeySettings settings, Optional<SegmentStore> remoteStorage) {
    this.settings = settings;
    this.remoteStorage = remoteStorage;
  }

  public KeySource keys() {
    return keys;
  }

  @Override
  public void prepare(
      NodeCore core,
      Optional<PartitionRegistry> replicas,
      List<ReplicaDirectory> directories,
      BiConsumer<Behavior<?>, String> spawn) {
    KeyWatch.Setup setup =
        new KeyWatch.Setup(
            settings,
            core.images(),
            core.settings(),
            core.controllerClient(),
            core.blocking(),
            core.metrics(),
            core.problems());
    spawn.accept(keys.watch(setup), "keys");
  }

  /** Waits briefly until the controller knows the broker's keys, and starts to scan for key ids. */
  @Override
  public void beforeClients(BrokerParts broker) {
    keys.awaitAnnouncement();
    List<ReplicaDirectory> directories = broker.directories();
    keys.scanWith(
        new KeyScan(
            broker.core().config().nodeId(),
            broker.registry(),
            remoteStorage,
            broker.core().settings(),
            directories.stream()
                .filter(ReplicaDirectory::isOnline)
                .findFirst()
                .orElse(directories.get(0))
                .path()));
  }

  @Override
  public Optional<String> obstacle() {
    return keys.obstacle();
  }
}
