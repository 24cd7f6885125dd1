package milena.broker.membership;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.DowningProvider;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.QuarantinedEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import milena.broker.raft.MetadataLog;
import milena.broker.raft.MetadataLogs;
import milena.metadata.ClusterImage;
import milena.metadata.MembershipImage;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Downs members of the Akka cluster as soon as the controller has committed their removal, without
 * waiting for the failure detector: their replacements, such as the shard coordinator, start only
 * after that. Clients are not in the metadata. They are downed after a while of unreachability,
 * since no node can join while a member is unreachable. No other member is ever downed. Akka
 * creates this class by its configured name.
 */
public final class CommittedDowning extends DowningProvider {
  /** Members are checked after each event, and at this interval in case an event came too early. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Duration CLIENT_CHECK_INTERVAL = Duration.ofMillis(200);
  private static final String CLIENT = "client";

  /** Longer than the pauses that the failure detector accepts. */
  private static final long CLIENT_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Akka calls this constructor. */
  public CommittedDowning(ActorSystem system) {}

  @Override
  public FiniteDuration downRemovalMargin() {
    return scala.concurrent.duration.Duration.Zero();
  }

  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(Props.create(Downer.class, Downer::new));
  }

  /** Checks the members whenever they or the committed membership change. */
  private static final class Downer extends AbstractActorWithTimers {
    private enum Check {
      ALL,
      CLIENTS
    }

    private final ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();
    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final Map<akka.cluster.UniqueAddress, Long> unreachableSinceNanos = new HashMap<>();
    private MetadataLog log;

    Downer() {
      cluster.subscribe(
          getSelf(),
          ClusterEvent.initialStateAsEvents(),
          ClusterEvent.MemberEvent.class,
          ClusterEvent.ReachabilityEvent.class);
      getTimers().startTimerWithFixedDelay(Check.ALL, Check.ALL, CHECK_INTERVAL);
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Check.class, check -> check())
          .match(ClusterEvent.MemberDowned.class, downed -> quarantine(downed.member()))
          .match(ClusterEvent.ClusterDomainEvent.class, change -> check())
          .build();
    }

    @Override
    public void postStop() {
      cluster.unsubscribe(getSelf());
    }

    /**
     * Quarantines a downed node, so that remoting tells it when it returns from a pause or a
     * disconnection; Akka itself wouldn't respond to it. The event also tells the members that it
     * won't speak again, so that they remove it without waiting for the failure detector.
     */
    private void quarantine(Member gone) {
      if (!gone.uniqueAddress().equals(cluster.selfUniqueAddress())
          && system.provider() instanceof RemoteActorRefProvider remoting) {
        long uid = gone.uniqueAddress().longUid();
        remoting.quarantine(gone.address(), Option.apply((Object) uid), "downed");
        system.eventStream().publish(new QuarantinedEvent(new UniqueAddress(gone.address(), uid)));
      }
    }

    private void check() {
      if (log == null) {
        MetadataLogs.find(getContext().getSystem()).ifPresent(this::follow);
      }
      if (log != null) {
        downRemoved(log.image().membership());
        downUnreachableClients();
      }
    }

    private void follow(MetadataLog found) {
      log = found;
      log.observe(new MembershipChanges(getSelf()));
    }

    private void downUnreachableClients() {
      Set<akka.cluster.UniqueAddress> unreachable = new HashSet<>();
      for (Member member : cluster.state().getUnreachable()) {
        if (member.hasRole(CLIENT)) {
          unreachable.add(member.uniqueAddress());
          long since =
              unreachableSinceNanos.computeIfAbsent(member.uniqueAddress(), m -> System.nanoTime());
          if (System.nanoTime() - since > CLIENT_TIMEOUT_NANOS) {
            cluster.down(member.address());
          }
        }
      }
      unreachableSinceNanos.keySet().retainAll(unreachable);
      if (!unreachable.isEmpty()) {
        getTimers().startSingleTimer(Check.CLIENTS, Check.CLIENTS, CLIENT_CHECK_INTERVAL);
      }
    }

    private void downRemoved(MembershipImage membership) {
      for (Member member : cluster.state().getMembers()) {
        if (membership.isGone(member.uniqueAddress().longUid())
            && member.status() != MemberStatus.down()) {
          cluster.down(member.address());
        }
      }
    }
  }

  /** Triggers a check when the committed membership changes. */
  private static final class MembershipChanges implements MetadataLog.Observer {
    private final ActorRef downer;
    private MembershipImage membership = MembershipImage.EMPTY;

    MembershipChanges(ActorRef downer) {
      this.downer = downer;
    }

    @Override
    public void onImage(ClusterImage image) {
      if (!image.membership().equals(membership)) {
        membership = image.membership();
        downer.tell(Downer.Check.ALL, ActorRef.noSender());
      }
    }
  }
}
