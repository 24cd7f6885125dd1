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
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import milena.metadata.MemberNode;

/**
 * Distributes changes of the Akka cluster through the {@link GossipHub}. A member sends the hub a
 * state that it has not seen, and the hub sends it to each member that has not. When all have, the
 * hub tells Akka's leader, which acts at once. A change therefore costs a few messages per member
 * and needs no link between brokers. Nodes hardly use Akka's own, random gossip.
 *
 * <p>The triggers are internal messages of the Akka version that Milena is built with; a test
 * checks that they work.
 */
public final class FastGossip extends AbstractActorWithTimers {
  /** Collects simultaneous changes. */
  private static final long FIRST_PAUSE_MS = 20;

  /** The hub handles every response, so each recipient makes a round longer. */
  private static final long PAUSE_PER_RECIPIENT_MS = 10;

  private static final long PAUSE_MAX_MS = 2_000;
  private static final long PAUSE_MAX_PER_RECIPIENT_MS = 100;

  private enum Due {
    HUB_CHANGED,
    SEND
  }

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final GossipHub hub;
  private long pauseMs;

  /** Each node runs one. */
  public static Props props(GossipHub hub) {
    return Props.create(FastGossip.class, () -> new FastGossip(hub));
  }

  private FastGossip(GossipHub hub) {
    this.hub = hub;
    ActorRef self = getSelf();
    hub.onChange(() -> self.tell(Due.HUB_CHANGED, ActorRef.noSender()));
    cluster.subscribe(
        self,
        ClusterEvent.initialStateAsEvents(),
        ClusterEvent.MemberEvent.class,
        ClusterEvent.ReachabilityEvent.class,
        ClusterEvent.SeenChanged.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(Due.SEND, due -> cluster.sendCurrentClusterState(getSelf()))
        .matchEquals(Due.HUB_CHANGED, changed -> sendUnlessWaiting())
        .match(CurrentClusterState.class, this::send)
        .match(ClusterEvent.SeenChanged.class, this::onSeen)
        .match(ClusterEvent.MemberDowned.class, unblocked -> sendSoon())
        .match(ClusterEvent.ClusterDomainEvent.class, change -> sendUnlessWaiting())
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  private void onSeen(ClusterEvent.SeenChanged seen) {
    if (seen.convergence()) {
      tellAkka(InternalClusterAction.LeaderActionsTick$.MODULE$);
      sendSoon();
    } else {
      sendUnlessWaiting(); // merging two states makes a new one without another event
    }
  }

  /** While responses are outstanding, more gossip would only delay them. */
  private void sendUnlessWaiting() {
    if (!getTimers().isTimerActive(Due.SEND)) {
      sendIn(FIRST_PAUSE_MS);
    }
  }

  private void sendSoon() {
    if (pauseMs != FIRST_PAUSE_MS || !getTimers().isTimerActive(Due.SEND)) {
      sendIn(FIRST_PAUSE_MS);
    }
  }

  private void sendIn(long delayMs) {
    pauseMs = delayMs;
    getTimers().startSingleTimer(Due.SEND, Due.SEND, Duration.ofMillis(delayMs));
  }

  private void send(CurrentClusterState state) {
    tellAkka(InternalClusterAction.LeaderActionsTick$.MODULE$);
    Set<Address> recipients = recipients(state);
    recipients.forEach(to -> tellAkka(new InternalClusterAction.SendGossipTo(to)));
    // No event says that an exiting member has confirmed its exit, which the leader waits for.
    if (!recipients.isEmpty()
        || state.members().exists(each -> each.status() == MemberStatus.exiting())) {
      long longestMs = PAUSE_MAX_MS + PAUSE_MAX_PER_RECIPIENT_MS * recipients.size();
      sendIn(Math.min(2 * pauseMs + PAUSE_PER_RECIPIENT_MS * recipients.size(), longestMs));
    }
  }

  private Set<Address> recipients(CurrentClusterState state) {
    Address self = cluster.selfAddress();
    Address center = hubIn(state).or(() -> Optional.ofNullable(state.getLeader())).orElse(self);
    Set<Address> seenBy = state.getSeenBy();
    if (!center.equals(self)) {
      return seenBy.contains(center) ? Set.of() : Set.of(center);
    }
    Set<Address> recipients = new HashSet<>();
    boolean needsLeader = false;
    for (Member member : state.getMembers()) {
      needsLeader |= member.status() != MemberStatus.up();
      boolean counts =
          member.status() != MemberStatus.down() && member.status() != MemberStatus.joining();
      if (counts && !seenBy.contains(member.address())) {
        recipients.add(member.address());
      }
    }
    if (needsLeader && state.getLeader() != null) {
      recipients.add(state.getLeader());
    }
    recipients.remove(self);
    return recipients;
  }

  private Optional<Address> hubIn(CurrentClusterState state) {
    return hub.current()
        .map(MemberNode::uid)
        .flatMap(
            uid ->
                StreamSupport.stream(state.getMembers().spliterator(), false)
                    .filter(member -> member.uniqueAddress().longUid() == uid)
                    .findAny())
        .map(Member::address);
  }

  private void tellAkka(Object action) {
    cluster.clusterCore().tell(action, ActorRef.noSender());
  }
}
