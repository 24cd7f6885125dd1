package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.sharding.typed.ShardingEnvelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.controller.LogDirsAnnouncer;
import milena.broker.controller.RegistrationState;
import milena.broker.coordinator.PartitionMessage;
import milena.broker.dispatch.DirectoryMailbox;
import milena.broker.dispatch.DirectoryPools;
import milena.broker.fetcher.FetcherConnection;
import milena.broker.fetcher.ReplicaFetchers;
import milena.broker.partition.FetcherCommand;
import milena.broker.partition.LateAppends;
import milena.broker.partition.LeaderProposal;
import milena.broker.partition.LeaderReleases;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PendingLogReport;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaGauges;
import milena.broker.partition.ReplicaHost;
import milena.broker.partition.ReplicationServices;
import milena.broker.partition.UpkeepSettings;
import milena.broker.raft.MetadataLog;
import milena.broker.reconciler.DirectoryAssignment;
import milena.broker.reconciler.ReplicaReconciler;
import milena.broker.throttle.ReplicationThrottles;
import milena.common.Cordon;
import milena.common.config.BrokerConfig;
import milena.common.config.ThrottleConfig;
import milena.log.disk.DiskSpace;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerIdentity;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.DurabilityReport;
import milena.node.settings.NodeConfig;
import milena.node.storage.Directories;
import milena.node.storage.DirectoryGauges;
import milena.node.storage.DiskWatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/**
 * Starts a broker's actors: replicas, coordinators and registration. They are children of the
 * {@link NodeGuardian}, which alone calls this class.
 */
public final class BrokerActors {
  private static final DispatcherSelector PARTITIONS =
      DispatcherSelector.fromConfig("milena.partition-dispatcher");

  /**
   * A broker's connections with others.
   *
   * @param advertised the endpoints for clients, by listener name
   * @param dialer connects to the leaders of replicas that this broker follows
   */
  public record Endpoints(Map<String, Endpoint> advertised, FetcherConnection.Dialer dialer) {}

  private final ActorContext<NodeGuardian.Command> context;
  private final NodeConfig config;
  private final Directories directories;
  private final NodeGuardian.Features features;
  private final PartitionRegistry registry = new PartitionRegistry();
  private final ReplicationServices replication;
  private final UpkeepSettings upkeep;
  private final ReplicationThrottles throttles;
  private final ReplicaHost host;
  private final LocalShard<PartitionReplica.Command> replicas;
  private final RegistrationState registration = new RegistrationState();
  private NodeCore core;
  private CoordinatorActors coordinators;
  private LocalShard<PartitionMessage> coordinatorShard;
  private Endpoints endpoints;
  private Directories.Loaded loaded;
  private ActorRef<BrokerLifecycle.Command> lifecycle;
  private ActorRef<ReplicaReconciler.Command> reconciler;

  /** Starts the replicas' shard, which needs only the actor system. */
  BrokerActors(ActorContext<NodeGuardian.Command> context, NodeGuardian.Setup setup) {
    this.context = context;
    this.config = setup.config();
    this.directories = setup.directories();
    this.features = setup.features();
    BrokerConfig broker = config.broker();
    this.replication = new ReplicationServices(broker.replication().maxLagMs());
    this.upkeep = new UpkeepSettings(broker.upkeep());
    this.throttles =
        new ReplicationThrottles(
            broker.nodeId(), ThrottleConfig.of(broker.layers()), Time.SYSTEM::hiResClockMs);
    ActorSystem<?> system = context.getSystem();
    this.host =
        new ReplicaHost(
            broker.nodeId(),
            registry,
            System::currentTimeMillis,
            directory -> system.dispatchers().lookup(DirectoryPools.of(system, directory.id())),
            directory ->
                system.dispatchers().lookup(DirectoryPools.forReads(system, directory.id())),
            upkeep,
            this::onDirectoryFailed,
            replication,
            features.keys(),
            features.tierWork());
    this.replicas =
        LocalShard.start(
            context.getSystem(),
            PartitionReplica.ENTITY_TYPE_KEY,
            entityId -> PartitionReplica.create(PartitionReplica.idOf(entityId), host),
            replicaProps(broker),
            new PartitionReplica.Stop(true, stopped -> {}));
  }

