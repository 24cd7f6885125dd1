package milena.broker.membership;

import akka.actor.ActorIdentity;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import akka.pattern.Patterns;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.NodeAnnounced;
import milena.common.Backoff;
import milena.common.Outcome;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import milena.metadata.decision.NodeReleases;
import milena.metadata.decision.RollbackDecisions;
import org.apache.kafka.common.protocol.Errors;

/**
 * Announces this incarnation of the node to the controller periodically, and joins the Akka
 * cluster.
 *
 * <pre>
 *   ANNOUNCED --is the seed, or joins through a member--> UP
 *   (any) --removed from the cluster, or rejected--> (tells the listener, and ends)
 * </pre>
 */
public final class ClusterMember extends AbstractBehavior<ClusterMember.Command> {

  public sealed interface Command {}

  private record Up() implements Command {}

  private record Responded(NodeAnnounced response) implements Command {}

  /** The node at a contact's address has responded, and is that run unless it says otherwise. */
  private record Identified(MemberNode contact, boolean isStranger) implements Command {}

  private enum Due implements Command {
    ANNOUNCE,
    JOIN,
    CHANGED
  }

  /** Each method is called at most once. */
  public interface Listener {
    /** This run has joined the cluster. */
    void onUp();

    /** The cluster has removed this run. It must end; the node may start another. */
    void onRemoved();

    /**
     * Another node has this id, or runs too old a release. This run must end, and the node must not
     * restart.
     *
     * @param why an error message
     */
    void onRejected(String why);
  }

  private static final long ANNOUNCE_INTERVAL_MIN_MS = 1_000;
  private static final int ANNOUNCEMENTS_PER_DETECTION = 4;

  /** Between announcements until the controller accepts this run, unless they get no response. */
  private static final long UNACCEPTED_INTERVAL_MS = 500;

  private static final Backoff RETRY_MS = new Backoff(100, 4_000);

  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(10);

  /** Starts the name of a child that shows this run's uid to others. */
  private static final String RUN = "run-";

  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final Cluster cluster;
  private final ActorRef<NodeAnnounced> responses;
  private MemberNode self;
  private MembershipImage membership = MembershipImage.EMPTY;
  private int controllerId = -1;
  private int attempts;

  /** A slow contact responds to several attempts at once, and each join request costs it much. */
  private int attemptsAtLastRequest;

  private int unanswered;
  private long joinPauseMs;
  private long announcePauseMs;
  private long announceIntervalMs = ANNOUNCE_INTERVAL_MIN_MS;

  /** The uids of the members that this run has asked to let it join. */
  private final Set<Long> asked = new HashSet<>();

