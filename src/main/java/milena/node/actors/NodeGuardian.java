package milena.node.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.remote.UniqueAddress;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import milena.broker.membership.ClusterMember;
import milena.broker.membership.CommittedDowning;
import milena.broker.membership.FastGossip;
import milena.broker.membership.GossipHub;
import milena.broker.membership.OverdueJoins;
import milena.broker.membership.PeerWatch;
import milena.broker.membership.RemovedMembers;
import milena.broker.membership.UnreachablePorts;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.group.GroupPlugins;
import milena.metadata.BrokerImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PreviousStop;
import milena.metadata.TieredTopics;
import milena.metadata.decision.Policies;
import milena.node.network.NodePort;
import milena.node.network.NodeSystem;
import milena.node.network.QuorumPeers;
import milena.node.settings.NodeConfig;
import milena.node.storage.Directories;
import milena.record.KeySource;
import milena.streams.link.BrokerLink;
import milena.streams.link.LocalBroker;
import milena.streams.link.MemberLink;
import milena.streams.link.PendingResponses;
import milena.streams.link.StreamGateway;
import milena.streams.link.StreamLink;
import milena.tiering.runtime.TierWork;

/**
 * This actor is the root of a node's actors. It starts each child when its dependencies exist, and
 * stops the node when a child terminates. A start has these messages:
 *
 * <pre>
 *   (created)        on a broker: the replicas' shard starts
 *   Begin            the metadata log is open: the controller gateway, the images and a broker's
 *                    coordinator shard start, and the node joins the Akka cluster
 *   ClusterKnown     the metadata contains this run: the log directories are assigned to the
 *                    cluster and loaded
 *   Joined           the node is a member and, on a broker, its shards run
 *   DirectoriesRead  and Joined, in any order: a broker registers, a controller is up
 *   Unfenced         the controller has unfenced the broker: replicas become what the image says
 * </pre>
 */
public final class NodeGuardian extends AbstractBehavior<NodeGuardian.Command> {
  private static final DispatcherSelector BLOCKING =
      DispatcherSelector.fromConfig(NodeCore.BLOCKING);

  public sealed interface Command {}

  /**
   * The metadata log is open.
   *
   * @param founding the events that give a new cluster its users and feature levels
   * @param endpoints a broker's connections; empty on a node that is only a controller
   */
  public record Begin(
      MetadataLog log, List<MetadataEvent> founding, Optional<BrokerActors.Endpoints> endpoints)
      implements Command {}

  private record ClusterKnown(String clusterId) implements Command {}

  private record DirectoriesRead(Directories.Loaded found) implements Command {}

  private enum Joined implements Command {
    INSTANCE
  }

  record Unfenced(long brokerEpoch) implements Command {}

  private record Failed(Throwable cause) implements Command {}

  private record Quarantined(UniqueAddress by) implements Command {}

  /** Called from an actor's thread when a run ends on its own. */
  public interface EndListener {
    /** The cluster has removed this run. */
    void removed();

    /** An essential part has ended, and the actor system stops. */
    void broken();

    /** A thread of the actor system has met a fatal error, and the system stops. */
    void fatalError(Throwable cause);
  }

  /**
   * A node that is up.
   *
   * @param broker empty on a node that is only a controller
   */
  public record Up(NodeCore core, Optional<BrokerParts> broker) {}

  /** The node is stopping: from now on, parts end as planned. */
  public enum Ending implements Command {
    INSTANCE
  }

  /** The broker is up: streams of this JVM and of other members may use it. */
  public record ServeStreams(LocalBroker broker, CompletableFuture<BrokerLink> link)
      implements Command {}

  enum NoDirectoryLeft implements Command {
    INSTANCE
  }

  private final Setup setup;
  private final BrokerConfig config;
  private final MetadataActors metadata;
  private final Executor blocking;
  private final Optional<BrokerActors> broker;
  private NodeCore core;
  private final Set<UniqueAddress> quarantinedBy = new HashSet<>();
  private boolean isEnding;
  private ActorRef<ClusterMember.Command> member;
  private boolean joined;
  private boolean directoriesRead;

  /**
   * Lists a node's open features, and the services that they provide to its actors.
   *
   * @param tierWork empty without tiered storage
   * @param keys the keys of encrypted topics
   */
  public record Features(
      List<NodeFeature> all,
      Policies policies,
      GroupPlugins groupPlugins,
      Optional<TierWork> tierWork,
      KeySource keys) {}

