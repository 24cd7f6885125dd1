package milena.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.controller.Controller;
import milena.broker.controller.RegistrationState;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.reconciler.ReplicaReconciler;
import milena.broker.throttle.ReplicationThrottle;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metrics.Metrics;

/**
 * The parts of a running broker.
 *
 * @param throttle limits what followers fetch from this broker
 * @param blocking runs the node's own blocking tasks, such as fsync
 * @param refusing the ids of the brokers whose port refuses connections
 * @param metrics where each part adds what it knows
 */
record NodeParts(
    ActorSystem<?> system,
    BrokerConfig config,
    ImageSource images,
    EffectiveSettings settings,
    PartitionRegistry registry,
    ReplicationThrottle throttle,
    CoordinatorActors coordinators,
    List<ReplicaDirectory> directories,
    ActorRef<Controller.Command> controller,
    RegistrationState registration,
    Executor blocking,
    Set<Integer> refusing,
    ActorRef<BrokerLifecycle.Command> lifecycle,
    ActorRef<ReplicaReconciler.Command> reconciler,
    Metrics metrics,
    Problems problems) {

  /** Runs the slow parts of clients' requests. */
  Executor forRequests() {
    return NodeExecutors.forRequests(system);
  }
}
