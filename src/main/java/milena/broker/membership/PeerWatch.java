package milena.broker.membership;

import akka.actor.AbstractActor;
import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import milena.broker.controller.Controller;
import milena.common.Backoff;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.MemberNode;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Detects crashed brokers. It keeps an idle connection to every unfenced broker, which the
 * operating system closes when the process dies, long before a timeout. It then reports the broker,
 * repeatedly: the controller itself may have died. The controller decides what follows.
 */
public final class PeerWatch extends AbstractActor {
  /** A dying process closes its sockets one by one, so the first probe may find its port open. */
  private static final Backoff RECONNECT_MS = new Backoff(30, 200);

  /** The kernel's connect timeout has the same exception type as a refusal, but takes longer. */
  private static final Duration REFUSAL_WITHIN = Duration.ofSeconds(2);

  /** In a larger cluster only controllers watch, or the connections would grow quadratically. */
  private static final int BROKERS_THAT_WATCH_MAX = 16;

  private final int nodeId;
  private final String listener;
  private final Optional<Consumer<Controller.SuspectNode>> reports;
  private final Set<Integer> refusing;
  private final Map<Peer, ActorRef> connections = new HashMap<>();

  private record Peer(int id, long uid, String host, int port) {}

  private record Changed(ClusterImage image) {}

  /**
   * @param listener the name of the inter-broker listener
   * @param reports is called on any thread; empty except on controllers, since the reports of all
   *     brokers would delay the fencing that ends them
   * @param refusing keeps the ids of the brokers whose port refuses connections; thread-safe
   */
  public static Props props(
      int nodeId,
      String listener,
      Optional<Consumer<Controller.SuspectNode>> reports,
      ImageSource images,
      Set<Integer> refusing) {
    return Props.create(
        PeerWatch.class, () -> new PeerWatch(nodeId, listener, reports, images, refusing));
  }

  private PeerWatch(
      int nodeId,
      String listener,
      Optional<Consumer<Controller.SuspectNode>> reports,
      ImageSource images,
      Set<Integer> refusing) {
    this.nodeId = nodeId;
    this.listener = listener;
    this.reports = reports;
    this.refusing = refusing;
    ActorRef self = getSelf();
    images.subscribe(
        (old, now) -> {
          if (old.brokers() != now.brokers() || old.membership() != now.membership()) {
            self.tell(new Changed(now), ActorRef.noSender());
          }
        });
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder().match(Changed.class, changed -> follow(changed.image())).build();
  }

  private void follow(ClusterImage image) {
    Set<Peer> wanted = new HashSet<>();
    boolean watches = reports.isPresent() || image.brokers().size() <= BROKERS_THAT_WATCH_MAX;
    for (BrokerImage broker : watches ? image.brokers().values() : List.<BrokerImage>of()) {
      MemberNode run = image.membership().nodes().get(broker.id());
      Endpoint endpoint = broker.listeners().get(listener);
      if (broker.id() != nodeId && broker.active() && run != null && endpoint != null) {
        // A secure listener closes unauthenticated connections; the actor system's port doesn't.
        boolean isOpen = endpoint.securityProtocol().equals(SecurityProtocol.PLAINTEXT.name);
        String host = isOpen ? endpoint.host() : run.host();
        int port = isOpen ? endpoint.port() : run.port();
        wanted.add(new Peer(broker.id(), run.uid(), host, port));
      }
    }
    for (Peer peer : Set.copyOf(connections.keySet())) {
      if (!wanted.contains(peer)) {
        getContext().stop(connections.remove(peer));
      }
    }
    wanted.forEach(peer -> connections.computeIfAbsent(peer, this::watch));
  }

  private ActorRef watch(Peer peer) {
    return getContext().actorOf(Props.create(PeerConnection.class, () -> new PeerConnection(peer)));
  }

  /** The connection to one broker. It shares only thread-safe fields with its parent. */
  private final class PeerConnection extends AbstractActorWithTimers {
    private final Peer peer;
    private long delayMs;
    private long connectNanos;

    private enum Due {
      CONNECT,
      RESET_BACKOFF
    }

    PeerConnection(Peer peer) {
      this.peer = peer;
      connect();
    }

    private void connect() {
      connectNanos = System.nanoTime();
      Address address =
          ControllerNames.of(getContext().getSystem().settings())
              .addressOf(new Address(peer.host(), peer.port()));
      Tcp.get(getContext().getSystem())
          .manager()
          .tell(
              TcpMessage.connect(
                  InetSocketAddress.createUnresolved(address.host(), address.port())),
              getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Tcp.Connected.class, connected -> onConnected())
          .match(Tcp.ConnectionClosed.class, closed -> onClosed())
          .match(Tcp.CommandFailed.class, this::onFailed)
          .matchEquals(Due.CONNECT, due -> connect())
          .matchEquals(Due.RESET_BACKOFF, due -> delayMs = 0)
          .matchAny(other -> {})
          .build();
    }

    private void onConnected() {
      refusing.remove(peer.id());
      getSender().tell(TcpMessage.register(getSelf()), getSelf());
      schedule(Due.RESET_BACKOFF, RECONNECT_MS.max());
    }

    private void onFailed(Tcp.CommandFailed failed) {
      if (failed.cause().exists(ConnectException.class::isInstance)
          && System.nanoTime() - connectNanos < REFUSAL_WITHIN.toNanos()) {
        refusing.add(peer.id());
      }
      onClosed();
    }

    @Override
    public void postStop() {
      refusing.remove(peer.id());
    }

    private void onClosed() {
      reports.ifPresent(to -> to.accept(new Controller.SuspectNode(peer.id(), peer.uid())));
      delayMs = RECONNECT_MS.next(delayMs);
      schedule(Due.CONNECT, delayMs);
    }

    /** Replaces the previous timer, so a connection that closes at once keeps its backoff. */
    private void schedule(Due due, long afterMs) {
      getTimers().startSingleTimer(Due.class, due, Duration.ofMillis(afterMs));
    }
  }
}
