package milena.node.network;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import milena.broker.controller.Controller;
import milena.broker.controller.ControllerGateway;
import milena.broker.controller.NodeProbe;
import milena.broker.controller.RemoteGateway;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.FounderChoice;
import milena.broker.membership.NodeGreeting;
import milena.broker.membership.PortProbe;
import milena.broker.membership.VoterAdmission;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.MetadataFeed;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.RaftEndpoint;
import milena.common.config.QuorumConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.kafka.server.NodeConnections;
import milena.node.settings.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds other voters' actors by configured address, even before the cluster exists. A voter that
 * was added while the cluster ran may not be in the settings; its name is in the metadata. {@link
 * ControllerNames} explains names and addresses.
 */
public final class QuorumPeers {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumPeers.class);

  private final int nodeId;
  private final List<Voter> voters;

  /** False if the voters are those of a formatted directory, whose addresses may be outdated. */
  private final boolean areVotersConfigured;

  private final List<Address> bootstrap;
  private final ControllerNames names;
  private final Address own;
  private final Optional<NodePort> port;
  private final Set<Voter> misplaced = ConcurrentHashMap.newKeySet();
  private final Map<Address, RemoteGateway> gateways = new ConcurrentHashMap<>();
  private final Map<String, ActorRef<?>> known = new ConcurrentHashMap<>();
  private volatile MetadataLog log = new FollowedMetadataLog(failure -> {});

  /** The feed of the latest turn. Only the follower's actor uses it. */
  private Map.Entry<Integer, Address> feed;

  /**
   * @param port secures the connections to other nodes, if they are secure
   */
  public QuorumPeers(NodeConfig config, Optional<NodePort> port) {
    this.nodeId = config.broker().nodeId();
    this.voters = config.voters();
    this.port = port;
    QuorumConfig quorum = config.broker().quorum();
    this.areVotersConfigured = !quorum.voters().isEmpty();
    this.bootstrap = areVotersConfigured ? List.of() : quorum.bootstrap();
    this.own = new Address(config.remoting().host(), config.remoting().port());
    Stream<Address> others =
        voters.stream().filter(each -> each.id() != nodeId).map(Voter::address);
    this.names =
        new ControllerNames(
            Stream.concat(others, otherBootstrapServers().stream()).toList(),
            address -> ask(address, NodeConnections.GREETING));
    names.refresh();
  }

  /** Sends one request of {@link NodeConnections} over a connection of its own. */
  CompletionStage<String> ask(Address address, int request) {
    return port.filter(NodePort::isSecure)
        .map(secure -> secure.ask(address, request))
        .orElseGet(() -> NodeGreeting.PLAIN.ask(address, request));
  }

  /** Where this node connects to the voters. */
  List<Address> voterAddresses() {
    return feeds().stream().map(names::addressOf).toList();
  }

  /** The names of the controllers in this node's settings. */
  public ControllerNames names() {
    return names;
  }

  /**
   * @param blocking resolves host names
   */
  public NodeProbe probe(Executor blocking) {
    return node -> {
      Address address = names.addressOf(new Address(node.host(), node.port()));
      return new PortProbe(blocking)
          .isRefused(address.host(), address.port())
          .thenCompose(
              isRefused ->
                  isRefused && port.isPresent()
                      ? port.get().inbound.haveClosed(node.uid())
                      : CompletableFuture.completedFuture(isRefused));
    };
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
    return nameOfOther(voter)
        .map(name -> gateways.computeIfAbsent(name, same -> gateway(system, name)));
  }

  private RemoteGateway gateway(ActorSystem<?> system, Address name) {
    String parent = "user/" + ControllerGateway.NAME + "/";
    return new RemoteGateway(
        system,
        resolve(system, name, parent + ControllerGateway.REMOTE),
        resolve(system, name, parent + ControllerGateway.REMOTE_LARGE));
  }

  /** The metadata feed of a voter; {@code turn} cycles through the voters. */
  public ActorRef<MetadataFeed.Ask> feed(ActorSystem<?> system, int turn) {
    if (feed == null || feed.getKey() != turn) {
      List<Address> all = feeds();
      feed = Map.entry(turn, all.get(Math.floorMod(turn, all.size())));
    }
    return resolve(system, feed.getValue(), "user/" + MetadataFeed.NAME);
  }

  /** The metadata feeds of the other bootstrap servers. */
  public List<ActorRef<MetadataFeed.Ask>> bootstrapFeeds(ActorSystem<?> system) {
    return otherBootstrapServers().stream()
        .map(
            address ->
                this.<MetadataFeed.Ask>resolve(
                    system, names.nameAt(address), "user/" + MetadataFeed.NAME))
        .toList();
  }

  /** How many other nodes have given their names at the bootstrap servers' addresses. */
  public long runningBootstrapServers() {
    return otherBootstrapServers().stream()
        .flatMap(address -> names.nodeAt(address).stream())
        .filter(node -> node.id() != nodeId)
        .count();
  }

  public List<Address> otherBootstrapServers() {
    return bootstrap.stream().filter(each -> !each.equals(own)).toList();
  }

  /** The first voters or the bootstrap servers, and the voters that were added since. */
  private List<Address> feeds() {
    Set<Address> all = new LinkedHashSet<>();
    voters.forEach(voter -> name(voter.id()).ifPresent(all::add));
    new TreeSet<>(log.voters().keySet()).forEach(id -> name(id).ifPresent(all::add));
    if (voters.isEmpty()) {
      bootstrap.forEach(address -> all.add(names.nameAt(address)));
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

  /** The other voters' {@link FounderChoice} actors, as a view that follows their names. */
  public Map<Integer, ActorRef<FounderChoice.Ask>> founderChoices(ActorSystem<?> system) {
    return new AbstractMap<>() {
      @Override
      public Set<Entry<Integer, ActorRef<FounderChoice.Ask>>> entrySet() {
        Map<Integer, ActorRef<FounderChoice.Ask>> now = new HashMap<>();
        for (int id : ids()) {
          nameOfOther(id)
              .ifPresent(
                  name -> now.put(id, resolve(system, name, "system/" + FounderChoice.NAME)));
        }
        return now.entrySet();
      }
    };
  }

  /** An actor of another voter, if there is such a voter. */
  private <T> Optional<ActorRef<T>> find(ActorSystem<?> system, int voter, String path) {
    return nameOfOther(voter).map(name -> resolve(system, name, "user/" + path));
  }

  private Optional<Address> nameOfOther(int voter) {
    return voter == nodeId ? Optional.empty() : name(voter);
  }

  /** Where this node connects to a voter. */
  public Optional<Address> address(int voter) {
    return name(voter).map(names::addressOf);
  }

  /** A voter's name, from the most recent source that has one. */
  private Optional<Address> name(int voter) {
    Optional<Address> listed =
        voters.stream().filter(each -> each.id() == voter).findFirst().map(this::nameOfListed);
    if (areVotersConfigured && listed.isPresent()) {
      return listed;
    }
    Optional<Address> name =
        names
            .nameOf(voter)
            .or(
                () ->
                    Optional.ofNullable(log.image().membership().nodes().get(voter))
                        .map(run -> new Address(run.host(), run.port())))
            .or(() -> listed)
            .or(() -> Address.parse(log.voters().getOrDefault(voter, "")));
    if (name.isEmpty() && voter >= 0) {
      names.refresh();
    }
    return name;
  }

  /** Another node at a voter's address is not that voter: it would vote twice. */
  private Address nameOfListed(Voter voter) {
    Voter there = names.nodeAt(voter.address()).orElse(voter);
    if (there.id() == voter.id()) {
      return there.address();
    }
    if (misplaced.add(voter)) {
      LOG.warn(
          "Node {} listens at {}, which is configured as the address of controller {}. Correct"
              + " controller.quorum.voters.",
          there.id(),
          voter.address(),
          voter.id());
    }
    return voter.address();
  }

  @SuppressWarnings("unchecked") // The caller knows the actor's message type.
  private <T> ActorRef<T> resolve(ActorSystem<?> system, Address name, String path) {
    return (ActorRef<T>)
        known.computeIfAbsent(
            name + "/" + path,
            any ->
                ActorRefResolver.get(system).resolveActorRef(ActorAddresses.of(name) + "/" + path));
  }
}
