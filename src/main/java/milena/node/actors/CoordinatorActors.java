package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.cluster.sharding.typed.ShardingEnvelope;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import milena.broker.coordinator.CoordinatorHost;
import milena.broker.coordinator.CoordinatorPartitionActor;
import milena.broker.coordinator.Coordinators;
import milena.broker.coordinator.PartitionMessage;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.broker.group.GroupGauges;
import milena.broker.partition.PartitionRegistry;
import milena.broker.share.state.ShareStateCoordinators;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.config.BrokerConfig;
import milena.group.GroupPlugins;
import milena.replication.SettingsLease;
import org.apache.kafka.common.utils.Time;

/** Starts a broker's group, transaction and share coordinators. */
public record CoordinatorActors(
    NodeCore core,
    PartitionRegistry replicas,
    GroupPlugins plugins,
    GroupCoordinators groups,
    TransactionCoordinators transactions,
    ShareStateCoordinators shareStates) {
  private static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("milena.coordinator-dispatcher");
  private static final DispatcherSelector WAITING =
      DispatcherSelector.fromConfig("milena.waiting-coordinator-dispatcher");

  /** Akka's scheduler rejects very long intervals. */
  private static final long CLEAN_UP_MAX_MS = 86_400_000;

  static CoordinatorActors of(
      NodeCore core, PartitionRegistry replicas, GroupPlugins plugins, SettingsLease lease) {
    BrokerConfig config = core.config();

    GroupCounters counters = new GroupCounters();
    GroupCoordinators groups =
        new GroupCoordinators(
            config.groups(),
            new GroupContext(
                Time.SYSTEM,
                core.images(),
                core.settings(),
                counters,
                plugins,
                lease::permitsExpiry));
    core.metrics().add(new GroupGauges(groups));
    core.metrics().add(counters);
    return new CoordinatorActors(
        core,
        replicas,
        plugins,
        groups,
        new TransactionCoordinators(
            Time.SYSTEM, core.images()::current, config.transactions().retryMaxMs()),
        new ShareStateCoordinators(Time.SYSTEM, config.shareState().updatesPerSnapshot()));
  }

  /** Starts the shard in which the partitions of all three internal topics run. */
  LocalShard<PartitionMessage> startShard() {
    Map<String, CoordinatorHost.Setup<?, ?, ?>> setups =
        setups().values().stream()
            .collect(Collectors.toMap(each -> each.coordinators().topic(), each -> each));
    return LocalShard.start(
        core.system(),
        CoordinatorPartitionActor.ENTITY_TYPE_KEY,
        entityId -> CoordinatorPartitionActor.create(setups),
        DISPATCHER,
        PartitionMessage.Signal.CLOSE);
  }

  /**
   * Starts the actors.
   *
   * @param entities the region of {@link #startShard}
   * @param spawn starts an actor under a name
   */
  void start(
      ActorRef<ShardingEnvelope<PartitionMessage>> entities,
      BiConsumer<Behavior<CoordinatorHost.Command>, String> spawn) {
    BrokerConfig config = core.config();
    setups().forEach((name, setup) -> spawn.accept(CoordinatorHost.create(setup, entities), name));
    if (plugins.descriptions().isPresent()) {
      Duration interval =
          Duration.ofMillis(
              Math.min(config.groups().offsets().retentionCheckIntervalMs(), CLEAN_UP_MAX_MS));
      core.every(interval, () -> groups.descriptions().cleanUp(groups.list()));
    }
  }

  /** Returns each kind's setup, by the name of its host actor. */
  private Map<String, CoordinatorHost.Setup<?, ?, ?>> setups() {
    BrokerConfig config = core.config();
    return Map.of(
        "groups", setup(groups, config.offsetsTopic()),
        "transactions", setup(transactions, config.transactions().topic()),
        "share-states", setup(shareStates, config.shareState().topic()));
  }

  private <Q, R, V> CoordinatorHost.Setup<Q, R, V> setup(
      Coordinators<Q, R, V> coordinators, BrokerConfig.InternalTopic topic) {
    boolean mayWait = coordinators == groups && plugins.hasOwnAssignor();
    return new CoordinatorHost.Setup<>(
        core.config().nodeId(),
        core.images(),
        replicas,
        coordinators,
        topic.loadBufferBytes(),
        Duration.ofMillis(topic.writeTimeoutMs()),
        Time.SYSTEM,
        mayWait ? WAITING : DISPATCHER,
        mayWait);
  }
}
