package milena.streams.link;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.common.config.QuorumConfig.Address;

/**
 * The root actor of a client joins the actor cluster and then opens the link. It stops when the
 * brokers remove the client or stay unreachable, so that a new actor system can rejoin.
 */
public final class ClientGuardian extends AbstractBehavior<ClientGuardian.Command> {
  /** The role of members without data; brokers remove them when they are silent. */
  public static final String ROLE = "client";

  private static final Duration CHECK = Duration.ofSeconds(1);

  /**
   * Number of checks without any broker before the client gives up: the whole cluster may be
   * restarting.
   */
  private static final int FAILED_CHECKS_MAX = 5;

  public sealed interface Command {}

  private enum Event implements Command {
    JOINED,
    QUARANTINED,
    CHECK
  }

  private final Cluster cluster;
  private final CompletableFuture<BrokerLink> link;
  private final List<Address> members;
  private List<akka.actor.Address> seeds = List.of();
  private int failedChecks;

  private ClientGuardian(
      ActorContext<Command> context, List<Address> members, CompletableFuture<BrokerLink> link) {
    super(context);
    this.cluster = Cluster.get(context.getSystem());
    this.link = link;
    this.members = members;
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(SelfUp.class, up -> Event.JOINED), SelfUp.class));
    context
        .getSystem()
        .eventStream()
        .tell(
            new EventStream.Subscribe<>(
                ThisActorSystemQuarantinedEvent.class,
                context.messageAdapter(
                    ThisActorSystemQuarantinedEvent.class, event -> Event.QUARANTINED)));
    join();
  }

  /** Starts to join, and again whenever a member turns out to have another name. */
  private void join() {
    ControllerNames names = ControllerNames.of(getContext().getSystem().classicSystem().settings());
    List<akka.actor.Address> now =
        members.stream().map(names::nameAt).map(ActorAddresses::of).toList();
    if (!now.equals(seeds)) {
      seeds = now;
      cluster.manager().tell(new JoinSeedNodes(seeds));
    }
  }

  /**
   * @param members the addresses of nodes through which the client can join
   * @param link completed when the client is a member
   */
  public static Behavior<Command> create(
      List<Address> members, CompletableFuture<BrokerLink> link) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Event.CHECK, CHECK);
                  return new ClientGuardian(context, members, link);
                }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Event.JOINED, this::onJoined)
        .onMessageEquals(Event.QUARANTINED, () -> end("other members have quarantined it"))
        .onMessageEquals(Event.CHECK, this::onCheck)
        .build();
  }

  private Behavior<Command> onJoined() {
    PendingResponses responses = new PendingResponses();
    ActorRef<StreamLink.Command> brokers =
        getContext().spawn(StreamLink.create(responses), StreamLink.NAME);
    link.complete(
        new MemberLink(
            brokers, responses, null, "client-" + cluster.selfMember().address().hostPort()));
    return this;
  }

  private Behavior<Command> onCheck() {
    if (!link.isDone()) {
      join();
    }
    if (cluster.selfMember().status() != MemberStatus.up() || seesABroker()) {
      failedChecks = 0;
      return this;
    }
    failedChecks++;
    return failedChecks < FAILED_CHECKS_MAX
        ? this
        : end("no broker was reachable for five seconds");
  }

  private boolean seesABroker() {
    for (Member member : cluster.state().getMembers()) {
      boolean isThere =
          member.status() == MemberStatus.up()
              && !member.hasRole(ROLE)
              && !cluster.state().getUnreachable().contains(member);
      if (isThere) {
        return true;
      }
    }
    return false;
  }

  private Behavior<Command> end(String why) {
    getContext().getLog().warn("This client leaves its cluster: {}", why);
    return Behaviors.stopped();
  }
}
