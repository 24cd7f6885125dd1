package milena.broker.membership;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.cluster.InternalClusterAction;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Keeps applications out of the Akka cluster, in which no ACL applies. Akka admits whoever asks, so
 * this mailbox of its cluster actor drops their requests. The class is public only for Akka.
 */
public final class JoinMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  /** The settings that give Akka's cluster actor this mailbox. */
  public static final Map<String, Object> SETTINGS =
      Map.of(
          "akka.actor.deployment.\"/cluster/core/daemon\".mailbox",
          "join-mailbox",
          "join-mailbox.mailbox-type",
          JoinMailbox.class.getName());

  /** The role with which applications joined before 0.8. */
  static final String APPLICATION = "client";

  private static final Logger LOG = LoggerFactory.getLogger(JoinMailbox.class);

  public JoinMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new NodesOnly();
  }

  @SuppressWarnings("serial") // Akka's queue is serializable only by descent.
  private static final class NodesOnly extends UnboundedMailbox.MessageQueue {
    /** An application retries without end. */
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (!(envelope.message() instanceof InternalClusterAction.Join join
          && join.roles().contains(APPLICATION))) {
        super.enqueue(receiver, envelope);
      } else if (!hasWarned.getAndSet(true)) {
        LOG.warn(
            "The application at {} may not join the cluster, because it is not a node. Replace its MilenaClient with Brokers.connect.",
            ActorAddresses.nameOf(join.node().address()));
      }
    }
  }
}
