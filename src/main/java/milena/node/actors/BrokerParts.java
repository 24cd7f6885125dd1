package milena.node.actors;

import akka.actor.typed.ActorRef;
import java.util.List;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.controller.RegistrationState;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.reconciler.ReplicaReconciler;
import milena.broker.throttle.ReplicationThrottle;
import milena.node.keys.NodeKeys;

/**
 * The parts of a running broker.
 *
 * @param throttle limits what followers fetch from this broker
 */
public record BrokerParts(
    NodeCore core,
    PartitionRegistry registry,
    ReplicationThrottle throttle,
    CoordinatorActors coordinators,
    List<ReplicaDirectory> directories,
    NodeKeys keys,
    RegistrationState registration,
    ActorRef<BrokerLifecycle.Command> lifecycle,
    ActorRef<ReplicaReconciler.Command> reconciler) {}
