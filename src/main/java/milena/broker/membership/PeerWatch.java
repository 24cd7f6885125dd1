package milena.broker.membership;

import akka.actor.AbstractActor;
import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import milena.broker.controller.Controller;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.MemberNode;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Detects crashed brokers. It keeps an idle connection to every unfenced broker, which the
 * operating system closes when the process dies, long before a timeout. It then reports the broker
 * to the controller, repeatedly: the controller itself may have died. The controller decides what
 * follows.
 */
public final class PeerWatch extends AbstractActor {
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(200);

  private final int nodeId;
  private final String listener;
  private final akka.actor.typed.ActorRef<Controller.Command> controller;
  private final Set<Integer> refusing;
  private final Map<Peer, ActorRef> connections = new HashMap<>();

  private record Peer(int id, long uid, String host, int port) {}

  private record Changed(ClusterImage image) {}

  /**
   * @param listener the name of the inter-broker listener
   * @param refusing keeps the ids of the brokers whose port refuses connections; thread-safe
   */
  public static Props props(
      int nodeId,
      String listener,
      akka.actor.typed.ActorRef<Controller.Command> controller,
      ImageSource images,
      Set<Integer> refusing) {
    return Props.create(
        PeerWatch.class, () -> new PeerWatch(nodeId, listener, controller, images, refusing));
  }

  private PeerWatch(
      int nodeId,
      String listener,
      akka.actor.typed.ActorRef<Controller.Command> controller,
      ImageSource images,
      Set<Integer> refusing) {
    this.nodeId = nodeId;
    this.listener = listener;
    this.controller = controller;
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
    for (BrokerImage broker : image.brokers().values()) {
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

    private enum Due {
      CONNECT
    }

    PeerConnection(Peer peer) {
      this.peer = peer;
      connect();
    }

    private void connect() {
      Address address =
          ControllerNames.of(getContext().getSystem().settings())
              .addressOf(new Address(peer.host(), peer.port()));
      Tcp.get(getContext().getSystem())
          .manager()
          .tell(
              TcpMessage.connect(new InetSocketAddress(address.host(), address.port())), getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Tcp.Connected.class, connected -> onConnected())
          .match(Tcp.ConnectionClosed.class, closed -> onClosed())
          .match(Tcp.CommandFailed.class, this::onFailed)
          .matchEquals(Due.CONNECT, due -> connect())
          .matchAny(other -> {})
          .build();
    }

    private void onConnected() {
      refusing.remove(peer.id());
      getSender().tell(TcpMessage.register(getSelf()), getSelf());
    }

    private void onFailed(Tcp.CommandFailed failed) {
      if (failed.cause().exists(cause -> ("" + cause.getMessage()).contains("refused"))) {
        refusing.add(peer.id());
      }
      onClosed();
    }

    @Override
    public void postStop() {
      refusing.remove(peer.id());
    }

    private void onClosed() {
      controller.tell(new Controller.SuspectNode(peer.id(), peer.uid()));
      getTimers().startSingleTimer(Due.CONNECT, Due.CONNECT, RECONNECT_DELAY);
    }
  }
}
