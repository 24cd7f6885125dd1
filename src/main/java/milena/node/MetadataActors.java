package milena.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.typed.Cluster;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import milena.broker.controller.Controller;
import milena.broker.controller.ControllerCounts;
import milena.broker.controller.ControllerFactory;
import milena.broker.controller.ControllerGateway;
import milena.broker.controller.ControllerGauges;
import milena.broker.controller.ControllerSettings;
import milena.broker.controller.MetadataSubscriber;
import milena.broker.membership.ClusterMember;
import milena.broker.membership.PortProbe;
import milena.broker.membership.QuorumJoin;
import milena.broker.membership.VoterAdmission;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.JoiningMetadataLog;
import milena.broker.raft.MetadataFeed;
import milena.broker.raft.MetadataFollower;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.MetadataLogs;
import milena.broker.raft.QuorumGauges;
import milena.broker.raft.QuorumTraffic;
import milena.broker.raft.RaftEndpoint;
import milena.broker.raft.RatisMetadataLog;
import milena.common.Problem;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.common.config.SettingsRules;
import milena.common.config.ThrottleConfig;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.ElectionRules;
import milena.metadata.decision.Policies;
import milena.metadata.decision.TopicDecisions.TopicDefaults;
import milena.metrics.Metrics;

/**
 * Starts the actors around the metadata log: images, controller gateway, and replication of the
 * log. They are children of the {@link NodeGuardian}, which alone calls this class.
 */
final class MetadataActors {
  private final ActorContext<NodeGuardian.Command> context;
  private final NodeConfig config;
  private final QuorumPeers peers;
  private final Directories directories;
  private final Policies policies;
  private final Executor blocking;
  private final ControllerCounts counts = new ControllerCounts();

  MetadataActors(
      ActorContext<NodeGuardian.Command> context,
      NodeConfig config,
      QuorumPeers peers,
      Directories directories,
      Policies policies,
      Executor blocking) {
    this.context = context;
    this.config = config;
    this.peers = peers;
    this.directories = directories;
    this.policies = policies;
    this.blocking = blocking;
  }

  /**
   * Called when the metadata log is open: starts the images and the gateway.
   *
   * @param founding the events that give a new cluster its users and feature levels
   */
  NodeCore begin(MetadataLog log, List<MetadataEvent> founding) {
    MetadataLogs.provide(context.getSystem(), log);
    ImageSource images =
        MetadataSubscriber.start(log, behavior -> spawn(behavior, "metadata-subscriber"));
    peers.learnFrom(log);
    EffectiveSettings settings = new EffectiveSettings(config.broker(), images);
    images.subscribe(
        (old, now) -> {
          if (old.configs() != now.configs()) {
            config.remarks().tell(settings.read(now));
          }
        });
    return new NodeCore(
        context.getSystem(),
        config.broker(),
        log,
        images,
        settings,
        spawn(gateway(log, founding), ControllerGateway.NAME),
        blocking,
        ConcurrentHashMap.newKeySet(),
        metrics(log),
        config.problems());
  }

  private Metrics metrics(MetadataLog log) {
    Metrics metrics = new Metrics();
    metrics.add(new DiskTraffic());
    metrics.add(QuorumTraffic.of(context.getSystem()));
    metrics.add(new NodeGauges(log, System.currentTimeMillis()));
    int nodeId = config.broker().nodeId();
    metrics.add(new QuorumGauges(nodeId, log, System::currentTimeMillis, counts.commitTimes()));
    if (config.broker().isController()) {
      metrics.add(new ControllerGauges(nodeId, log, counts));
    }
    return metrics;
  }

  /**
   * Starts replication: voters take part and serve others, other nodes read.
   *
   * @param onRefused called from an actor's thread when another node has this id
   */
  void replicate(NodeCore core, Consumer<String> onRefused) {
    if (core.log() instanceof RatisMetadataLog voter) {
      vote(voter, core.images(), onRefused);
    } else if (core.log() instanceof FollowedMetadataLog followed) {
      follow(followed);
    } else if (core.log() instanceof JoiningMetadataLog joining) {
      vote(joining.voter(), core.images(), onRefused);
      follow(joining.followed());
      MemberNode run =
          ClusterMember.runOf(config.broker().nodeId(), Cluster.get(context.getSystem()));
      spawn(
          QuorumJoin.create(joining, run, core.controller(), config.broker().quorum().autoJoin()),
          "quorum-join");
    }
  }