  /**
   * @param listener called from this actor
   */
  public record Setup(
      int nodeId,
      ActorRef<Controller.Command> controller,
      GossipHub hub,
      Listener listener,
      KnownHistory history) {}

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ClusterMember(context, timers, setup)));
  }

  /** This run of the node, as other nodes know it. */
  public static MemberNode runOf(int nodeId, Cluster cluster) {
    UniqueAddress unique = cluster.selfMember().uniqueAddress();
    Address name = ActorAddresses.nameOf(unique.address());
    return new MemberNode(nodeId, name.host(), name.port(), unique.longUid(), false);
  }

  private ClusterMember(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.cluster = Cluster.get(context.getSystem());
    this.self = runOf(setup.nodeId, cluster);
    this.responses = context.messageAdapter(NodeAnnounced.class, Responded::new);
    cluster
        .subscriptions()
        .tell(Subscribe.create(context.messageAdapter(SelfUp.class, up -> new Up()), SelfUp.class));
    context.spawn(Behaviors.ignore(), RUN + self.uid());
    ActorRef<Command> here = context.getSelf();
    setup.hub.onChange(() -> here.tell(Due.CHANGED));
    announce();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Due.ANNOUNCE, this::announce)
        .onMessageEquals(Due.JOIN, this::onJoinDue)
        .onMessageEquals(Due.CHANGED, this::onChanged)
        .onMessage(Responded.class, this::onResponded)
        .onMessage(Identified.class, this::onIdentified)
        .onMessage(Up.class, up -> onUp())
        .build();
  }

  private ClusterImage image() {
    return setup.hub.log().image();
  }

  private Behavior<Command> announce() {
    if (setup.history.isSettled()) {
      setup.controller.tell(setup.history.announcement(self, image(), responses));
      unanswered++;
    }
    long pauseMs =
        membership.isPresent(self.id(), self.uid())
            ? announceIntervalMs
            : Math.max(UNACCEPTED_INTERVAL_MS, RETRY_MS.afterFailures(unanswered));
    timers.startSingleTimer(Due.ANNOUNCE, Duration.ofMillis(pauseMs));
    return this;
  }

  private Behavior<Command> onJoinDue() {
    if (isOrphaned()) {
      return restart();
    } else if (!self.joined()) {
      join();
    }
    return this;
  }

  /** Handles only errors and delays: images show the result of a successful announcement. */
  private Behavior<Command> onResponded(Responded responded) throws IOException {
    Outcome outcome = responded.response().outcome();
    unanswered = 0;
    announceIntervalMs =
        Math.max(
            ANNOUNCE_INTERVAL_MIN_MS,
            responded.response().sessionMs() / ANNOUNCEMENTS_PER_DETECTION);
    if (outcome.ok()
        && responded.response().metadataVersion() == 0
        && !self.joined()
        && membership.isPresent(self.id(), self.uid())) {
      // This controller has not been upgraded, so the cluster was not stopped for the upgrade.
      outcome = NodeReleases.checkRunning(image(), self, node -> true);
    }
    if (outcome.toError() == Errors.DUPLICATE_BROKER_REGISTRATION) {
      setup.listener.onRejected(outcome.message());
      return Behaviors.ignore();
    }
    if (outcome.toError() == RollbackDecisions.FORKED) {
      setup.history.onForked(image());
      return Behaviors.ignore();
    }
    if (outcome.toError() == Errors.BROKER_NOT_AVAILABLE) {
      // The controller is checking whether an earlier run is alive.
      announcePauseMs = Math.min(RETRY_MS.next(announcePauseMs), UNACCEPTED_INTERVAL_MS);
      timers.startSingleTimer(Due.ANNOUNCE, Duration.ofMillis(announcePauseMs));
    }
    return this;
  }

  private Behavior<Command> onChanged() {
    int leader = setup.hub.log().quorum().leader();
    if (leader != controllerId) {
      controllerId = leader; // its detection interval may be shorter
      announceIntervalMs = ANNOUNCE_INTERVAL_MIN_MS;
      announce();
    }
    MembershipImage now = image().membership();
    // The seed ignores join requests until it has started the cluster, and a member does while it
    // knows an earlier run at this address.
    boolean isUnblocked =
        !hasMember(membership) && hasMember(now) || !now.gone().equals(membership.gone());
    membership = now;
    if (membership.isGone(self.uid())) {
      getContext().getLog().warn("The cluster has removed this incarnation of the node");
      setup.listener.onRemoved();
      return Behaviors.ignore();
    }
    if (isOrphaned()) {
      return restart();
    }
    if (!self.joined() && (isUnblocked || !timers.isTimerActive(Due.JOIN))) {
      joinPauseMs = 0;
      join();
    }
    return this;
  }

  /**
   * Whether the member that let this run join may have died before it told the others. They would
   * ignore this run's gossip, and Akka lets a run join only once.
   */
  private boolean isOrphaned() {
    return !self.joined() && isWelcomed() && asked.stream().anyMatch(membership::isGone);
  }

  private boolean isWelcomed() {
    return cluster.selfMember().status() != MemberStatus.removed();
  }

  private Behavior<Command> restart() {
    getContext().getLog().warn("The node through which this one was joining the cluster has left");
    setup.listener.onRemoved();
    return Behaviors.ignore();
  }

  private static boolean hasMember(MembershipImage membership) {
    return membership.nodes().values().stream().anyMatch(MemberNode::joined);
  }

  /** Starts the cluster if this run is the seed; otherwise asks a member to let it join. */
  private void join() {
    if (!membership.isPresent(self.id(), self.uid()) || NodeReleases.hasTooOld(image())) {
      return;
    }
    if (membership.seedUid() == self.uid()) {
      asked.clear(); // all are gone, and none has let this run in
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
      return;
    }
    List<MemberNode> contacts =
        membership.contactPoints().stream().filter(node -> node.id() != self.id()).toList();
    if (!contacts.isEmpty()) {
      if (!isWelcomed()) {
        identify(setup.hub.controller().orElse(contacts.get(attempts++ % contacts.size())));
      }
      joinPauseMs = RETRY_MS.next(joinPauseMs);
      timers.startSingleTimer(Due.JOIN, Duration.ofMillis(joinPauseMs));
    }
  }

  /**
   * A node of another cluster may have taken a dead contact's address, and would let anyone join.
   */
  private void identify(MemberNode contact) {
    ActorRef<Command> here = getContext().getSelf();
    String children = here.path().toStringWithAddress(addressOf(contact)) + "/" + RUN + "*";
    Patterns.ask(
            getContext().getSystem().classicSystem().actorSelection(children),
            new Identify(0),
            IDENTIFY_TIMEOUT)
        .thenApply(identity -> ((ActorIdentity) identity).getActorRef())
        .thenApply(run -> run.filter(each -> !each.path().name().equals(RUN + contact.uid())))
        .thenAccept(other -> here.tell(new Identified(contact, other.isPresent())));
  }

  private Behavior<Command> onIdentified(Identified identified) {
    if (!identified.isStranger()
        && attempts > attemptsAtLastRequest
        && !isWelcomed()
        && !membership.isGone(identified.contact().uid())
        && membership.seedUid() != self.uid()) {
      attemptsAtLastRequest = attempts;
      asked.add(identified.contact().uid());
      cluster.manager().tell(Join.create(addressOf(identified.contact())));
    }
    return this;
  }

  private static akka.actor.Address addressOf(MemberNode node) {
    return ActorAddresses.of(new Address(node.host(), node.port()));
  }

  private Behavior<Command> onUp() {
    self = self.asJoined();
    timers.cancel(Due.JOIN);
    announce();
    setup.listener.onUp();
    return this;
  }
}
