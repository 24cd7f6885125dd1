package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import milena.broker.controller.Controller;
import milena.common.OutageLog;
import milena.metadata.MemberNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the members that keep others from joining the Akka cluster, if this node is the {@link
 * GossipHub}. A join needs every member to have seen it, and none to report another as unreachable.
 * The controller finds silent nodes by itself; this actor finds the rest.
 *
 * <p>A node is removed through the controller after a few sessions, and restarts. A client is not
 * in the metadata, and is downed directly: after a few seconds if it is unreachable or a node
 * waits.
 *
 * <p>If most nodes have not seen the gossip, the hub is slow, and restarts would make that worse.
 * The exception is a broker that stands in as the hub: it may be cut off from the others, and
 * restarts itself.
 */
public final class JoinBlockers extends AbstractActorWithTimers {
  private static final Logger LOG = LoggerFactory.getLogger(JoinBlockers.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int CHECKS_PER_SESSION_MIN = 3;

  /** Long sessions rely on the probes that find a crashed node, and clients get none. */
  private static final int CLIENT_CHECKS_MAX = 5;

  /** By then the controller has removed the nodes that are silent, and slow ones have responded. */
  private static final int SESSIONS_MAX = 4;

  private static final String CLIENT = "client";

  private enum Due {
    CHANGED,
    CHECK
  }

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final GossipHub hub;
  private final long checksPerSession;
  private final akka.actor.typed.ActorRef<Controller.Command> controller;
  private final OutageLog outages;

  /** Consecutive failed checks of each member. Unlike a clock, they omit this node's own pauses. */
  private Map<Long, Integer> failedChecks = Map.of();

  /** Each node runs one. */
  public static Props props(
      GossipHub hub,
      Duration session,
      akka.actor.typed.ActorRef<Controller.Command> controller,
      OutageLog outages) {
    return Props.create(
        JoinBlockers.class, () -> new JoinBlockers(hub, session, controller, outages));
  }

  private JoinBlockers(
      GossipHub hub,
      Duration session,
      akka.actor.typed.ActorRef<Controller.Command> controller,
      OutageLog outages) {
    this.hub = hub;
    this.checksPerSession = Math.max(CHECKS_PER_SESSION_MIN, session.dividedBy(CHECK_INTERVAL));
    this.controller = controller;
    this.outages = outages;
    ActorRef self = getSelf();
    hub.onChange(() -> self.tell(Due.CHANGED, ActorRef.noSender()));
    cluster.subscribe(self, ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Due.CHECK, due -> check(cluster.state()))
        .matchAny(change -> checkSoon())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  private void checkSoon() {
    if (!getTimers().isTimerActive(Due.CHECK)) {
      getTimers().startSingleTimer(Due.CHECK, Due.CHECK, CHECK_INTERVAL);
    }
  }

  private void check(CurrentClusterState state) {
    List<Member> members =
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(member -> member.status() != MemberStatus.down())
            .toList();
    boolean isJoinPending =
        hub.isNodeJoining()
            || members.stream().anyMatch(member -> member.status() == MemberStatus.joining());
    boolean hasClients = members.stream().anyMatch(member -> member.hasRole(CLIENT));
    if (!hub.isAt(cluster) || !isJoinPending && !hasClients) {
      failedChecks = Map.of();
      return;
    }
    List<Member> nodes =
        members.stream()
            .filter(member -> !member.hasRole(CLIENT) && member.status() != MemberStatus.joining())
            .toList();
    Set<Long> behind = isJoinPending ? behind(members, state) : Set.of();
    long nodesBehind = nodes.stream().filter(node -> behind.contains(uidOf(node))).count();
    boolean isHubSlow = 2 * nodesBehind > nodes.size() && !hub.isControllerJoining();
    Map<Long, Integer> failed = new HashMap<>();
    for (Member member : members) {
      boolean fails =
          !isHubSlow && behind.contains(uidOf(member))
              || member.hasRole(CLIENT)
                  && (isUnreachable(member, state) || isJoinPending && misreports(member, nodes));
      if (fails) {
        failed.put(uidOf(member), failedChecks.getOrDefault(uidOf(member), 0) + 1);
      }
    }
    failedChecks = failed;
    downClients(members, state);
    removeNodes();
    checkSoon();
  }

  /** The uids of the members that have not seen this node's gossip. One that joins need not. */
  private static Set<Long> behind(List<Member> members, CurrentClusterState state) {
    return members.stream()
        .filter(member -> member.status() != MemberStatus.joining())
        .filter(member -> !state.getSeenBy().contains(member.address()))
        .map(JoinBlockers::uidOf)
        .collect(Collectors.toSet());
  }

  private boolean isUnreachable(Member client, CurrentClusterState state) {
    return !isHeard(client) || state.getUnreachable().contains(client);
  }

  private boolean misreports(Member client, List<Member> nodes) {
    var reported = cluster.readView().reachability().allUnreachableFrom(client.uniqueAddress());
    return nodes.stream()
        .anyMatch(node -> isHeard(node) && reported.contains(node.uniqueAddress()));
  }

  private boolean isHeard(Member member) {
    return cluster.failureDetector().isAvailable(member.address());
  }

  /** A client that is merely slow gets as long as a node, unless a node waits for it. */
  private void downClients(List<Member> members, CurrentClusterState state) {
    boolean isNodeJoining = hub.isNodeJoining();
    for (Member member : members) {
      long limit =
          isNodeJoining || isUnreachable(member, state)
              ? Math.min(checksPerSession, CLIENT_CHECKS_MAX)
              : SESSIONS_MAX * checksPerSession;
      if (member.hasRole(CLIENT) && failedChecks.getOrDefault(uidOf(member), 0) >= limit) {
        outages.log(
            LOG,
            "Removing the client at {}: it is silent or can't reach all members, so no node could join",
            ActorAddresses.nameOf(member.address()));
        cluster.down(member.address());
      }
    }
  }

  private void removeNodes() {
    List<MemberNode> nodes =
        hub.log().image().membership().nodes().values().stream()
            .filter(MemberNode::joined)
            .toList();
    List<MemberNode> blockers =
        nodes.stream()
            .filter(
                node -> failedChecks.getOrDefault(node.uid(), 0) >= SESSIONS_MAX * checksPerSession)
            .toList();
    if (blockers.isEmpty()) {
      return;
    }
    failedChecks = Map.of();
    List<MemberNode> smallerSide =
        2 * blockers.size() > nodes.size() ? hub.current().stream().toList() : blockers;
    outages.log(
        LOG,
        "No node can join, because the nodes {} don't acknowledge this node's gossip; check their milena.remote.port. Restarting the nodes {}",
        blockers.stream().map(MemberNode::id).toList(),
        smallerSide.stream().map(MemberNode::id).toList());
    for (MemberNode node : smallerSide) {
      controller.tell(
          new Controller.NodeEnds(
              node.id(), node.uid(), Adapter.toTyped(getContext().getSystem()).ignoreRef()));
    }
  }

  private static long uidOf(Member member) {
    return member.uniqueAddress().longUid();
  }
}
