package milena.streams.link;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.ReachabilityEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import akka.util.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import milena.streams.link.StreamMessage.Ask;
import milena.streams.link.StreamMessage.Response;

/**
 * Sends a node's requests to the brokers' gateways, which it finds among the members of the actor
 * cluster, and completes the responses. Requests fail at once if their broker is lost or fenced,
 * otherwise after their timeout. Streams limit the number of requests: each partition has one read
 * and a few writes in flight.
 */
public final class StreamLink extends AbstractBehavior<StreamLink.Command> {
  /** The actor's name, which the remoting settings use. */
  public static final String NAME = "streams-link";

  private static final String BROKER = "broker-";
  private static final Duration CHECK = Duration.ofMillis(200);

  public sealed interface Command {}

  record Send(int broker, ByteString request, Duration timeout, CompletableFuture<ByteString> done)
      implements Command {}

  private record Arrived(StreamMessage message) implements Command {}

  private record Changed() implements Command {}

  private enum Check implements Command {
    INSTANCE
  }

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final ActorRef<StreamMessage> responses;
  private final Map<Integer, ActorRef<StreamMessage>> gateways = new HashMap<>();
  private final Map<Integer, UniqueAddress> runs = new HashMap<>();
  private final PendingRequests outstanding = new PendingRequests();
  private final PendingResponses open;
  private final TimerScheduler<Command> timers;
  private final IntPredicate isFenced;

  private StreamLink(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      PendingResponses open,
      IntPredicate isFenced) {
    super(context);
    this.isFenced = isFenced;
    this.open = open;
    this.cluster = Cluster.get(context.getSystem());
    this.resolver = ActorRefResolver.get(context.getSystem());
    this.responses = context.messageAdapter(StreamMessage.class, Arrived::new);
    hear(MemberEvent.class);
    hear(ReachabilityEvent.class);
    this.timers = timers;
    onChanged();
  }

  private <E extends ClusterDomainEvent> void hear(Class<E> event) {
    cluster
        .subscriptions()
        .tell(Subscribe.create(getContext().messageAdapter(event, any -> new Changed()), event));
  }

  /**
   * Creates the link of an actor system that has joined the cluster or is joining it.
   *
   * @param open the pending responses, which fail when the link ends
   * @param isFenced takes a broker's id
   */
  public static Behavior<Command> create(PendingResponses open, IntPredicate isFenced) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new StreamLink(context, timers, open, isFenced)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Send.class, this::onSend)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Changed.class, changed -> onChanged())
        .onMessage(Check.class, due -> onCheck())
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onSend(Send send) {
    ActorRef<StreamMessage> gateway = gateways.get(send.broker());
    if (gateway == null) {
      send.done().completeExceptionally(PendingRequests.lost(send.broker()));
      return this;
    }
    long id =
        outstanding.add(send.broker(), System.nanoTime() + send.timeout().toNanos(), send.done());
    checkSoon();
    int parts = StreamMessage.partsOf(send.request());
    for (int part = 0; part < parts; part++) {
      gateway.tell(new Ask(id, responses, part, parts, StreamMessage.part(send.request(), part)));
    }
    return this;
  }

  private Behavior<Command> onArrived(Arrived arrived) {
    if (arrived.message() instanceof Response response) {
      outstanding.arrived(response);
    }
    return this;
  }

  /** The cluster state may change a little later than the event arrives. */
  private Behavior<Command> onChanged() {
    check();
    checkSoon();
    return this;
  }

  private void checkSoon() {
    if (!timers.isTimerActive(Check.INSTANCE)) {
      timers.startSingleTimer(Check.INSTANCE, CHECK);
    }
  }

  /** Updates the reachable brokers from this member's cluster state. */
  private void check() {
    Map<Integer, UniqueAddress> now = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      boolean usable =
          member.status() == MemberStatus.up()
              && !cluster.state().getUnreachable().contains(member);
      if (usable) {
        for (String role : member.getRoles()) {
          if (role.startsWith(BROKER)) {
            now.put(Integer.parseInt(role.substring(BROKER.length())), member.uniqueAddress());
          }
        }
      }
    }
    if (!now.equals(runs)) {
      for (int broker : runs.keySet()) {
        if (!runs.get(broker).equals(now.get(broker))) {
          gateways.remove(broker);
          outstanding.failAllOf(id -> id == broker);
        }
      }
      now.forEach(
          (broker, run) ->
              gateways.computeIfAbsent(
                  broker,
                  id -> resolver.resolveActorRef(run.address() + "/user/" + StreamGateway.NAME)));
      runs.clear();
      runs.putAll(now);
    }
  }

  private Behavior<Command> onCheck() {
    check();
    outstanding.failLate(System.nanoTime());
    // The controller detects a crash long before the members of the actor cluster agree on it.
    outstanding.failAllOf(isFenced);
    if (!outstanding.isEmpty()) {
      checkSoon();
    }
    return this;
  }

  private Behavior<Command> onStop() {
    open.close();
    return this;
  }
}
