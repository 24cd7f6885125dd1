package milena.node.network;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import milena.broker.controller.Controller;
import milena.broker.controller.ControllerGateway;
import milena.broker.controller.RemoteGateway;
import milena.broker.membership.FounderChoice;
import milena.broker.membership.VoterAdmission;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.MetadataFeed;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.RaftEndpoint;
import milena.common.config.QuorumConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.node.settings.NodeConfig;

/**
 * Finds other voters' actors by configured address, even before the cluster exists. A voter that
 * was added while the cluster ran may not be in the settings; its address is in the metadata.
 */
public final class QuorumPeers {
  private final int nodeId;
  private final List<Voter> voters;

  private final BootstrapServers bootstrap;
  private final Address own;
  private final Map<String, ActorRef<?>> known = new ConcurrentHashMap<>();
  private volatile MetadataLog log = new FollowedMetadataLog(failure -> {});

  /** The feed of the latest turn. Only the follower's actor uses it. */
  private Map.Entry<Integer, Address> feed;

  /**
   * @param port asks the bootstrap servers; a node that has a list of voters needs none
   */
  public QuorumPeers(NodeConfig config, Optional<NodePort> port) {
    this.nodeId = config.broker().nodeId();
    this.voters = config.voters();
    QuorumConfig quorum = config.broker().quorum();
    this.bootstrap =
        new BootstrapServers(
            quorum.voters().isEmpty() ? quorum.bootstrap() : List.of(),
            address -> port.orElseThrow().identify(address));
    this.own = new Address(config.remoting().host(), config.remoting().port());
  }

  /** Provides the metadata log, as soon as it is open. */
  public void learnFrom(MetadataLog opened) {
    log = opened;
  }

  /** The ids of the first voters; none if this node knows only bootstrap servers. */
  public List<Integer> ids() {
    return voters.stream().map(Voter::id).toList();
  }

  /** The endpoint of another voter. */
  public Optional<ActorRef<RaftEndpoint.Call>> raft(ActorSystem<?> system, String peer) {
    return find(system, Integer.parseInt(peer), RaftEndpoint.NAME);
  }

  /** The actor of another voter that receives small commands for the controller. */
  public Optional<ActorRef<Controller.Command>> remoteCommands(ActorSystem<?> system, int voter) {
    return find(system, voter, ControllerGateway.NAME + "/" + ControllerGateway.REMOTE);
  }

  /** The gateway of another voter, for commands of any size. */
  public Optional<RemoteGateway> gateway(ActorSystem<?> system, int voter) {
    Optional<ActorRef<Controller.Command>> large =
        find(system, voter, ControllerGateway.NAME + "/" + ControllerGateway.REMOTE_LARGE);
    return remoteCommands(system, voter)
        .map(remoteCommands -> new RemoteGateway(system, remoteCommands, large.orElseThrow()));
  }

  /** The metadata feed of a voter; {@code turn} cycles through the voters. */
  public ActorRef<MetadataFeed.Ask> feed(ActorSystem<?> system, int turn) {
    if (feed == null || feed.getKey() != turn) {
      List<Address> all = feeds();
      feed = Map.entry(turn, all.get(Math.floorMod(turn, all.size())));
    }
    return resolve(system, feed.getValue(), "user/" + MetadataFeed.NAME);
  }

  /** The first voters or the bootstrap servers, and the voters that were added since. */
  private List<Address> feeds() {
    Set<Address> all = new LinkedHashSet<>();
    voters.forEach(voter -> all.add(voter.address()));
    new TreeSet<>(log.voters().keySet()).forEach(id -> address(id).ifPresent(all::add));
    if (voters.isEmpty()) {
      all.addAll(bootstrap.addresses());
    }
    if (all.size() > 1) {
      all.remove(own);
    }
    return List.copyOf(all);
  }

  /** The other voters' {@link VoterAdmission} actors. */
  public VoterAdmission.Others others(ActorSystem<?> system) {
    return new VoterAdmission.Others(
        ids().stream().filter(id -> id != nodeId).toList(),
        id -> find(system, id, VoterAdmission.NAME));
  }

  /** The other voters' {@link FounderChoice} actors. */
  public Map<Integer, ActorRef<FounderChoice.Ask>> founderChoices(ActorSystem<?> system) {
    return voters.stream()
        .filter(voter -> voter.id() != nodeId)
        .collect(
            Collectors.toMap(
                Voter::id,
                voter -> resolve(system, voter.address(), "system/" + FounderChoice.NAME)));
  }

  /** An actor of another voter, if there is such a voter. */
  private <T> Optional<ActorRef<T>> find(ActorSystem<?> system, int voter, String path) {
    return voter == nodeId
        ? Optional.empty()
        : address(voter).map(address -> resolve(system, address, "user/" + path));
  }

  /**
   * A voter's address: as configured, or that of its present run, or as stored with the voters, or
   * as it tells.
   */
  public Optional<Address> address(int voter) {
    return voters.stream()
        .filter(each -> each.id() == voter)
        .map(Voter::address)
        .findFirst()
        .or(
            () ->
                Optional.ofNullable(log.image().membership().nodes().get(voter))
                    .map(run -> new Address(run.host(), run.port())))
        .or(() -> Address.parse(log.voters().getOrDefault(voter, "")))
        .or(() -> bootstrap.address(voter));
  }

  @SuppressWarnings("unchecked") // The caller knows the actor's message type.
  private <T> ActorRef<T> resolve(ActorSystem<?> system, Address address, String path) {
    String whole = "akka://%s@%s/%s".formatted(NodeSystem.NAME, address, path);
    return (ActorRef<T>)
        known.computeIfAbsent(whole, ActorRefResolver.get(system)::resolveActorRef);
  }
}
