package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.InternalClusterAction;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.Set;

/**
 * Speeds up gossip while membership changes. Akka's intervals for gossip and leader actions are
 * fixed. A join takes several of each, and short intervals would burden idle nodes. So after each
 * change this actor triggers both itself for five seconds, unless all members are up and know it.
 *
 * <p>The triggers are internal messages of the Akka version that Milena is built with; a test
 * checks that they work.
 */
public final class FastGossip extends AbstractActorWithTimers {
  private static final Duration STEP = Duration.ofMillis(50);

  /** Five seconds of steps. */
  private static final int STEPS = 100;

  private enum Step {
    NEXT
  }

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private int stepsLeft;

  /** Each member of the Akka cluster runs one. */
  public static Props props() {
    return Props.create(FastGossip.class, FastGossip::new);
  }

  private FastGossip() {
    cluster.subscribe(
        getSelf(),
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberEvent.class,
        ClusterEvent.ReachabilityEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Step.NEXT, next -> step())
        .match(ClusterEvent.ClusterDomainEvent.class, change -> speedUp())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  private void speedUp() {
    if (stepsLeft == 0) {
      getTimers().startTimerWithFixedDelay(Step.NEXT, Step.NEXT, STEP);
    }
    stepsLeft = STEPS;
  }

  private void step() {
    stepsLeft--;
    if (stepsLeft == 0) {
      getTimers().cancel(Step.NEXT);
    }
    // The state may lag behind the event that started the steps, so a settled one ends nothing.
    if (isSettled(cluster.state())) {
      return;
    }
    cluster.clusterCore().tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
    cluster
        .clusterCore()
        .tell(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
  }

  /** Whether all members are up and know it. */
  static boolean isSettled(CurrentClusterState state) {
    Set<Address> seenBy = state.getSeenBy();
    for (Member member : state.getMembers()) {
      if (member.status() != MemberStatus.up() || !seenBy.contains(member.address())) {
        return false;
      }
    }
    return state.getUnreachable().isEmpty();
  }
}
