package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.QuarantinedEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import milena.metadata.MembershipImage;
import scala.Option;

/**
 * Downs the nodes whose removal the controller has committed, if this node is the {@link
 * GossipHub}. If every node did, each would create a conflicting version of the gossip.
 */
public final class CommittedDowning extends AbstractActorWithTimers {
  private static final Duration PAUSE_PER_MEMBER = Duration.ofMillis(200);

  private enum Due {
    CHECK
  }

  private final ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();
  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final GossipHub hub;

  /** Each quarantine makes a new version of the gossip, which all members must acknowledge. */
  private Set<Member> quarantined = Set.of();

  /** Each node runs one. */
  public static Props props(GossipHub hub) {
    return Props.create(CommittedDowning.class, () -> new CommittedDowning(hub));
  }

  private CommittedDowning(GossipHub hub) {
    this.hub = hub;
    ActorRef self = getSelf();
    hub.onChange(() -> self.tell(Due.CHECK, ActorRef.noSender()));
    cluster.subscribe(self, ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(CurrentClusterState.class, this::check)
        .matchAny(change -> requestState())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  /** {@link Cluster#state} may lag behind the event. */
  private void requestState() {
    if (hub.isAt(cluster)) {
      cluster.sendCurrentClusterState(getSelf());
    }
  }

  private void check(CurrentClusterState state) {
    MembershipImage membership = hub.log().image().membership();
    // Each round of downing costs messages to all members, so a series of crashes shares few.
    boolean mayDown = hub.isNodeJoining() || !getTimers().isTimerActive(Due.CHECK);
    Set<Member> downed = new HashSet<>();
    for (Member member : state.getMembers()) {
      if (member.status() == MemberStatus.down()) {
        downed.add(member);
      } else if (mayDown && isUnwanted(member, membership)) {
        cluster.down(member.address());
        Duration pause = PAUSE_PER_MEMBER.multipliedBy(state.members().size());
        getTimers().startSingleTimer(Due.CHECK, Due.CHECK, pause);
      }
    }
    downed.stream().filter(member -> !quarantined.contains(member)).forEach(this::quarantine);
    quarantined = downed;
  }

  /** During an upgrade, a node of 0.7 may still admit an application. */
  private static boolean isUnwanted(Member member, MembershipImage membership) {
    return membership.isGone(member.uniqueAddress().longUid())
        || member.hasRole(JoinMailbox.APPLICATION);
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
}
