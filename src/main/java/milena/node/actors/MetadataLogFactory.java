package milena.node.actors;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.broker.membership.FounderChoice;
import milena.broker.raft.ActorTransport;
import milena.broker.raft.ExistingCluster;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.ImportedLog;
import milena.broker.raft.JoiningMetadataLog;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.RaftRpc;
import milena.broker.raft.RaftSettings;
import milena.broker.raft.RatisMetadataLog;
import milena.broker.raft.disk.ForkedLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.node.network.QuorumPeers;

/** Opens a node's metadata log: a voter's on controllers, a follower's on other nodes. */
public final class MetadataLogFactory {
  private final BrokerConfig config;
  private final QuorumPeers peers;
  private final Supplier<Optional<String>> clusterId;
  private final Optional<ImportedLog> imported;
  private final CompletableFuture<ActorSystem<?>> system = new CompletableFuture<>();
  private final CompletableFuture<Integer> founder = new CompletableFuture<>();

  /**
   * @param clusterId the cluster of this node's directories, if any
   */
  public MetadataLogFactory(
      BrokerConfig config, QuorumPeers peers, Supplier<Optional<String>> clusterId)
      throws IOException {
    this.config = config;
    this.peers = peers;
    this.clusterId = clusterId;
    this.imported =
        config.isController()
            ? ImportedLog.find(config.directories().metadata())
            : Optional.empty();
  }

  /**
   * @param onFailure called when this node can't continue
   */
  public MetadataLog open(Consumer<Throwable> onFailure) throws IOException {
    if (!config.isController()) {
      return new FollowedMetadataLog(onFailure);
    }
    if (imported.isPresent() && imported.get().founder() == ImportedLog.UNKNOWN) {
      imported.get().settle(await(founder), config.nodeId());
    }
    if (peers.ids().size() == 1
        && !peers.otherBootstrapServers().isEmpty()
        && !RatisMetadataLog.exists(config.directories().metadata())) {
      requireNoCluster(await(system));
    }
    if (peers.ids().size() == 1
        && ForkedLog.isMarked(config.directories().metadata().resolve(RaftSettings.DIRECTORY))) {
      throw new StartFailure(
          "The cluster has continued without this controller's metadata, but the settings name no other controller to join. List all controllers in controller.quorum.voters or controller.quorum.bootstrap.servers.");
    }
    RaftSettings settings =
        new RaftSettings(
            config.nodeId(),
            peers.ids(),
            config.directories().metadata(),
            config.quorum().electionTimeoutMs());
    CompletableFuture<RatisMetadataLog> opened = new CompletableFuture<>();
    CompletableFuture<RaftRpc.Transport> transport =
        system.thenCombine(
            opened,
            (actorSystem, log) ->
                new ActorTransport(
                    actorSystem,
                    peer -> peers.raft(actorSystem, peer),
                    clusterId,
                    settings.requestTimeout(),
                    log::image));
    RatisMetadataLog voter =
        RatisMetadataLog.start(
            settings,
            (peer, kind, request) -> await(transport).call(peer, kind, request),
            onFailure);
    opened.complete(voter);
    return peers.ids().isEmpty()
        ? new JoiningMetadataLog(voter, new FollowedMetadataLog(onFailure))
        : voter;
  }

  private void requireNoCluster(ActorSystem<?> actorSystem) {
    if (ExistingCluster.isServedBy(
        () -> peers.bootstrapFeeds(actorSystem),
        peers::runningBootstrapServers,
        actorSystem.scheduler())) {
      throw new StartFailure(
          "This controller is formatted to create a new cluster, but another node in"
              + " controller.quorum.bootstrap.servers already belongs to a cluster. To join it, format"
              + " an empty directory with --no-initial-controllers instead of --standalone.");
    }
  }

  /** Provides the actor system; until then, requests to other voters wait. */
  public void connect(ActorSystem<?> actorSystem) {
    system.complete(actorSystem);
    imported.ifPresent(
        log ->
            actorSystem.systemActorOf(
                FounderChoice.create(
                    new FounderChoice.Claim(
                        config.nodeId(),
                        clusterId.get().orElseThrow(),
                        log.end().leaderEpoch(),
                        log.end().offset(),
                        log.founder()),
                    peers.founderChoices(actorSystem),
                    founder),
                FounderChoice.NAME,
                Props.empty()));
  }

  /** Ends {@link #open} if it waits for other controllers. */
  public void giveUp(Throwable why) {
    founder.completeExceptionally(why);
    system.completeExceptionally(why);
  }

  private static <T> T await(CompletableFuture<T> future) throws IOException {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted while the metadata log was being opened", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }
}
