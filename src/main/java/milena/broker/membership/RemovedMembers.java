package milena.broker.membership;

import akka.actor.AbstractActor;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import scala.Option;

/**
 * Quarantines the removed members with which this node has exchanged messages, so that they learn
 * of their removal. It replaces Akka's remote watcher, which drops their messages without telling
 * them. That watcher also quarantines unknown members, and every node then tries to connect to them
 * for 20 s.
 */
public final class RemovedMembers extends AbstractActor {
  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final RemoteActorRefProvider remoting =
      (RemoteActorRefProvider) ((ExtendedActorSystem) getContext().getSystem()).provider();

  /** Each node runs one. */
  public static Props props() {
    return Props.create(RemovedMembers.class, RemovedMembers::new);
  }

  private RemovedMembers() {
    cluster.unsubscribe(remoting.remoteWatcher().get());
    cluster.subscribe(getSelf(), MemberRemoved.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            MemberRemoved.class, RemovedMembers::hasLeft, removed -> quarantine(removed.member()))
        .matchAny(initialState -> {})
        .build();
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
  }

  /** When this node's own membership ends, Akka reports the live members as removed, too. */
  private static boolean hasLeft(MemberRemoved removed) {
    return removed.previousStatus() == MemberStatus.down()
        || removed.previousStatus() == MemberStatus.exiting();
  }

  private void quarantine(Member removed) {
    if (((ArteryTransport) remoting.transport()).remoteAddresses().contains(removed.address())) {
      Object uid = removed.uniqueAddress().longUid();
      remoting.quarantine(removed.address(), Option.apply(uid), "removed");
    }
  }
}