  /**
   * Completes when this broker can open replicas and start coordinators. Call it when this run has
   * become a member.
   */
  CompletionStage<Void> shardsStarted() {
    replicas.retryRegistration(context.getSystem());
    coordinatorShard.retryRegistration(context.getSystem());
    return replicas.started().thenCompose(done -> coordinatorShard.started());
  }

  /** A single log directory has no other to be isolated from, so it saves the thread handoff. */
  private static Props replicaProps(BrokerConfig broker) {
    return broker.directories().logs().size() > 1
        ? PARTITIONS.withNext(DirectoryMailbox.SELECTOR)
        : PARTITIONS;
  }

  /** Called when the controller's gateway, the images and the listeners exist. */
  void begin(NodeCore present, Endpoints shown) {
    core = present;
    coordinators =
        CoordinatorActors.of(core, registry, features.groupPlugins(), registration.lease());
    coordinatorShard = coordinators.startShard();
    host.settings().follow(core.images(), core.settings());
    host.settings().confirmBy(registration.lease());
    core.metrics().add(host.counters());
    core.metrics()
        .add(
            new ReplicaGauges(
                host, core.images(), core.settings(), config.broker().transactions()));
    endpoints = shown;
    core.onConfigChange(
        now -> {
          BrokerConfig settings = core.settings().broker(now);
          upkeep.change(settings.upkeep());
          throttles.change(now, ThrottleConfig.of(settings.layers()), settings.balancer());
        });
  }

  /** Called when the log directories belong to this cluster and are loaded. */
  void open(Directories.Loaded read) {
    BrokerConfig broker = config.broker();
    ActorRef<NodeGuardian.Command> self = context.getSelf();
    loaded = read;
    read.directories().forEach(new DiskWatch(config.problems())::failed);
    core.metrics().add(new DirectoryGauges(read.directories()));
    for (int i = 0; i < read.directories().size(); i++) {
      ReplicaDirectory directory = read.directories().get(i);
      directory.commitThrough(
          spawn(
                  GroupCommitActor.create(host, directory, registration.stalls()),
                  "group-commit-" + i,
                  GroupCommitActor.DISPATCHER)
              ::tell);
      spawn(
          DirectoryProbe.create(directory, registration.stalls()),
          "probe-" + i,
          DirectoryProbe.DISPATCHER);
    }
    replication.connect(
        startFetchers()::tell,
        spawn(
                LeaderProposal.sender(broker.nodeId(), registration::epoch, core.controller()),
                "in-sync-requests")
            ::tell,
        core.images()::current);
    replication.connectRecovery(
        spawn(
                PendingLogReport.sender(broker.nodeId(), registration::epoch, core.controller()),
                "log-reports")
            ::tell,
        core.problems());
    ActorRef<DirectoryAssignment> assignments =
        spawn(
            DirectoryAssignment.sender(broker.nodeId(), registration::epoch, core.controller()),
            "directory-assignments");
    spawn(LateAppends.create(), "late-appends");
    reconciler =
        spawn(
            ReplicaReconciler.create(
                new ReplicaReconciler.Setup(
                    host,
                    read.directories(),
                    core.images(),
                    (id, command) ->
                        replicas.region().tell(new ShardingEnvelope<>(id.toString(), command)),
                    core.settings()::topic,
                    image -> core.settings().broker(image).directories().cordoned(),
                    broker.upkeep(),
                    throttles,
                    (id, directory) -> assignments.tell(new DirectoryAssignment(id, directory)),
                    () -> self.tell(NodeGuardian.NoDirectoryLeft.INSTANCE))),
            "replicas");
    coordinators.start(coordinatorShard.region(), this::spawn);
  }

  private ActorRef<FetcherCommand> startFetchers() {
    AtomicInteger count = new AtomicInteger(core.settings().broker().replication().fetchers());
    // Fetchers share the replicas' dispatcher, which saves thread switches.
    ActorRef<FetcherCommand> fetchers =
        spawn(ReplicaFetchers.create(fetching(count)), "fetchers", PARTITIONS);
    core.onConfigChange(
        now -> {
          count.set(core.settings().broker(now).replication().fetchers());
          fetchers.tell(ReplicaFetchers.SettingsChanged.INSTANCE);
        });
    return fetchers;
  }

