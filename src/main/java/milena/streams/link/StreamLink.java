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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.streams.link.StreamMessage.Ask;
import milena.streams.link.StreamMessage.Response;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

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
  private static final short INQUIRY_VERSION = 12;
  private static final Duration INQUIRY_TIMEOUT = PendingRequests.TIMEOUT;

  public sealed interface Command {}

  /**
   * @param broker its id, or {@link BrokerLink#ANY}
   * @param grace expected time of the broker's work
   * @param timeout timeout of the response
   */
  record Send(
      int broker,
      ByteString request,
      Duration grace,
      Duration timeout,
      CompletableFuture<ByteString> done)
      implements Command {}

  private record Arrived(StreamMessage message) implements Command {}

  private record Changed() implements Command {}

  private enum Check implements Command {
    INSTANCE
  }

  /** The brokers that are not fenced, according to one of them. */
  private record InService(Set<Integer> brokers) implements Command {}

  private final Cluster cluster;
  private final ActorRefResolver resolver;
  private final ActorRef<StreamMessage> responses;
  private final Map<Integer, ActorRef<StreamMessage>> gateways = new HashMap<>();
  private final Map<Integer, UniqueAddress> runs = new HashMap<>();
  private final PendingRequests outstanding = new PendingRequests();
  private final PendingResponses open;
  private final TimerScheduler<Command> timers;
  private boolean isInquiring;
  private int turn;

  private StreamLink(
      ActorContext<Command> context, TimerScheduler<Command> timers, PendingResponses open) {
    super(context);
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
   */
  public static Behavior<Command> create(PendingResponses open) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new StreamLink(context, timers, open)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Send.class, this::onSend)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(Changed.class, changed -> onChanged())
        .onMessage(Check.class, due -> onCheck())
        .onMessage(InService.class, this::onInService)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onSend(Send send) {
    int broker = send.broker() == BrokerLink.ANY ? anyBroker() : send.broker();
    ActorRef<StreamMessage> gateway = gateways.get(broker);
    if (gateway == null) {
      send.done().completeExceptionally(PendingRequests.lost(send.broker()));
      return this;
    }
    long id = outstanding.add(broker, System.nanoTime(), send.grace(), send.timeout(), send.done());
    checkSoon();
    int parts = StreamMessage.partsOf(send.request());
    for (int part = 0; part < parts; part++) {
      gateway.tell(new Ask(id, responses, part, parts, StreamMessage.part(send.request(), part)));
    }
    return this;
  }

  /** Takes brokers in turn, preferring those that are not suspected. */
  private int anyBroker() {
    List<Integer> known = new ArrayList<>(gateways.keySet());
    if (!known.stream().allMatch(outstanding::isSuspect)) {
      known.removeIf(outstanding::isSuspect);
    }
    return known.isEmpty() ? BrokerLink.ANY : known.get(Math.floorMod(turn++, known.size()));
  }

  private Behavior<Command> onArrived(Arrived arrived) {
    if (arrived.message() instanceof Response response) {
      outstanding.arrived(response, System.nanoTime());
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
          outstanding.forget(broker);
          outstanding.failAllOf(broker);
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
    long now = System.nanoTime();
    outstanding.failLate(now);
    Set<Integer> quiet = outstanding.quiet(now);
    if (!quiet.isEmpty() && !isInquiring) {
      inquire(quiet);
    }
    if (!outstanding.isEmpty()) {
      checkSoon();
    }
    return this;
  }

  /**
   * Asks another broker which ones are in service: the controller detects a crash long before the
   * actor cluster's members agree on it.
   */
  private void inquire(Set<Integer> quiet) {
    List<Integer> others = new ArrayList<>(gateways.keySet());
    others.removeAll(quiet);
    if (others.isEmpty()) {
      // All brokers are slow; include the suspected ones.
      others.addAll(gateways.keySet());
    }
    if (others.isEmpty()) {
      return;
    }
    int other = others.get(Math.floorMod(turn++, others.size()));
    isInquiring = true;
    MetadataRequestData request = new MetadataRequestData().setTopics(List.of());
    ActorRef<Command> self = getContext().getSelf();
    CompletableFuture<ByteString> response = new CompletableFuture<>();
    response
        .thenApply(bytes -> Payloads.called(bytes, request.apiKey(), INQUIRY_VERSION))
        .whenComplete(
            (told, failure) -> {
              Set<Integer> inService = new HashSet<>();
              if (failure == null) {
                ((MetadataResponseData) told)
                    .brokers()
                    .forEach(broker -> inService.add(broker.nodeId()));
              }
              self.tell(new InService(inService));
            });
    Payloads.Call call = new Payloads.Call("streams-link", INQUIRY_VERSION, request);
    onSend(new Send(other, Payloads.of(call), Duration.ZERO, INQUIRY_TIMEOUT, response));
  }

  /** Fails requests to fenced brokers, so that they are sent to the new leaders. */
  private Behavior<Command> onInService(InService inService) {
    isInquiring = false;
    if (!inService.brokers().isEmpty()) {
      for (int broker : outstanding.quiet(System.nanoTime())) {
        if (!inService.brokers().contains(broker)) {
          outstanding.failAllOf(broker);
        }
      }
    }
    return this;
  }

  private Behavior<Command> onStop() {
    open.close();
    return this;
  }
}
