package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Gossip;
import akka.cluster.GossipEnvelope;
import akka.cluster.GossipStatus;
import akka.cluster.InternalClusterAction;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.VectorClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import scala.collection.immutable.TreeSet;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Completes the joins that wait for a silent or busy member, if this node is the {@link GossipHub}.
 * Akka's leader admits a member, and removes that member's earlier run, only when all members have
 * seen the change. That protects cluster singletons, but a node's shards are its own. So this actor
 * takes both steps in the leader's place, and the others get them as ordinary gossip.
 *
 * <p>The gossip is internal to the Akka version that Milena is built with; a test checks that this
 * works.
 */
public final class OverdueJoins extends AbstractActorWithTimers {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private enum Due {
    CHANGED,
    CHECK
  }

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final GossipHub hub;
  private final UniqueAddress self = cluster.selfUniqueAddress();

  /** The members that were joining or down at the last check. */
  private Set<Member> waiting = Set.of();

  /** Those that were so at two checks in a row, until the gossip arrives. */
  private Set<Member> overdue = Set.of();

  /** Each node runs one. */
  public static Props props(GossipHub hub) {
    return Props.create(OverdueJoins.class, () -> new OverdueJoins(hub));
  }

  private OverdueJoins(GossipHub hub) {
    this.hub = hub;
    ActorRef actor = getSelf();
    hub.onChange(() -> actor.tell(Due.CHANGED, ActorRef.noSender()));
    cluster.subscribe(actor, ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(GossipEnvelope.class, this::complete)
        .matchEquals(Due.CHECK, due -> onDue())
        .matchAny(change -> checkSoon())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  private void onDue() {
    if (check(cluster.state())) {
      checkSoon();
    }
  }

  private void checkSoon() {
    if (!getTimers().isTimerActive(Due.CHECK)) {
      getTimers().startSingleTimer(Due.CHECK, Due.CHECK, CHECK_INTERVAL);
    }
  }

  /**
   * A controller that is joining itself may use any member, and its stand-in may be silent.
   *
   * @return whether to check again without a change
   */
  private boolean check(CurrentClusterState state) {
    List<Member> others =
        CollectionConverters.asJava(state.members()).stream()
            .filter(member -> !member.uniqueAddress().equals(self))
            .toList();
    boolean isAwaited = hub.isNodeJoining() || others.stream().anyMatch(OverdueJoins::isJoining);
    boolean isUp = cluster.selfMember().status() == MemberStatus.up();
    if (!isAwaited || !isUp || !hub.isAt(cluster) && !hub.isControllerJoining()) {
      waiting = Set.of();
      return false;
    }
    overdue = new HashSet<>(waiting);
    waiting = Set.copyOf(others.stream().filter(each -> isJoining(each) || isDown(each)).toList());
    overdue.retainAll(waiting);
    if (!overdue.isEmpty()) {
      // Akka shows its gossip to any reachable member that has an older version.
      others.stream()
          .filter(each -> !isDown(each) && !state.unreachable().contains(each))
          .findFirst()
          .map(
              each ->
                  new GossipStatus(
                      each.uniqueAddress(),
                      VectorClock.apply(VectorClock.apply$default$1()),
                      new byte[0]))
          .ifPresent(this::tellAkka);
    }
    return true;
  }

  private void complete(GossipEnvelope current) {
    Gossip gossip = current.gossip();
    Set<Member> members = CollectionConverters.asJava(gossip.members());
    int upNumber =
        members.stream()
            .filter(each -> !isJoining(each))
            .mapToInt(Member::upNumber)
            .filter(each -> each < Integer.MAX_VALUE)
            .max()
            .orElse(0);
    Set<Member> admitted = new HashSet<>();
    for (Member member : members) {
      if (overdue.contains(member) && isDown(member)) {
        gossip = gossip.remove(member.uniqueAddress(), System.currentTimeMillis());
      } else if (overdue.contains(member) && isJoining(member)) {
        gossip = gossip.update(new TreeSet<>(Member.ordering()).incl(member.copyUp(++upNumber)));
        admitted.add(member);
      }
    }
    overdue = Set.of();
    if (gossip != current.gossip()) {
      // A clock entry of its own, because Akka may be advancing this node's at the same time.
      Gossip next = gossip.$colon$plus("hub " + self.address()).clearSeen();
      tellAkka(GossipEnvelope.apply(current.to(), self, next));
      admitted.forEach(each -> tellAkka(new InternalClusterAction.SendGossipTo(each.address())));
    }
  }

  private static boolean isJoining(Member member) {
    return member.status() == MemberStatus.joining();
  }

  private static boolean isDown(Member member) {
    return member.status() == MemberStatus.down();
  }

  private void tellAkka(Object message) {
    cluster.clusterCore().tell(message, getSelf());
  }
}