  private void vote(RatisMetadataLog voter, ImageSource images, Consumer<String> onRefused) {
    spawn(admission(voter, images, onRefused), VoterAdmission.NAME);
    spawn(RaftEndpoint.create(voter, directories::clusterId), RaftEndpoint.NAME);
    spawn(MetadataFeed.create(voter, blocking), MetadataFeed.NAME);
  }

  private void follow(FollowedMetadataLog followed) {
    spawn(
        MetadataFollower.create(
            followed,
            turn -> peers.feed(context.getSystem(), turn),
            config.broker().nodeId(),
            blocking),
        MetadataFollower.NAME);
  }

  private Behavior<Controller.Command> gateway(MetadataLog log, List<MetadataEvent> founding) {
    BrokerConfig settings = config.broker();
    LogConfig topicDefaults = settings.logConfig(Map.of());
    ControllerSettings controllerSettings =
        new ControllerSettings(
            directories.clusterId(),
            founding,
            new TopicDefaults(
                settings.topics().partitions(), settings.topics().replicationFactor()),
            Duration.ofMillis(settings.liveness().sessionMs()),
            new ElectionRules(
                topicDefaults.minInSyncReplicas(), topicDefaults.uncleanLeaderElection()),
            policies,
            settings.leaderBalance(),
            ThrottleConfig.of(settings.layers()).ofMutations(),
            SharedSettings.of(settings),
            Duration.ofMillis(settings.tokens().checkMs()));
    PortProbe probe = new PortProbe(blocking);
    return ControllerGateway.create(
        log,
        ControllerFactory.of(
            controllerSettings,
            new SettingsRules(settings),
            () -> System.nanoTime() / 1_000_000,
            new SecureRandom(),
            probe,
            counts),
        Duration.ofMillis(settings.quorum().requestTimeoutMs()),
        voter -> peers.gateway(context.getSystem(), voter),
        probe);
  }

  private Behavior<VoterAdmission.Ask> admission(
      RatisMetadataLog log, ImageSource images, Consumer<String> onRefused) {
    ActorSystem<?> system = context.getSystem();
    return VoterAdmission.create(
        log,
        ClusterMember.runOf(config.broker().nodeId(), Cluster.get(system)),
        peers.others(system),
        voter -> peers.remoteCommands(system, voter),
        images,
        !directories.holdPartitions(),
        new VoterAdmission.Listener() {
          @Override
          public void onWaiting(String why) {
            if (why == null) {
              config.problems().end("voter", null);
            } else {
              config
                  .problems()
                  .report(
                      "voter", new Problem(Problem.Kind.STARTING, config.broker().nodeId(), why));
            }
          }

          /** Kafka's add-controller reads the cluster's id from the waiting node's directory. */
          @Override
          public void onAccepted(String clusterId) {
            blocking.execute(
                () -> {
                  try {
                    directories.join(clusterId);
                  } catch (CannotStart e) {
                    onRefused.accept(e.getMessage());
                  }
                });
          }

          @Override
          public void onRefused(String why) {
            onRefused.accept(why);
          }
        });
  }

  /**
   * Completes with the cluster's id when the metadata contains this run. Before that the cluster
   * may refuse the node, which must not change its directories yet.
   */
  CompletableFuture<String> clusterJoined(ImageSource images) {
    MemberNode run =
        ClusterMember.runOf(config.broker().nodeId(), Cluster.get(context.getSystem()));
    CompletableFuture<String> joined = new CompletableFuture<>();
    ImageSource.Subscription untilJoined =
        images.subscribe(
            (old, now) -> {
              if (now.membership().isPresent(run.id(), run.uid())) {
                now.clusterId().ifPresent(joined::complete);
              }
            });
    joined.thenRun(untilJoined::cancel);
    return joined;
  }

  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> part = context.spawn(behavior, name);
    context.watch(part);
    return part;
  }
}
