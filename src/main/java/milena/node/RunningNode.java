package milena.node;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ClusterMember;
import milena.broker.partition.PartitionHandle;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.RatisMetadataLog;
import milena.broker.raft.StoredMetadata;
import milena.common.Problem;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.NodePortProtection;
import milena.http.HttpHandler;
import milena.http.login.Gate;
import milena.kafka.api.ControllerClient;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.LaterReleaseException;
import milena.metrics.ProblemGauges;
import milena.node.actors.BrokerActors;
import milena.node.actors.BrokerParts;
import milena.node.actors.MetadataLogFactory;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeGuardian;
import milena.node.network.NodePort;
import milena.node.network.QuorumPeers;
import milena.node.network.StartupThread;
import milena.node.recovery.Recovery;
import milena.node.serving.BrokerNetwork;
import milena.node.serving.NodeConsole;
import milena.node.serving.NodeNetwork;
import milena.node.settings.BootstrapEvents;
import milena.node.settings.DefaultRemotingPort;
import milena.node.settings.HttpSettings;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.node.settings.SharedSettings;
import milena.node.storage.Directories;
import milena.node.storage.DiskWatch;
import milena.node.storage.EncryptedDisks;
import milena.streams.link.BrokerLink;
import milena.streams.link.LocalBroker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and shuts down one run of a node. It locks the log directories and opens the {@link
 * NodeFeatures}, and starts the listeners, the metadata log and the actor system in parallel. Every
 * kind of shutdown unlocks the directories last.
 */
final class RunningNode implements NodeGuardian.EndListener {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final DefaultRemotingPort defaultPort;
  private final NodeConfig config;
  private final ClientFilter filter;
  private final Runnable onEnd;
  private final Runnable onRemoved;
  private final NodeShutdown shutdown;
  private final RunState state = new RunState();
  private final NodeFeatures features;
  private final Readiness readiness;
  private final CompletableFuture<NodeGuardian.Up> up = new CompletableFuture<>();
  private final CompletableFuture<BrokerLink> streams = new CompletableFuture<>();
  private volatile boolean hasFailed;
  private volatile boolean hasFatalError;
  private Directories directories;
  private Optional<BrokerNetwork> network = Optional.empty();
  private NodeNetwork nodes;
  private CompletableFuture<MetadataLog> metadataLog;
  private volatile ActorSystem<NodeGuardian.Command> system;
  private NodeCore core;
  private volatile ProblemWatch problemWatch;
  private Optional<BrokerParts> broker = Optional.empty();

  /**
   * Creates a run without starting it.
   *
   * @param onEnd called when the node has ended on its own
   * @param onRemoved called once when the cluster removes this run, which must then end
   */
  RunningNode(Settings settings, ClientFilter filter, Runnable onEnd, Runnable onRemoved) {
    this.defaultPort = DefaultRemotingPort.claim(NodeConfig.of(settings));
    this.config = defaultPort.config();
    this.features = new NodeFeatures(config);
    this.readiness =
        new Readiness(config.broker().nodeId(), System.nanoTime(), config.readinessTimeout());
    this.shutdown = new NodeShutdown(config.stopTimeout());
    this.filter = filter;
    config.problems().logOutagesWith(filter.outages());
    this.onEnd = onEnd;
    this.onRemoved = onRemoved;
  }

  /**
   * Starts, and waits until it serves.
   *
   * @throws CannotStart when it can't start or {@link #giveUp} was called; everything is closed
   *     then
   */
  void start() {
    try (defaultPort) {
      open();
    } catch (Throwable failure) {
      CannotStart explained = explain(failure);
      up.completeExceptionally(failure);
      boolean isInterrupted = Thread.interrupted(); // the parts must be waited for all the same
      kill();
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
      throw explained;
    }
  }

