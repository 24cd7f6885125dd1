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
import milena.metadata.ImageSource;
import org.apache.kafka.common.utils.Time;

/** A broker's coordinators of groups, of transactions and of share groups' states. */
public final class CoordinatorActors {
  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.coordinator-dispatcher");

  private final BrokerConfig config;
  private final ImageSource images;
  private final PartitionRegistry replicas;
  private final GroupCoordinators groups;
  private final TransactionCoordinators transactions;
  private final ShareStateCoordinators shareStates;

  CoordinatorActors(NodeCore core, PartitionRegistry replicas) {
    this.config = core.config();
    this.images = core.images();
    this.replicas = replicas;
    GroupCounters counters = new GroupCounters();
    this.groups =
        new GroupCoordinators(
            config.groups(), new GroupContext(Time.SYSTEM, images, core.settings(), counters));
    this.transactions =
        new TransactionCoordinators(Time.SYSTEM, config.transactions().retryMaxMs());
    this.shareStates =
        new ShareStateCoordinators(Time.SYSTEM, config.shareState().updatesPerSnapshot());
    core.metrics().add(new GroupGauges(groups));
    core.metrics().add(counters);
  }

  public GroupCoordinators groups() {
    return groups;
  }

  public TransactionCoordinators transactions() {
    return transactions;
  }

  public ShareStateCoordinators shareStates() {
    return shareStates;
  }

  /**
   * Starts the actors.
   *
   * @param spawn starts an actor under a name
   */
  void start(BiConsumer<Behavior<CoordinatorHost.Command>, String> spawn) {
    spawn.accept(host(groups, config.offsetsTopic()), "groups");
    spawn.accept(host(transactions, config.transactions().topic()), "transactions");
    spawn.accept(host(shareStates, config.shareState().topic()), "share-states");
  }

  private <Q, R, V> Behavior<CoordinatorHost.Command> host(
      Coordinators<Q, R, V> coordinators, BrokerConfig.InternalTopic topic) {
    return CoordinatorHost.create(
        new CoordinatorHost.Setup<>(
            config.nodeId(),
            images,
            replicas,
            coordinators,
            topic.loadBufferBytes(),
            Duration.ofMillis(topic.writeTimeoutMs()),
            Time.SYSTEM,
            DISPATCHER));
  }
}