  /**
   * Holds the dependencies of a run's actors.
   *
   * @param endListener called when this run ends on its own
   * @param ready completed when the node is up or its start fails
   */
  public record Setup(
      NodeConfig config,
      QuorumPeers peers,
      Directories directories,
      Features features,
      EndListener endListener,
      CompletableFuture<Up> ready) {

    /** Fails the start with this line. Called from any thread. */
    void reject(String why) {
      ready.completeExceptionally(new StartFailure(why));
    }
  }

  /**
   * Starts a node's actor system with its guardian.
   *
   * @param port as in {@link NodeSystem#start}
   */
  public static ActorSystem<Command> start(Setup setup, Optional<NodePort> port) {
    NodeConfig node = setup.config();
    List<String> roles =
        node.broker().isBroker() ? LocalShard.roles(node.broker().nodeId()) : List.of();
    Behavior<Command> guardian = Behaviors.setup(context -> new NodeGuardian(context, setup));
    return NodeSystem.start(
        guardian, watching(node), node.remoting(), roles, port, setup.peers().names());
  }

  /** Only controllers need to know which members respond, and Akka demands at least one. */
  private static Config watching(NodeConfig node) {
    int watched = node.broker().isController() ? Integer.MAX_VALUE : 1;
    return node.actors()
        .withValue(
            "milena.akka.cluster.failure-detector.monitored-by-nr-of-members",
            ConfigValueFactory.fromAnyRef(watched));
  }

  private NodeGuardian(ActorContext<Command> context, Setup setup) {
    super(context);
    FatalErrors.watch(context.getSystem(), setup.endListener()::fatalError);
    this.setup = setup;
    this.config = setup.config().broker();
    this.blocking = context.getSystem().dispatchers().lookup(BLOCKING);
    this.metadata = new MetadataActors(context, setup, blocking);
    this.broker =
        config.isBroker() ? Optional.of(new BrokerActors(context, setup)) : Optional.empty();
    context
        .getSystem()
        .eventStream()
        .tell(
            new EventStream.Subscribe<>(
                ThisActorSystemQuarantinedEvent.class,
                context.messageAdapter(
                    ThisActorSystemQuarantinedEvent.class,
                    event -> new Quarantined(event.remoteAddress()))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Begin.class, this::onBegin)
        .onMessage(ClusterKnown.class, this::onClusterKnown)
        .onMessage(DirectoriesRead.class, this::onDirectoriesRead)
        .onMessage(Joined.class, up -> onJoined())
        .onMessage(Unfenced.class, this::onUnfenced)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(ServeStreams.class, this::onServeStreams)
        .onMessage(Quarantined.class, this::onQuarantined)
        .onMessage(Ending.class, ending -> onEnding())
        .onMessage(NoDirectoryLeft.class, none -> onNoDirectoryLeft())
        .onSignal(Terminated.class, this::onPartStopped)
        .build();
  }

  private Behavior<Command> onBegin(Begin begin) {
    core = metadata.begin(begin.log(), begin.founding());
    begin.endpoints().ifPresent(endpoints -> broker.orElseThrow().begin(core, endpoints));
    metadata.replicate(core);
    spawn(ProblemExchange.create(core), ProblemExchange.NAME);
    GossipHub hub = new GossipHub(core.log());
    member =
        getContext()
            .spawn(
                clusterMember(hub), "member", DispatcherSelector.fromConfig(NodeCore.HEARTBEATS));
    getContext().watch(member);
    Adapter.actorOf(
        getContext(),
        PeerWatch.props(
            config.nodeId(),
            config.listeners().interBroker(),
            config.isController() ? Optional.of(core.controller()::tell) : Optional.empty(),
            core.images(),
            core.refusing()),
        "peer-watch");
    Adapter.actorOf(getContext(), UnreachablePorts.props(core.problems()), "unreachable-ports");
    Adapter.actorOf(getContext(), FastGossip.props(hub), "gossip");
    Adapter.actorOf(getContext(), RemovedMembers.props(), "removed-members");
    Adapter.actorOf(getContext(), CommittedDowning.props(hub), "downing");
    Adapter.actorOf(getContext(), OverdueJoins.props(hub), "overdue-joins");
    ActorRef<Command> self = getContext().getSelf();
    MetadataActors.clusterJoined(core).thenAccept(id -> self.tell(new ClusterKnown(id)));
    return this;
  }

  private Behavior<ClusterMember.Command> clusterMember(GossipHub hub) {
    ActorRef<Command> self = getContext().getSelf();
    return ClusterMember.create(
        new ClusterMember.Setup(
            config.nodeId(),
            core.controller(),
            hub,
            new ClusterMember.Listener() {
              @Override
              public void onUp() {
                broker
                    .map(BrokerActors::shardsStarted)
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenRun(() -> self.tell(Joined.INSTANCE));
              }

              @Override
              public void onRemoved() {
                setup.endListener().removed();
              }

              @Override
              public void onRejected(String why) {
                setup.reject(why);
              }
            },
            metadata.history()));
  }

  private Behavior<Command> onClusterKnown(ClusterKnown known) {
    if (config.isBroker() && !config.tier().isEnabled()) {
      Optional<String> need = TieredTopics.needOfStore(core.images().current(), config.nodeId());
      if (need.isPresent()) {
        setup.reject(need.get());
        return this;
      }
    }
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(() -> readDirectories(known.clusterId()), blocking),
            (read, failure) -> failure == null ? read : new Failed(failure));
    return this;
  }

