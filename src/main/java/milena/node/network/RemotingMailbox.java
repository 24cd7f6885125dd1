package milena.node.network;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.Setup;
import akka.dispatch.Envelope;
import akka.dispatch.MessageQueue;
import akka.io.Tcp;
import com.typesafe.config.Config;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.DialingMailbox;
import scala.Option;

/**
 * Lets a {@link NodePort} carry Akka's remoting, for which Akka has no setting: this mailbox passes
 * remoting's requests for sockets to the {@link RemotingSockets}. So remoting opens no port by
 * which a peer could avoid authentication. The class is public only so that Akka can load it.
 */
public final class RemotingMailbox extends DialingMailbox {
  private final NodePort port;

  /** Brings the port into an actor system's settings. */
  static final class PortSetup extends Setup {
    private final NodePort port;

    PortSetup(NodePort port) {
      this.port = port;
    }
  }

  public RemotingMailbox(ActorSystem.Settings settings, Config config) {
    super(settings, config);
    this.port = settings.setup().get(PortSetup.class).orElseThrow().port;
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    ActorRef sockets =
        ((ExtendedActorSystem) system.get())
            .systemActorOf(RemotingSockets.props(port, names()), "remoting-sockets");
    return new Diverting(names(), system.get(), sockets, port.isSecure());
  }

  @SuppressWarnings("serial") // Akka's queue is serializable only by descent.
  private static final class Diverting extends Dialing {
    private final ActorRef sockets;
    private final boolean dials;

    /**
     * @param dials whether the port opens the connections to other nodes, too
     */
    Diverting(ControllerNames names, ActorSystem system, ActorRef sockets, boolean dials) {
      super(names, system);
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
