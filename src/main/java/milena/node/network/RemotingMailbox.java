package milena.node.network;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.Setup;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import akka.io.Tcp;
import com.typesafe.config.Config;
import java.util.Map;
import scala.Option;

/**
 * Lets a {@link NodePort} carry Akka's remoting. Akka has no setting for another transport, but
 * remoting asks Akka's TCP manager for its sockets, and any actor can have a mailbox of its own.
 * This one passes those requests to the {@link RemotingSockets}. So remoting opens no port by which
 * a peer could avoid the login. Public only for Akka.
 */
public final class RemotingMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  /** The settings that give Akka's TCP manager this mailbox. */
  static final Map<String, Object> SETTINGS =
      Map.of(
          "akka.actor.deployment.\"/IO-TCP\".mailbox",
          "remoting-mailbox",
          "remoting-mailbox.mailbox-type",
          RemotingMailbox.class.getName());

  private final NodePort port;

  /** Brings the port into an actor system's settings. */
  static final class PortSetup extends Setup {
    private final NodePort port;

    PortSetup(NodePort port) {
      this.port = port;
    }
  }

  public RemotingMailbox(ActorSystem.Settings settings, Config config) {
    this.port = settings.setup().get(PortSetup.class).orElseThrow().port;
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    ActorRef sockets =
        ((ExtendedActorSystem) system.get())
            .systemActorOf(RemotingSockets.props(port), "remoting-sockets");
    return new Diverting(sockets, port.isSecure());
  }

  @SuppressWarnings("serial") // Akka's queue is serializable only by descent.
  private static final class Diverting extends UnboundedMailbox.MessageQueue {
    private final ActorRef sockets;
    private final boolean dials;

    /**
     * @param dials whether the port opens the connections to other nodes, too
     */
    Diverting(ActorRef sockets, boolean dials) {
      this.sockets = sockets;
      this.dials = dials;
    }

    /** Only remoting binds, and only its streams pull. */
    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      Object message = envelope.message();
      if (message instanceof Tcp.Bind
          || dials && message instanceof Tcp.Connect connect && connect.pullMode()) {
        sockets.tell(message, envelope.sender());
      } else {
        super.enqueue(receiver, envelope);
      }
    }
  }
}