  /** Adds what the node was waiting for, if its own timeout or that of its caller is over. */
  private CannotStart explain(Throwable failure) {
    // An interrupt during file I/O closes the file, which looks like a failed disk.
    if (failure instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
      String awaited = lastAwaited();
      LOG.info("Node {} gives up its start. {}", config.broker().nodeId(), awaited);
      return new CannotStart("The start was given up. " + awaited, failure);
    }
    CannotStart plain = StartFailures.because(failure);
    return failure instanceof TimeoutException
        ? new CannotStart(plain.getMessage() + " " + lastAwaited(), failure)
        : plain;
  }

  private String lastAwaited() {
    if (system == null || !metadataLog.isDone() || metadataLog.isCompletedExceptionally()) {
      return "It was waiting for its ports, its actor system and its metadata log to open.";
    }
    return nodes.port().flatMap(NodePort::refusal).map(why -> why + " ").orElse("") + lastStep();
  }

  private String lastStep() {
    int leader = controllerId();
    String advice = StartupWait.portAdvice(config.broker(), memberAddress());
    if (leader < 0) {
      return awaited()
          .orElse(
              "It was waiting for "
                  + StartupWait.what(config.broker(), metadataLog.join())
                  + "."
                  + advice);
    }
    return StartupWait.withController(leader, system) + advice;
  }

  /** Makes a waiting start fail; does nothing once the node is up. */
  void giveUp() {
    up.completeExceptionally(new CannotStart("The node was stopped while it was starting.", null));
  }

  /** In a larger quorum, a voter without a log waits for the others. */
  private boolean wouldVoteWithoutLog(Path metadataDirectory) throws IOException {
    return switch (config.voters().size()) {
      case 1 -> !StoredMetadata.exists(metadataDirectory);
      case 2 -> !RatisMetadataLog.exists(metadataDirectory); // a recovery leaves an empty one
      default -> false;
    };
  }

