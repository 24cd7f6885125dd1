package milena.broker.membership;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import milena.common.Problems;
import milena.common.config.QuorumConfig.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the remoting ports of brokers that this node can't reach. Kafka has no such port, so
 * firewalls often block it, and the broker then never gets into the metadata. Remoting retries
 * silently; when it has done so for a while, this actor opens a test connection to find the reason.
 */
public final class UnreachablePorts extends AbstractActor {
  private static final Logger LOG = LoggerFactory.getLogger(UnreachablePorts.class);

  /** Longer than the interval of remoting's attempts, and than its attempts after a crash. */
  private static final long PERSISTENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** On the event stream: remoting wants a new connection to a node that is no known controller. */
  public record Connecting(Address name) {}

  private record Attempts(long latestNanos, long testDueNanos) {}

  private final Problems problems;
  private final Map<Address, Attempts> attempts = new HashMap<>();
  private final Map<ActorRef, Address> connections = new HashMap<>();

  public static Props props(Problems problems) {
    return Props.create(UnreachablePorts.class, () -> new UnreachablePorts(problems));
  }

  private UnreachablePorts(Problems problems) {
    this.problems = problems;
    getContext().getSystem().getEventStream().subscribe(getSelf(), Connecting.class);
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Connecting.class, connecting -> onConnecting(connecting.name()))
        .match(Tcp.Connected.class, this::onConnected)
        .match(Tcp.Received.class, ignored -> {})
        .match(Tcp.ConnectionClosed.class, this::onClosed)
        .match(Tcp.CommandFailed.class, this::onFailed)
        .build();
  }

  private void onConnecting(Address name) {
    long nowNanos = System.nanoTime();
    attempts.values().removeIf(each -> nowNanos - each.latestNanos() > PERSISTENT_NANOS);
    Attempts earlier = attempts.get(name);
    long dueNanos = earlier == null ? nowNanos + PERSISTENT_NANOS : earlier.testDueNanos();
    if (nowNanos - dueNanos >= 0) {
      dueNanos = nowNanos + REMINDER_NANOS;
      InetSocketAddress address = InetSocketAddress.createUnresolved(name.host(), name.port());
      Tcp.get(getContext().getSystem())
          .manager()
          .tell(TcpMessage.connect(address, null, List.of(), CONNECT_TIMEOUT, false), getSelf());
    }
    attempts.put(name, new Attempts(nowNanos, dueNanos));
  }

  /** A node waits for the first bytes, but a proxy without a target closes the connection. */
  private void onConnected(Tcp.Connected open) {
    InetSocketAddress peer = open.remoteAddress();
    connections.put(getSender(), new Address(peer.getHostString(), peer.getPort()));
    getSender().tell(TcpMessage.register(getSelf()), getSelf());
    getContext()
        .getSystem()
        .scheduler()
        .scheduleOnce(
            CONNECT_TIMEOUT,
            getSender(),
            TcpMessage.close(),
            getContext().getDispatcher(),
            getSelf());
  }

  private void onClosed(Tcp.ConnectionClosed closed) {
    Address name = connections.remove(getSender());
    if (name != null && (closed.isPeerClosed() || closed.isErrorClosed())) {
      report(name, "the port closes new connections, as a proxy without a target does");
    }
  }

  private void onFailed(Tcp.CommandFailed failed) {
    report(
        DialingMailbox.nameIn((Tcp.Connect) failed.cmd()),
        failed
            .cause()
            .map(Throwable::getMessage)
            .filter(text -> text != null && !text.startsWith("Connect timeout"))
            .getOrElse(() -> "no response within %d s".formatted(CONNECT_TIMEOUT.toSeconds())));
  }

  private void report(Address name, String reason) {
    problems
        .outages()
        .log(
            LOG,
            "Node {} can't connect to the node at {}: {}. If a broker runs there, this is its"
                + " milena.remote.port, which all nodes must reach: open that port.",
            problems.nodeId(),
            name,
            reason);
  }
}
