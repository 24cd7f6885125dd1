package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import java.time.Duration;
import java.util.function.BiConsumer;
import milena.broker.coordinator.CoordinatorHost;
import milena.broker.coordinator.Coordinators;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.broker.group.GroupGauges;
import milena.broker.partition.PartitionRegistry;
import milena.broker.share.state.ShareStateCoordinators;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.config.BrokerConfig;
import org.apache.kafka.common.utils.Time;

/** A broker's coordinators of groups, of transactions and of share groups' states. */
public record CoordinatorActors(
    NodeCore core,
    PartitionRegistry replicas,
    GroupCoordinators groups,
    TransactionCoordinators transactions,
    ShareStateCoordinators shareStates) {
  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.coordinator-dispatcher");

  static CoordinatorActors of(NodeCore core, PartitionRegistry replicas) {
    BrokerConfig config = core.config();

    GroupCounters counters = new GroupCounters();
    GroupCoordinators groups =
        new GroupCoordinators(
            config.groups(),
            new GroupContext(Time.SYSTEM, core.images(), core.settings(), counters));
    core.metrics().add(new GroupGauges(groups));
    core.metrics().add(counters);
    return new CoordinatorActors(
        core,
        replicas,
        groups,
        new TransactionCoordinators(Time.SYSTEM, config.transactions().retryMaxMs()),
        new ShareStateCoordinators(Time.SYSTEM, config.shareState().updatesPerSnapshot()));
  }

  /**
   * Starts the actors.
   *
   * @param spawn starts an actor under a name
   */
  void start(BiConsumer<Behavior<CoordinatorHost.Command>, String> spawn) {
    BrokerConfig config = core.config();
    spawn.accept(host(groups, config.offsetsTopic()), "groups");
    spawn.accept(host(transactions, config.transactions().topic()), "transactions");
    spawn.accept(host(shareStates, config.shareState().topic()), "share-states");
  }

  private <Q, R, V> Behavior<CoordinatorHost.Command> host(
      Coordinators<Q, R, V> coordinators, BrokerConfig.InternalTopic topic) {
    return CoordinatorHost.create(
        new CoordinatorHost.Setup<>(
            core.config().nodeId(),
            core.images(),
            replicas,
            coordinators,
            topic.loadBufferBytes(),
            Duration.ofMillis(topic.writeTimeoutMs()),
            Time.SYSTEM,
            DISPATCHER));
  }
}
