package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.QuarantinedEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import milena.broker.controller.Controller;
import milena.common.OutageLog;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Downs members of the Akka cluster, if this node is the {@link GossipHub}. If every node did, each
 * would create a conflicting version of the gossip.
 *
 * <p>A node is downed when the controller has committed its removal, and never otherwise. Clients
 * are not in the metadata. One is downed when it has been unreachable for a few seconds, or has
 * kept a node from joining for that long.
 *
 * <p>The controller's own node joins through a broker, which may be cut off from other brokers.
 * That broker then asks the controller to remove the smaller side, whose nodes restart and join
 * through the controller.
 */
public final class CommittedDowning extends AbstractActorWithTimers {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedDowning.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration DOWNING_PAUSE_PER_MEMBER = Duration.ofMillis(200);
  private static final int CHECKS_MIN = 3;

  /** Long sessions rely on the probes that find a crashed node, and clients get none. */
  private static final int CLIENT_CHECKS_MAX = 5;

  /** By then the controller has removed the nodes that are silent, and slow ones have responded. */
  private static final int SESSIONS_UNTIL_CUT_OFF = 4;

  private static final String CLIENT = "client";

  private enum Due {
    REMOVALS,
    BLOCKERS
  }

  private final ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();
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
        CommittedDowning.class, () -> new CommittedDowning(hub, session, controller, outages));
  }

  private CommittedDowning(
      GossipHub hub,
      Duration session,
      akka.actor.typed.ActorRef<Controller.Command> controller,
      OutageLog outages) {
    this.hub = hub;
    this.checksPerSession = Math.max(CHECKS_MIN, session.dividedBy(CHECK_INTERVAL));
    this.controller = controller;
    this.outages = outages;
    ActorRef self = getSelf();
    hub.onChange(() -> self.tell(Due.REMOVALS, ActorRef.noSender()));
    cluster.subscribe(self, ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Due.BLOCKERS, due -> checkBlockers(cluster.state()))
        .match(CurrentClusterState.class, this::checkRemovals)
        .matchAny(change -> requestState())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  private boolean isHub() {
    return hub.current()
        .filter(node -> node.uid() == cluster.selfUniqueAddress().longUid())
        .isPresent();
  }

  /** {@link Cluster#state} may lag behind the event. */
  private void requestState() {
    if (isHub()) {
      cluster.sendCurrentClusterState(getSelf());
    }
  }

  private void checkRemovals(CurrentClusterState state) {
    MembershipImage membership = hub.log().image().membership();
    // Each round of downing costs messages to all members, so a series of crashes shares few.
    boolean mayDown = isNodeJoining() || !getTimers().isTimerActive(Due.REMOVALS);
    for (Member member : state.getMembers()) {
      if (member.status() == MemberStatus.down()) {
        quarantine(member);
      } else if (mayDown && membership.isGone(member.uniqueAddress().longUid())) {
        cluster.down(member.address());
        Duration pause = DOWNING_PAUSE_PER_MEMBER.multipliedBy(state.members().size());
        getTimers().startSingleTimer(Due.REMOVALS, Due.REMOVALS, pause);
      }
    }
    boolean mayBeBlocked =
        isControllerJoining() || state.members().exists(member -> member.hasRole(CLIENT));
    if (mayBeBlocked && !getTimers().isTimerActive(Due.BLOCKERS)) {
      getTimers().startSingleTimer(Due.BLOCKERS, Due.BLOCKERS, CHECK_INTERVAL);
    }
  }

  /**
   * Remoting then tells the member that it is downed, when it returns from a pause or a
   * disconnection. The event marks it as terminated, without which Akka would not remove it.
   */
  private void quarantine(Member downed) {
    if (!downed.uniqueAddress().equals(cluster.selfUniqueAddress())
        && system.provider() instanceof RemoteActorRefProvider remoting) {
      long uid = downed.uniqueAddress().longUid();
      remoting.quarantine(downed.address(), Option.apply((Object) uid), "downed");
      system.eventStream().publish(new QuarantinedEvent(new UniqueAddress(downed.address(), uid)));
    }
  }

  private boolean isNodeJoining() {
    return nodes().stream().anyMatch(node -> !node.joined());
  }

  private boolean isControllerJoining() {
    return nodes().stream()
        .anyMatch(node -> !node.joined() && node.id() == hub.log().quorum().leader());
  }

  private Collection<MemberNode> nodes() {
    return hub.log().image().membership().nodes().values();
  }

  private void checkBlockers(CurrentClusterState state) {
    boolean isNodeJoining = isNodeJoining();
    boolean isControllerJoining = isControllerJoining();
    Map<Long, Integer> failed = new HashMap<>();
    for (Member member : isHub() ? state.getMembers() : List.<Member>of()) {
      boolean fails =
          member.hasRole(CLIENT)
              ? isUnreachable(member, state) || isNodeJoining && blocksJoins(member, state)
              : isControllerJoining && !state.getSeenBy().contains(member.address());
      if (fails && member.status() != MemberStatus.down()) {
        long uid = member.uniqueAddress().longUid();
        failed.put(uid, failedChecks.getOrDefault(uid, 0) + 1);
        if (member.hasRole(CLIENT)
            && failed.get(uid) >= Math.min(checksPerSession, CLIENT_CHECKS_MAX)) {
          outages.log(
              LOG,
              "Removing the client at {}: it is silent or can't reach all members, so no node could join",
              ActorAddresses.nameOf(member.address()));
          cluster.down(member.address());
        }
      }
    }
    failedChecks = failed;
    removeCutOffNodes();
    requestState();
  }

  private void removeCutOffNodes() {
    List<MemberNode> members = nodes().stream().filter(MemberNode::joined).toList();
    List<MemberNode> cutOff =
        members.stream()
            .filter(
                node ->
                    failedChecks.getOrDefault(node.uid(), 0)
                        >= SESSIONS_UNTIL_CUT_OFF * checksPerSession)
            .toList();
    if (cutOff.isEmpty()) {
      return;
    }
    failedChecks = Map.of();
    List<MemberNode> smaller =
        2 * cutOff.size() > members.size() ? hub.current().stream().toList() : cutOff;
    outages.log(
        LOG,
        "The controller's node can't join, because this node can't reach the milena.remote.port of the nodes {}. Restarting the nodes {}",
        cutOff.stream().map(MemberNode::id).toList(),
        smaller.stream().map(MemberNode::id).toList());
    for (MemberNode node : smaller) {
      controller.tell(
          new Controller.NodeEnds(node.id(), node.uid(), Adapter.toTyped(system).ignoreRef()));
    }
  }

  private boolean isUnreachable(Member client, CurrentClusterState state) {
    return !isHeard(client) || state.getUnreachable().contains(client);
  }

  /** A join needs every member to have seen it, and none to report another one as unreachable. */
  private boolean blocksJoins(Member client, CurrentClusterState state) {
    var reported = cluster.readView().reachability().allUnreachableFrom(client.uniqueAddress());
    return !state.getSeenBy().contains(client.address())
        || StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(member -> !member.hasRole(CLIENT) && isHeard(member))
            .anyMatch(node -> reported.contains(node.uniqueAddress()));
  }

  private boolean isHeard(Member member) {
    return cluster.failureDetector().isAvailable(member.address());
  }
}
