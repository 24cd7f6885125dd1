package milena.node;

import akka.cluster.Cluster;
import akka.cluster.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.broker.controller.BrokerLifecycle;
import milena.broker.integrity.StorageWatch;
import milena.broker.logging.DecisionLog;
import milena.broker.membership.NodeOutages;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.raft.QuorumState;
import milena.broker.raft.QuorumWatch;
import milena.common.Problem;
import milena.common.TaggedField;
import milena.common.config.TierConfig;
import milena.kafka.interbroker.LinkCheck;
import milena.kafka.server.limits.FailingClients;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Complaints.Stall;
import milena.metadata.TieredTopics;
import milena.metadata.mirror.MirrorSource;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import milena.node.network.DegradationQuery;
import milena.node.network.NodePort;
import milena.node.network.QuorumPeers;
import milena.node.serving.BrokerNetwork;
import milena.node.serving.ClientEviction;
import milena.node.storage.ClockWatch;
import milena.node.storage.DiskWatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the node's health checks every second, to find the problems that no request would reveal.
 */
final class ProblemWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final long STUCK_AFTER_MS = 120_000;
  private static final String NO_STORE = "no store";
  private static final String NO_SOURCES = "no mirror sources";
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final NodeCore core;
  private final RunState state;
  private final List<NodeFeature> features;
  private final NodeOutages absences;
  private final QuorumWatch voters;
  private final Optional<LinkCheck> links;
  private final DegradationQuery query;
  private final List<FailingClients> clients = new ArrayList<>();
  private final Optional<ClientEviction> eviction;
  private final DegradationReports degradations;
  private final DiskWatch disks;
  private final ClockWatch clock;
  private final DurabilityWatch durability;
  private final Optional<BrokerParts> broker;
  private final Optional<StorageWatch> storage;

  /** Empty unless the metadata log has a directory to itself. */
  private final Optional<Path> metadataDirectory;

  private CompletableFuture<Void> diskCheck = CompletableFuture.completedFuture(null);
  private Object checkedSettings;
  private boolean hasFailed;
  private volatile long checkedMs = Time.SYSTEM.hiResClockMs();

  /**
   * @param network empty on a node that is only a controller
   * @param port for other nodes, if it is not Akka's own
   */
  ProblemWatch(
      NodeCore core,
      RunState state,
      List<NodeFeature> features,
      Optional<BrokerNetwork> network,
      Optional<NodePort> port,
      QuorumPeers peers) {
    this.core = core;
    this.state = state;
    this.features = features;
    this.absences = new NodeOutages(core.problems(), () -> core.log().voters().keySet());
    this.voters = new QuorumWatch(core.problems(), core.config().directories().metadata());
    this.links = network.map(each -> each.linkCheck(core.problems()));
    this.query = new DegradationQuery(core.config().nodeId(), peers);
    network.ifPresent(each -> clients.add(each.server().failingClients()));
    port.ifPresent(each -> clients.add(each.server().failingClients()));
    this.eviction = network.map(BrokerNetwork::clientEviction);
    this.degradations = new DegradationReports(core.problems(), core.config().isController());
    this.disks = new DiskWatch(core.problems());
    this.clock =
        new ClockWatch(core.problems(), System.currentTimeMillis(), Time.SYSTEM.hiResClockMs());
    this.broker = network.map(BrokerNetwork::parts);
    this.durability =
        new DurabilityWatch(
            core.problems(),
            logDirectories(),
            core.config().isController()
                ? core.config().logConfig(Map.of()).minInSyncReplicas()
                : 1,
            Time.SYSTEM.hiResClockMs());
    this.storage =
        broker.map(
            parts ->
                new StorageWatch(
                    parts.registry(),
                    parts.directories(),
                    core.problems(),
                    core.config().upkeep().scanPeriodMs()));
    this.metadataDirectory =
        Optional.of(core.config().directories().metadata())
            .filter(path -> core.config().isController())
            .filter(path -> logDirectories().stream().noneMatch(each -> each.path().equals(path)));
  }

  private List<ReplicaDirectory> logDirectories() {
    return broker.map(BrokerParts::directories).orElse(List.of());
  }

  void start() {
    core.every(INTERVAL, this::check);
    core.metrics().add(voters);
    core.metrics().add(durability);
    storage.ifPresent(watch -> core.metrics().add(watch.metrics()));
  }

  /** Why the process should be restarted; empty unless that would help. Doesn't block. */
  Optional<String> restartReason() {
    // Checks also cease when the node shuts down, so this covers a self-restart that hangs.
    if (Time.SYSTEM.hiResClockMs() - checkedMs > STUCK_AFTER_MS) {
      return Optional.of("its threads or its shutdown are stuck");
    }
    return voters.isLeftBehind()
        ? Optional.of("its metadata log makes no progress, while the other controllers continue")
        : Optional.empty();
  }

  private synchronized void check() {
    try {
      if (state.isRunning()) {
        checkedMs = Time.SYSTEM.hiResClockMs();
        lookAround();
      }
    } catch (RuntimeException e) { // an exception would cancel all further checks
      if (state.isRunning() && !hasFailed) {
        hasFailed = true;
        LOG.error(
            "A periodic health check failed, so this node's health report may be incomplete.", e);
      }
    }
  }

  private void lookAround() {
    // This is early enough: after a clock jump, the lease takes two seconds to be held again.
    broker.ifPresent(
        parts ->
            parts
                .registration()
                .lease()
                .ignoreClockJump(
                    clock.check(System.currentTimeMillis(), Time.SYSTEM.hiResClockMs())));
    broker.ifPresent(parts -> parts.registration().lease().onSecond(System.currentTimeMillis()));
    broker.ifPresent(parts -> clock.reportAhead(parts.registration().lease().clockAheadMs()));
    ClusterImage image = core.images().current();
    QuorumState quorum = core.log().quorum();
    checkQuorum(image, quorum);
    checkStalls(image, quorum.leader());
    logDirectories().forEach(disks::checkSpace);
    durability.checkFsync(checkedMs);
    durability.checkMinInSync(image, checkedMs);
    links.ifPresent(each -> each.check(image));
    broker
        .filter(parts -> parts.registration().isControllerSilent())
        .map(BrokerParts::lifecycle)
        .ifPresent(lifecycle -> query.ask(() -> lifecycle.tell(BrokerLifecycle.Degraded.INSTANCE)));
    clients.forEach(each -> each.report(core.problems()));
    broker.ifPresent(
        parts ->
            parts
                .coordinators()
                .groups()
                .histories()
                .report(core.problems(), Time.SYSTEM.hiResClockMs()));
    DecisionLog.reportOmitted();
    features.forEach(feature -> feature.check(image));
    if (!core.config().tier().isEnabled() && image.configs() != checkedSettings) {
      checkedSettings = image.configs();
      checkForTieredTopics(image);
    }
    if (broker.isPresent()
        && features.stream()
            .noneMatch(each -> each.taggedHandlers().containsKey(TaggedField.MIRROR_QUERY))) {
      checkForMirrorSources(image);
    }
    if (diskCheck.isDone()) { // a disk that hangs gets one thread at most
      diskCheck = CompletableFuture.runAsync(this::checkDisks, core.blocking());
    }
  }

  private void checkStalls(ClusterImage image, int leader) {
    long unitMs = Complaints.unitMs(core.config().liveness().detectionMs());
    List<Stall> stalls =
        broker.map(parts -> parts.registration().stalls().within(2 * unitMs)).orElse(List.of());
    degradations.check(image, stalls, unitMs);
    boolean isEnabled = core.settings().broker(image).degradesBrokers();
    List<Uuid> hung =
        stalls.stream()
            .filter(each -> isEnabled && each.isProbe() && each.lastsFor(unitMs / 2))
            .map(Stall::directory)
            .toList();
    Path metadata = core.config().directories().metadata();
    boolean isMetadataHung =
        logDirectories().stream()
            .anyMatch(each -> hung.contains(each.id()) && each.path().equals(metadata));
    core.handOver().check(leader, isMetadataHung);
    eviction.ifPresent(
        each -> each.check(image, !hung.isEmpty(), isMetadataHung, System.currentTimeMillis()));
  }

  private void checkQuorum(ClusterImage image, QuorumState quorum) {
    Set<Integer> silent = silent(image, quorum.leader());
    long stalledMs = core.log().stalledMs();
    broker.ifPresent(parts -> parts.registration().lease().setMetadataStalled(stalledMs > 0));
    voters.check(
        quorum,
        stalledMs,
        id -> image.membership().nodes().containsKey(id) && !silent.contains(id),
        Time.SYSTEM.hiResClockMs());
    if (stalledMs == 0) { // frozen metadata says nothing about other nodes
      absences.check(image, quorum.leader(), silent, Set.copyOf(core.refusing()));
    }
  }

  private void checkDisks() {
    metadataDirectory.ifPresent(disks::checkSpace);
    logDirectories().forEach(each -> disks.checkKeptJournal(each.path()));
    storage.ifPresent(watch -> watch.check(core.images().current(), System.currentTimeMillis()));
  }

  /** Only the controller's store is checked when a topic becomes tiered. */
  private void checkForTieredTopics(ClusterImage image) {
    int nodeId = core.config().nodeId();
    // With plugins, a controller has only the enabling setting, and remote storage has no seal.
    boolean needsNone =
        core.config().layers().flag(TierConfig.ENABLE) && TieredTopics.seal(image).isEmpty();
    TieredTopics.needOfStore(image, nodeId)
        .filter(need -> !needsNone)
        .map(text -> new Problem(Problem.Kind.OTHER, nodeId, text))
        .ifPresentOrElse(
            problem -> core.problems().update(NO_STORE, problem),
            () -> core.problems().end(NO_STORE, "No topic uses tiered storage any more."));
  }

  /** Only the broker that serves {@code milena mirror start} is checked when a source is added. */
  private void checkForMirrorSources(ClusterImage image) {
    if (MirrorSource.clusterIds(image).isEmpty()) {
      core.problems().end(NO_SOURCES, null);
    } else {
      int nodeId = core.config().nodeId();
      String text =
          "The cluster has mirrors, which broker %d cannot copy. Restart it with %s."
              .formatted(nodeId, MirrorSource.DIRECTORY_SETTING);
      core.problems().report(NO_SOURCES, new Problem(Problem.Kind.MIRROR, nodeId, text));
    }
  }

  private Set<Integer> silent(ClusterImage image, int leader) {
    if (!core.config().isController()) {
      boolean isSilent = leader >= 0 && broker.orElseThrow().registration().isControllerSilent();
      return isSilent ? Set.of(leader) : Set.of();
    }
    Set<Integer> silent = new HashSet<>();
    Map<Long, Integer> idsByUid = new HashMap<>();
    image.membership().nodes().values().forEach(node -> idsByUid.put(node.uid(), node.id()));
    Cluster cluster = Cluster.get(core.system());
    for (Member member : cluster.state().getMembers()) {
      Integer id = idsByUid.get(member.uniqueAddress().longUid());
      if (id != null && !cluster.failureDetector().isAvailable(member.address())) {
        silent.add(id);
      }
    }
    return silent;
  }
}
