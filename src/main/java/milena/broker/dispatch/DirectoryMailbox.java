package milena.broker.dispatch;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.typed.MailboxSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.dispatch.Mailbox;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.NodeMessageQueue;
import akka.dispatch.ProducesMessageQueue;
import com.typesafe.config.Config;
import java.nio.file.Path;
import scala.Option;

/**
 * Lets an actor run on threads that serve only its log directory, so that a stalled disk blocks
 * neither an event loop nor the actors of another directory. Nothing tells in advance whether a
 * write will block, so the actor pays for a thread handoff even while its disk is fast.
 */
public final class DirectoryMailbox implements MailboxType, ProducesMessageQueue<NodeMessageQueue> {
  public static final MailboxSelector SELECTOR =
      MailboxSelector.fromConfig("akka.actor.mailbox.log-directory");

  private static final class AssignedQueue extends NodeMessageQueue {
    volatile Path directory;
  }

  /** Called by Akka. */
  public DirectoryMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new AssignedQueue();
  }

  /** Takes effect when the actor is next scheduled. Does nothing if it has another mailbox. */
  public static void assign(ActorContext<?> actor, Path directory) {
    if (actor.classicActorContext() instanceof ActorCell cell
        && cell.mailbox().messageQueue() instanceof AssignedQueue queue) {
      queue.directory = directory;
    }
  }

  /** Returns the directory of the actor that a dispatcher's task runs, or null. */
  static Path directoryOf(Runnable task) {
    return task instanceof Mailbox mailbox && mailbox.messageQueue() instanceof AssignedQueue queue
        ? queue.directory
        : null;
  }
}