  private DirectoriesRead readDirectories(String clusterId) {
    setup.directories().join(clusterId);
    return new DirectoriesRead(
        broker.isEmpty()
            ? new Directories.Loaded(List.of(), PreviousStop.CLEAN)
            : setup.directories().read());
  }

  private Behavior<Command> onDirectoriesRead(DirectoriesRead read) throws IOException {
    metadata.watchHistory(core, BLOCKING);
    for (NodeFeature feature : setup.features().all()) {
      feature.prepare(
          core, broker.map(BrokerActors::registry), read.found().directories(), this::spawn);
    }
    broker.ifPresent(side -> side.open(read.found()));
    directoriesRead = true;
    return registerWhenReady();
  }

  private Behavior<Command> onJoined() {
    joined = true;
    return registerWhenReady();
  }

  private Behavior<Command> registerWhenReady() {
    if (joined && directoriesRead) {
      broker.ifPresentOrElse(BrokerActors::register, () -> reportUp(Optional.empty()));
    }
    return this;
  }

  private Behavior<Command> onUnfenced(Unfenced unfenced) {
    reportUp(broker.map(side -> side.unfenced(unfenced.brokerEpoch())));
    return this;
  }

  private void reportUp(Optional<BrokerParts> parts) {
    if (setup.ready().complete(new Up(core, parts))) {
      metadata.warmUp(core, BLOCKING);
    }
  }

  private Behavior<Command> onServeStreams(ServeStreams serve) {
    spawn(StreamGateway.create(serve.broker()), StreamGateway.NAME);
    PendingResponses responses = new PendingResponses();
    IntPredicate isFenced =
        id -> {
          BrokerImage other = core.images().current().brokers().get(id);
          return other == null || other.fenced();
        };
    ActorRef<StreamLink.Command> others =
        spawn(StreamLink.create(responses, isFenced), StreamLink.NAME);
    serve
        .link()
        .complete(new MemberLink(others, responses, serve.broker(), "node-" + config.nodeId()));
    return this;
  }

  private Behavior<Command> onFailed(Failed failed) {
    Throwable cause =
        failed.cause().getCause() == null ? failed.cause() : failed.cause().getCause();
    setup.ready().completeExceptionally(cause);
    return this;
  }

  /**
   * Another node accepts no more messages from this run, and says so after each. A node that stops
   * has left the cluster by then. What a removed node accepts doesn't matter.
   */
  private Behavior<Command> onQuarantined(Quarantined quarantined) {
    if (core != null && core.images().current().membership().isGone(quarantined.by().uid())) {
      return this;
    }
    if (!isEnding && quarantinedBy.add(quarantined.by())) {
      getContext()
          .getLog()
          .warn("The node at {} has quarantined this one", quarantined.by().address());
    }
    setup.endListener().removed();
    return this;
  }

  private Behavior<Command> onEnding() {
    isEnding = true;
    getContext().getChildren().forEach(getContext()::unwatch);
    if (member != null) {
      getContext().stop(member);
    }
    return this;
  }

  private Behavior<Command> onNoDirectoryLeft() {
    getContext().getLog().error("No log directory is left; this node stops.");
    setup.endListener().broken();
    return Behaviors.stopped();
  }

  /** Stops the node. Parts restart their own children, so a part that ends is a bug. */
  private Behavior<Command> onPartStopped(Terminated terminated) {
    getContext()
        .getLog()
        .error("The actor {} has terminated; this node stops.", terminated.getRef().path().name());
    setup.endListener().broken();
    return Behaviors.stopped();
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> part = getContext().spawn(behavior, name);
    getContext().watch(part);
    return part;
  }
}
