package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import milena.broker.coordinator.CoordinatorHost;
import milena.broker.coordinator.Coordinators;
import milena.broker.group.GroupClock;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.broker.group.GroupGauges;
import milena.broker.partition.PartitionRegistry;
import milena.broker.share.state.ShareStateCoordinators;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.config.BrokerConfig;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metrics.Metrics;

/** A broker's coordinators of groups, of transactions and of share groups' states. */
public final class CoordinatorActors {
  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.coordinator-dispatcher");

  /** Clients give up waiting after this time, unless told otherwise. */
  private static final Duration TRANSACTION_WRITE_TIMEOUT = Duration.ofSeconds(30);

  private final BrokerConfig config;
  private final ImageSource images;
  private final PartitionRegistry replicas;
  private final GroupCounters counters = new GroupCounters();
  private final GroupCoordinators groups;
  private final TransactionCoordinators transactions;
  private final ShareStateCoordinators shareStates;

  CoordinatorActors(
      BrokerConfig config,
      ImageSource images,
      EffectiveSettings settings,
      PartitionRegistry replicas) {
    this.config = config;
    this.images = images;
    this.replicas = replicas;
    this.groups =
        new GroupCoordinators(
            config.groups(), new GroupContext(GroupClock.SYSTEM, images, settings, counters));
    this.transactions =
        new TransactionCoordinators(
            GroupClock.SYSTEM.wallMs(),
            GroupClock.SYSTEM.steadyMs(),
            config.transactions().retryMaxMs());
    this.shareStates =
        new ShareStateCoordinators(
            config.shareState().updatesPerSnapshot(), GroupClock.SYSTEM.wallMs());
  }

  /** What is shown of the groups. */
  List<Metrics.Source> metrics() {
    return List.of(new GroupGauges(groups), counters);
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
    BrokerConfig.Offsets offsets = config.offsets();
    spawn.accept(
        host(groups, offsets.loadBufferBytes(), Duration.ofMillis(offsets.commitTimeoutMs())),
        "groups");
    spawn.accept(
        host(transactions, config.transactions().loadBufferBytes(), TRANSACTION_WRITE_TIMEOUT),
        "transactions");
    spawn.accept(
        host(
            shareStates,
            config.shareState().loadBufferBytes(),
            Duration.ofMillis(config.shareState().writeTimeoutMs())),
        "share-states");
  }

  private <Q, R, V> Behavior<CoordinatorHost.Command> host(
      Coordinators<Q, R, V> coordinators, int readBytes, Duration writeTimeout) {
    return CoordinatorHost.create(
        new CoordinatorHost.Setup<>(
            config.nodeId(),
            images,
            replicas,
            coordinators,
            readBytes,
            writeTimeout,
            GroupClock.SYSTEM.steadyMs(),
            GroupClock.SYSTEM.wallMs(),
            DISPATCHER));
  }
}
