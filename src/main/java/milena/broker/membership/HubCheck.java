package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import java.time.Duration;

/** Checks the cluster's members a moment after they or the {@link GossipHub} have changed. */
abstract class HubCheck extends AbstractActorWithTimers {
  private enum Due {
    CHANGED,
    CHECK
  }

  final Cluster cluster = Cluster.get(getContext().getSystem());
  final GossipHub hub;
  private final Duration delay;

  HubCheck(GossipHub hub, Duration delay) {
    this.hub = hub;
    this.delay = delay;
  }

  /** Returns whether to check again without a change. */
  abstract boolean check(CurrentClusterState state);

  @Override
  public void preStart() {
    ActorRef self = getSelf();
    hub.onChange(() -> self.tell(Due.CHANGED, ActorRef.noSender()));
    cluster.subscribe(self, ClusterEvent.initialStateAsEvents(), ClusterEvent.MemberEvent.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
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
      getTimers().startSingleTimer(Due.CHECK, Due.CHECK, delay);
    }
  }
}
