package milena.node.actors;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.controller.RegistrationState;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.reconciler.ReplicaReconciler;
import milena.broker.throttle.ReplicationThrottle;
import milena.encryption.runtime.KeyScan;
import milena.encryption.runtime.NodeKeys;
import milena.schemas.runtime.SchemaRegistry;
import milena.tiering.store.SegmentStore;

/**
 * Holds the components of a running broker.
 *
 * @param throttle limits what followers fetch from this broker
 * @param schemas starts the schema registry on its first call
 */
public record BrokerParts(
    NodeCore core,
    PartitionRegistry registry,
    ReplicationThrottle throttle,
    CoordinatorActors coordinators,
    List<ReplicaDirectory> directories,
    NodeKeys keys,
    Supplier<SchemaRegistry> schemas,
    RegistrationState registration,
    ActorRef<BrokerLifecycle.Command> lifecycle,
    ActorRef<ReplicaReconciler.Command> reconciler) {

  /** Waits briefly until the controller knows the broker's keys, and starts to scan for key ids. */
  public void startKeys(Optional<SegmentStore> remoteStorage) {
    keys.awaitAnnouncement();
    keys.scanWith(
        new KeyScan(
            core.config().nodeId(),
            registry,
            remoteStorage,
            core.settings(),
            directories.stream()
                .filter(ReplicaDirectory::isOnline)
                .findFirst()
                .orElse(directories.get(0))
                .path()));
  }
}
