package milena.node.actors;

import akka.actor.typed.ActorRef;
import java.util.List;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.controller.RegistrationState;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.reconciler.ReplicaReconciler;
import milena.broker.throttle.ReplicationThrottle;

/**
 * Holds the components of a running broker.
 *
 * @param throttle limits what followers fetch from this broker
 */
public record BrokerParts(
    NodeCore core,
    PartitionRegistry registry,
    ReplicationThrottle throttle,
    CoordinatorActors coordinators,
    List<ReplicaDirectory> directories,
    List<NodeFeature> features,
    RegistrationState registration,
    ActorRef<BrokerLifecycle.Command> lifecycle,
    ActorRef<ReplicaReconciler.Command> reconciler) {

  /** Returns the instance of a feature that this broker has. */
  public <F extends NodeFeature> F feature(Class<F> type) {
    return features.stream().filter(type::isInstance).map(type::cast).findAny().orElseThrow();
  }
}
