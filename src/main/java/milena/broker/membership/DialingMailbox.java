package milena.broker.membership;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import akka.io.Tcp;
import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.util.Map;
import milena.common.config.QuorumConfig.Address;
import org.apache.kafka.common.protocol.Errors;
import scala.Option;

/**
 * Makes Akka's remoting connect to a node's address instead of its name ({@link ControllerNames}).
 * Akka has no setting for this, but remoting gets its sockets from Akka's TCP manager, and any
 * actor can have a mailbox of its own. The class is public only for Akka.
 */
public class DialingMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  /** A request for a connection that already has its address. */
  private record Routed(Tcp.Connect connect) {}

  private final ControllerNames names;

  public DialingMailbox(ActorSystem.Settings settings, Config config) {
    this.names = ControllerNames.of(settings);
  }

  /** The settings that give Akka's TCP manager such a mailbox. */
  public static Map<String, Object> settings(Class<? extends DialingMailbox> type) {
    return Map.of(
        "akka.actor.deployment.\"/IO-TCP\".mailbox",
        "remoting-mailbox",
        "remoting-mailbox.mailbox-type",
        type.getName());
  }

  /** The name of the node to which remoting wants to connect. */
  public static Address nameIn(Tcp.Connect connect) {
    InetSocketAddress wanted = connect.remoteAddress();
    return new Address(ActorAddresses.decode(wanted.getHostString()), wanted.getPort());
  }

  protected final ControllerNames names() {
    return names;
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Dialing(names, system.get());
  }

  /** Rewrites remoting's requests for connections. */
  @SuppressWarnings("serial") // Akka's queue is serializable only by descent.
  protected static class Dialing extends UnboundedMailbox.MessageQueue {
    private final ControllerNames names;
    private final ActorSystem system;

    protected Dialing(ControllerNames names, ActorSystem system) {
      this.names = names;
      this.system = system;
    }

    /** Only remoting's streams connect in pull mode. */
    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (envelope.message() instanceof Routed routed) {
        super.enqueue(receiver, envelope.copy(routed.connect(), envelope.sender()));
      } else if (envelope.message() instanceof Tcp.Connect connect && connect.pullMode()) {
        route(connect, receiver, envelope.sender());
      } else {
        super.enqueue(receiver, envelope);
      }
    }

    private void route(Tcp.Connect connect, ActorRef tcp, ActorRef stream) {
      Address name = nameIn(connect);
      Address address = names.addressOf(name);
      Routed routed =
          new Routed(
              new Tcp.Connect(
                  InetSocketAddress.createUnresolved(address.host(), address.port()),
                  connect.localAddress(),
                  connect.options(),
                  connect.timeout(),
                  true));
      if (!names.connecting(name)) {
        system.getEventStream().publish(new UnreachablePorts.Connecting(name));
        tcp.tell(routed, stream);
        return;
      }
      names
          .verify(name, address)
          .whenComplete(
              (done, failure) -> {
                if (failure == null) {
                  tcp.tell(routed, stream);
                } else {
                  names.failed(name, address);
                  Throwable cause = Errors.maybeUnwrapException(failure);
                  stream.tell(connect.failureMessage().withCause(cause), tcp);
                }
              });
    }
  }
}