  private ReplicaFetchers.Setup fetching(AtomicInteger fetcherCount) {
    BrokerConfig broker = config.broker();
    return new ReplicaFetchers.Setup(
        broker.nodeId(),
        registration::epoch,
        core.images(),
        broker.listeners().interBroker(),
        endpoints.dialer(),
        broker.replication().fetching(),
        fetcherCount::get,
        Runtime.getRuntime().availableProcessors(),
        loaded.directories().size(),
        registration.stalls(),
        throttles,
        broker.tier().isEnabled(),
        () -> core.settings().broker().tier().followersSkipCopied());
  }

  /** Registers the broker. Call {@link #open} before: its replicas may be used at once. */
  void register() {
    BrokerConfig broker = config.broker();
    ActorRef<NodeGuardian.Command> self = context.getSelf();
    Uuid incarnation = directories.incarnation();
    int minInSync = broker.logConfig(Map.of()).minInSyncReplicas();
    lifecycle =
        spawn(
            BrokerLifecycle.create(
                new BrokerLifecycle.Setup(
                    new BrokerIdentity(
                        broker.nodeId(),
                        incarnation,
                        directories.clusterId(),
                        endpoints.advertised(),
                        broker.rack(),
                        directories.ids(),
                        loaded.previousStop(),
                        directories.histories()),
                    new BrokerLifecycle.Timing(
                        broker.liveness().heartbeatMs().map(Duration::ofMillis),
                        Duration.ofMillis(broker.liveness().detectionMs()),
                        config.stopTimeout().dividedBy(2)),
                    core.controller(),
                    core.images(),
                    registration,
                    config.problems().outages(),
                    () -> directoriesWhere(DiskSpace::stallsWrites),
                    new LeaderReleases(host),
                    () -> new DurabilityReport(minInSync, generations()))),
            "lifecycle",
            DispatcherSelector.fromConfig(NodeCore.HEARTBEATS));
    ActorRef<BrokerLifecycle.Command> registered = lifecycle;
    core.log()
        .observe(
            new MetadataLog.Observer() {
              @Override
              public void onImage(ClusterImage image) {}

              @Override
              public void onLeader(int nodeId) {
                registered.tell(BrokerLifecycle.ControllerChanged.INSTANCE);
              }
            });
    spawn(LogDirsAnnouncer.create(announcing(incarnation)), "log-dirs");
    registration.whenActive().thenAccept(epoch -> self.tell(new NodeGuardian.Unfenced(epoch)));
  }

  private List<Uuid> directoriesWhere(Predicate<DiskSpace> space) {
    return loaded.directories().stream()
        .filter(each -> each.isOnline() && space.test(each.space()))
        .map(ReplicaDirectory::id)
        .toList();
  }

  private LogDirsAnnouncer.Setup announcing(Uuid incarnation) {
    Map<Path, Uuid> ids = new HashMap<>();
    loaded.directories().forEach(directory -> ids.put(directory.path(), directory.id()));
    Cordon inFile = Cordon.of(config.broker().layers().given().get(Cordon.SETTING));
    return new LogDirsAnnouncer.Setup(
        config.broker().nodeId(),
        incarnation,
        AnnouncedLogDirs.announcement(ids, inFile),
        () ->
            directoriesWhere(
                space -> space.usage().filter(DiskSpace.Usage::isNearlyFull).isPresent()),
        core.images(),
        core.controller());
  }

  /** Called when the controller has unfenced this broker: replicas now follow the image. */
  BrokerParts unfenced(long brokerEpoch) {
    directories.registered(brokerEpoch);
    reconciler.tell(new ReplicaReconciler.Begin(brokerEpoch));
    return new BrokerParts(
        core,
        registry,
        throttles.leaders(),
        coordinators,
        loaded.directories(),
        features.all(),
        registration,
        lifecycle,
        reconciler);
  }

  PartitionRegistry registry() {
    return registry;
  }

  private void onDirectoryFailed(ReplicaDirectory directory) {
    new DiskWatch(config.problems()).failed(directory);
    reconciler.tell(new ReplicaReconciler.DirectoryFailed(directory));
    lifecycle.tell(new BrokerLifecycle.DirectoryFailed(directory.id()));
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    return spawn(behavior, name, DispatcherSelector.defaultDispatcher());
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name, DispatcherSelector dispatcher) {
    ActorRef<T> part = context.spawn(behavior, name, dispatcher);
    context.watch(part);
    return part;
  }

  private List<DurabilityReport.Generation> generations() {
    return loaded.directories().stream()
        .filter(each -> each.generation() > 0)
        .map(each -> new DurabilityReport.Generation(each.id(), each.generation()))
        .toList();
  }
}
