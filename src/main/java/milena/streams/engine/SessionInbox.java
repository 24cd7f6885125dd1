package milena.streams.engine;

import akka.actor.ActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import milena.streams.engine.ReadingSession.Command;

/**
 * Queues the commands of a {@link ReadingSession}. Unlike the actor's mailbox, it still works while
 * the actor system terminates. It is thread-safe.
 */
public final class SessionInbox {
  /** Makes the actor take one command from its inbox. */
  enum Next implements Command {
    INSTANCE
  }

  private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Void> arrival = CompletableFuture.completedFuture(null);
  private volatile ActorRef<Command> actor;
  private volatile boolean isClosed;

  private SessionInbox() {}

  /** Starts a session's actor. */
  public static SessionInbox spawn(
      ActorSystem system, String namePrefix, Function<SessionInbox, Behavior<Command>> session) {
    SessionInbox inbox = new SessionInbox();
    Behavior<Command> behavior =
        Behaviors.setup(
            context -> {
              // The session may send itself commands before spawn has returned.
              inbox.actor = context.getSelf();
              return session.apply(inbox);
            });
    inbox.actor = ClientActors.spawn(system, behavior, namePrefix, "");
    return inbox;
  }

  /** Does nothing after the session's end. */
  public void tell(Command command) {
    if (!isClosed) {
      commands.add(command);
      arrival.complete(null);
      actor.tell(Next.INSTANCE);
    }
  }

  /** While it waits, a fork-join dispatcher adds a thread, so all sessions can stop in parallel. */
  Command take() {
    while (commands.isEmpty()) {
      arrival = new CompletableFuture<>();
      if (commands.isEmpty()) {
        arrival.join();
      }
    }
    return commands.remove();
  }

  void close() {
    isClosed = true;
    commands.clear();
  }
}
