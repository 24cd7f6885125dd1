package milena.streams.engine;

import akka.actor.ActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import java.util.UUID;

/** Starts the actors that do a stream's client work. */
public final class ClientActors {
  private static final String DISPATCHER = "milena-client-dispatcher";

  private ClientActors() {}

  /**
   * @param dispatcher empty for the library's own, which no step of a stream can block
   */
  public static <T> ActorRef<T> spawn(
      ActorSystem system, Behavior<T> behavior, String namePrefix, String dispatcher) {
    Props props = Props.empty();
    if (!dispatcher.isEmpty()) {
      props = props.withDispatcherFromConfig(dispatcher);
    } else if (system.dispatchers().hasDispatcher(DISPATCHER)) {
      // It is missing if the application has replaced reference.conf.
      props = props.withDispatcherFromConfig(DISPATCHER);
    }
    return Adapter.toTyped(system).systemActorOf(behavior, namePrefix + UUID.randomUUID(), props);
  }
}