  private void open() throws Exception {
    long began = System.nanoTime();
    BrokerConfig settings = config.broker();
    NodePortProtection.problem(settings).ifPresent(RunningNode::failStart);
    boolean hasHttp = HttpSettings.of(config.local()).isPresent();
    if (hasHttp || config.rest().isPresent()) {
      Libraries.warnOfOldJackson();
    }
    NativeLibraries.chooseDirectory(settings.directories().logs());
    EncryptedDisks disks = EncryptedDisks.check(settings, config.local());
    if (settings.isBroker()) {
      network = Optional.of(new BrokerNetwork(settings, hasHttp));
    }
    directories = Directories.of(settings);
    Recovery.requireFinished(settings.directories().metadata());
    if (settings.isController() && wouldVoteWithoutLog(settings.directories().metadata())) {
      directories.requireNoPartitions(settings.directories().metadata());
      if (config.voters().size() == 1) {
        directories.requireNoHistory(settings.directories().metadata());
      }
    }
    NodeGuardian.Features opened = features.open(this::image, this::controller, streams);
    CompletableFuture<MetadataLog> openLog = new CompletableFuture<>();
    nodes = new NodeNetwork(config, openLog);
    QuorumPeers peers = new QuorumPeers(config, nodes.port());
    Optional<CompletableFuture<Void>> codecs =
        network.map(
            any ->
                StartupThread.run("codecs", () -> NativeLibraries.loadCodecs(config.problems())));
    joinCluster(opened, peers, openLog);
    NodePortProtection.problem(settings, core.settings().broker())
        .map("Dynamic settings have changed this broker's listeners. "::concat)
        .ifPresent(RunningNode::failStart);
    nodes.followSettings(core);
    if (network.isPresent()) {
      codecs.orElseThrow().get();
      serveClients(network.get());
    }
    nodes.serveTools(core, peers, network);
    core.metrics().add(disks);
    core.metrics().add(new ProblemGauges(core.problems()));
    core.metrics().gauge(RunState.BROKER_STATE, state::number);
    features.all().forEach(feature -> feature.start(core));
    if (!state.started()) {
      throw removedException(); // after it had joined
    }
    problemWatch = new ProblemWatch(core, state, features.all(), network, nodes.port(), peers);
    problemWatch.start();
    SharedSettings.compare(settings, core.controllerClient());
    LOG.info(
        "Node {} of cluster {} is up after {} ms: {}; data in {}.",
        settings.nodeId(),
        core.images().current().clusterId().orElse("?"),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began),
        network.map(BrokerNetwork::description).orElse("controller only"),
        disks);
  }

  private static void failStart(String why) {
    throw new StartFailure(why);
  }

  /** Starts the metadata log and the actors, and waits until the cluster accepts this node. */
  private void joinCluster(
      NodeGuardian.Features opened, QuorumPeers peers, CompletableFuture<MetadataLog> openLog)
      throws Exception {
    BrokerConfig settings = config.broker();
    MetadataLogFactory logFactory = new MetadataLogFactory(settings, peers, directories::clusterId);
    metadataLog = StartupThread.run("metadata-log", () -> logFactory.open(this::metadataFailed));
    metadataLog.thenAccept(openLog::complete);
    up.exceptionally(
        failure -> {
          logFactory.giveUp(failure);
          return null;
        });
    NodeGuardian.Setup setup = new NodeGuardian.Setup(config, peers, directories, opened, this, up);
    // On a thread of its own: if Akka is interrupted while it starts, it prints a stack trace.
    system = StartupThread.run("actors", () -> NodeGuardian.start(setup, nodes.port())).join();
    logFactory.connect(system);
    system.getWhenTerminated().thenRun(this::onSystemStopped);
    Optional<BrokerActors.Endpoints> endpoints =
        network.isPresent() ? Optional.of(network.get().endpoints()) : Optional.empty();
    MetadataLog log = metadataLog.get();
    List<MetadataEvent> founding = BootstrapEvents.events(config, log.image());
    system.tell(new NodeGuardian.Begin(log, founding, endpoints));
    NodeGuardian.Up parts =
        new StartupWait(
                settings,
                ClusterMember.runOf(settings.nodeId(), Cluster.get(system)),
                log,
                config.problems())
            .await(up);
    core = parts.core();
    broker = parts.broker();
  }

  private void serveClients(BrokerNetwork listeners) throws Exception {
    features.all().forEach(feature -> feature.beforeClients(parts()));
    LocalBroker own = listeners.open(parts(), nodes.port(), filter::around);
    system.tell(new NodeGuardian.ServeStreams(own, streams));
    streams.thenAccept(link -> listeners.showLag(parts(), link));
    features.all().forEach(feature -> feature.startBroker(parts(), advertised()));
  }

  private ControllerClient controller() {
    return up.join().core().controllerClient();
  }

  private ClusterImage image() {
    return metadataLog.join().image();
  }

  /** The leader of the metadata log, as far as this node knows; -1 if unknown. */
  int controllerId() {
    return metadataLog.join().quorum().leader();
  }

  /** The address for members of the Akka cluster. */
  String memberAddress() {
    return ActorAddresses.nameOf(system.address()).toString();
  }

  NodeExecutors executors() {
    return NodeExecutors.of(
        core,
        network.map(BrokerNetwork::eventLoops).orElse(List.of()),
        network.map(each -> List.copyOf(each.server().addresses().values())).orElse(List.of()));
  }

  /** The access to brokers for streams in this JVM; empty until the broker is up. */
  Optional<BrokerLink> streams() {
    return Optional.ofNullable(streams.getNow(null));
  }

  /** A broker's web console. */
  CompletionStage<HttpHandler> console(Gate gate, boolean mayWrite) {
    return streams.thenApply(
        link ->
            NodeConsole.of(
                network(), link, gate, mayWrite, features.consolePages(), features::topicSchemas));
  }

  /** Why this node should get no clients yet; empty if it should. */
  Optional<String> obstacle() {
    if (!state.isRunning()) {
      return Optional.of("it is " + state.toString().toLowerCase(Locale.ROOT));
    }
    if (broker.isEmpty()) {
      return Optional.empty();
    }
    boolean isFenced = parts().registration().fenced();
    return features.all().stream()
        .flatMap(feature -> feature.obstacle().stream())
        .findFirst()
        .or(() -> readiness.obstacle(core.images().current(), isFenced, System.nanoTime()));
  }

  /** Why the node should not be stopped now. One that doesn't serve can always be stopped. */
  Optional<String> stopObstacle(Set<Integer> stopping) {
    boolean lacksMajority =
        config.problems().own().stream().anyMatch(each -> each.kind() == Problem.Kind.NO_MAJORITY);
    if (!state.isRunning() || lacksMajority || restartReason().isPresent()) {
      return Optional.empty();
    } else if (core.log().quorum().leader() < 0) {
      return Optional.of("the controllers are electing a leader");
    }
    return stopCheck().obstacle(stopping).or(this::backlog);
  }

  private Optional<String> backlog() {
    return broker.stream()
        .flatMap(parts -> parts.registry().all().stream())
        .filter(PartitionHandle::hasBacklog)
        .findAny()
        .map(any -> "a follower of this node still lacks acknowledged records");
  }

  /** Why the node should not be stopped for good. A controller may become a voter at any time. */
  Optional<String> removalObstacle() {
    if (config.broker().isController()) {
      return Optional.of(
          "this node would not return, but is a controller. Restore the number of nodes");
    }
    return state.isRunning() ? stopCheck().remainingReplicas() : obstacle();
  }

  private StopCheck stopCheck() {
    ClusterImage image = core.images().current();
    return new StopCheck(
        config.broker().nodeId(),
        image,
        core.log().voters().keySet(),
        core.problems().all().stream()
            .filter(each -> each.kind() == Problem.Kind.VOTER_LAG)
            .map(Problem::node)
            .collect(Collectors.toSet()),
        topic -> core.settings().topic(image, topic).minInSyncReplicas());
  }

  /** Why the process should be restarted; empty unless that would help. */
  Optional<String> restartReason() {
    return Optional.ofNullable(problemWatch).flatMap(ProblemWatch::restartReason);
  }

  /** Returns the reported reason why the start is waiting, if there is one. */
  Optional<String> awaited() {
    return config.problems().own().stream()
        .filter(each -> each.kind() == Problem.Kind.STARTING)
        .map(Problem::text)
        .findFirst();
  }

  NodeConfig config() {
    return config;
  }

  BrokerNetwork network() {
    return network.orElseThrow();
  }

  NodeCore core() {
    return core;
  }

  BrokerParts parts() {
    return broker.orElseThrow();
  }

  /** Returns the advertised endpoints by listener name. */
  Map<String, Endpoint> advertised() {
    return network.map(BrokerNetwork::advertised).orElse(Map.of());
  }

  /** Stops cleanly. Concurrent calls wait for the same end. */
  boolean stop() {
    if (!state.beginEnd()) {
      return state.awaitEnd();
    }
    LOG.info("Node {} is stopping.", config.broker().nodeId());
    system.tell(NodeGuardian.Ending.INSTANCE);
    if (broker.isPresent()) {
      shutdown.close("registration", () -> shutdown.deregister(parts()));
      shutdown.close("listeners", network.orElseThrow()::closeServer);
      shutdown.close("replicas", () -> shutdown.closeReplicas(parts()));
    }
    shutdown.close("leadership of the metadata log", () -> metadataLog.get().handOver(any -> true));
    shutdown.close("membership", () -> shutdown.leave(core));
    shutdown.close("metadata log", () -> metadataLog.get().close());
    closeTheRest();
    LOG.info("Node {} has stopped.", config.broker().nodeId());
    return state.ended(shutdown.isClean());
  }

  /** Ends as a crash would: unwritten data and unsent messages are lost. */
  void kill() {
    if (!state.beginEnd()) {
      state.awaitEnd();
      return;
    }
    shutdown.close("metadata log", this::abandonLog);
    network.ifPresent(each -> shutdown.close("listeners", each::closeServer));
    closeTheRest();
    state.ended(false);
  }

  /** Ends a run that the cluster has removed, and keeps its data for the next. */
  void withdraw() {
    if (!state.beginEnd()) {
      state.awaitEnd();
      return;
    }
    boolean hasActors = !system.getWhenTerminated().toCompletableFuture().isDone();
    if (hasActors) {
      system.tell(NodeGuardian.Ending.INSTANCE);
    }
    network.ifPresent(each -> shutdown.close("listeners", each::closeServer));
    if (hasActors && broker.isPresent()) {
      shutdown.close("replicas", () -> shutdown.closeReplicasIfPossible(parts()));
    }
    shutdown.close("metadata log", () -> metadataLog.get().close());
    closeTheRest();
    state.ended(shutdown.isClean());
  }

  /** Runs the last steps of every shutdown. A failed start may not have opened everything. */
  private void closeTheRest() {
    if (system != null) {
      shutdown.close("actor system", () -> shutdown.terminate(system));
    }
    if (nodes != null) {
      shutdown.close("controller listener", nodes);
    }
    features.all().forEach(each -> shutdown.close(each.getClass().getSimpleName(), each::stop));
    network.ifPresent(each -> shutdown.close("connections to other brokers", each::closeLinks));
    features.all().forEach(each -> shutdown.close(each.getClass().getSimpleName(), each::close));
    if (directories != null) {
      shutdown.close("lock of the log directories", directories);
    }
  }

  /** Closes the log, even if it is still being opened. */
  private void abandonLog() {
    if (metadataLog != null) {
      StartupThread.opened(metadataLog).ifPresent(MetadataLog::abandon);
    }
  }

  /** Akka stops the actor system of a downed node; any other end is a failure. */
  private void onSystemStopped() {
    boolean downed =
        CoordinatedShutdown.get(Adapter.toClassic(system))
            .getShutdownReason()
            .filter(CoordinatedShutdown.clusterDowningReason()::equals)
            .isPresent();
    if (downed && !hasFailed) {
      removed();
    } else if (!hasFatalError) {
      fail("an essential component has terminated", null);
    }
  }

  /** The state. It can't change while a caller holds its monitor. */
  RunState state() {
    return state;
  }

  /** Whether the cluster has removed this run. */
  boolean isRemoved() {
    return state.isRemoved();
  }

  private static CannotStart removedException() {
    return new CannotStart("The cluster removed the node while it was starting.");
  }

  @Override
  public void broken() {
    hasFailed = true;
  }

  @Override
  public void fatalError(Throwable cause) {
    hasFailed = true;
    hasFatalError = true;
    fail(StartFailures.describe(cause), cause);
  }

  @Override
  public void removed() {
    restart("was removed from the cluster");
  }

  private void restart(String why) {
    RunState.Removal removal = state.removed();
    if (removal == RunState.Removal.IGNORED) {
      return;
    }
    filter.outages().log(LOG, "Node {} {}; restarting it.", config.broker().nodeId(), why);
    if (removal == RunState.Removal.WHILE_STARTING) {
      up.completeExceptionally(removedException());
    } else {
      new Thread(onRemoved, "milena-restart").start();
    }
  }

  private void metadataFailed(Throwable cause) {
    if (cause instanceof LaterReleaseException) {
      fail(cause.getMessage(), null);
    } else if (cause instanceof MetadataLog.ServerClosedException) {
      restart("has a Raft server that closed itself");
    } else {
      new DiskWatch(config.problems())
          .metadataLogFailed(config.broker().directories().metadata(), cause);
      fail("the metadata log has failed", cause);
    }
  }

  /** An essential part has failed: ends a running node or fails its start. */
  private void fail(String what, Throwable cause) {
    up.completeExceptionally(new CannotStart("The node can't start: " + what + ".", cause));
    if (!state.isRunning()) {
      LOG.debug("While the node was {}: {}.", state, what, cause);
      return;
    }
    LOG.error("Node {} stops: {}.", config.broker().nodeId(), what, cause);
    Thread ender =
        new Thread(
            () -> {
              kill();
              onEnd.run();
            },
            "milena-end");
    ender.start();
  }
}
