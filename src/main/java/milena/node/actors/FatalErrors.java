package milena.node.actors;

import akka.actor.ActorCell;
import akka.actor.ActorRefWithCell;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.dispatch.Mailbox;
import akka.event.Logging;
import java.util.function.Consumer;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Ends an actor system after a fatal error, such as a missing class. Akka logs the error and begins
 * to terminate, but waits for ever for the actor that has thrown it: that actor's mailbox is a
 * fork-join task, and a task that has thrown never runs again.
 */
public final class FatalErrors {
  private FatalErrors() {}

  /** Starts a system actor, which reports the first fatal error and stops all other actors. */
  static void watch(ActorSystem<?> system, Consumer<Throwable> listener) {
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    Behavior<Logging.Error> watch =
        Behaviors.receiveMessage(
            event -> {
              Throwable cause = event.cause();
              boolean isFatal =
                  cause instanceof LinkageError || cause instanceof VirtualMachineError;
              if (!isFatal || !event.logClass().isInstance(classic)) {
                return Behaviors.same();
              }
              listener.accept(cause);
              classic.stop(classic.systemGuardian());
              return Behaviors.stopped();
            });
    ActorRef<Logging.Error> actor = system.systemActorOf(watch, "fatal-errors", Props.empty());
    classic.getEventStream().subscribe(Adapter.toClassic(actor), Logging.Error.class);
  }

  /**
   * Lets the actors that have thrown a fatal error process their stop, so that no thread remains.
   */
  public static void releaseActors(ActorSystem<?> system) {
    release(((ExtendedActorSystem) Adapter.toClassic(system)).provider().rootGuardian());
  }

  private static void release(akka.actor.ActorRef actor) {
    if (actor instanceof ActorRefWithCell local && local.underlying() instanceof ActorCell cell) {
      Mailbox mailbox = cell.mailbox();
      if (mailbox.isCompletedAbnormally()) {
        mailbox.reinitialize();
        mailbox.run();
      }
      CollectionConverters.asJava(local.children()).forEach(FatalErrors::release);
    }
  }
}
