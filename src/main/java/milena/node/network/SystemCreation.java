package milena.node.network;

import akka.actor.AbstractActor;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.Setup;
import akka.event.Logging;

/**
 * Stops an actor system whose creation has thrown a fatal error. Akka neither returns nor stops
 * such a system, and its threads would keep the JVM alive.
 */
final class SystemCreation extends Setup {
  private volatile ExtendedActorSystem system;

  /** Akka starts its loggers before the remoting, so this one learns the system in time. */
  static final class FirstActor extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder().match(Logging.InitializeLogger.class, any -> initialize()).build();
    }

    private void initialize() {
      ExtendedActorSystem own = (ExtendedActorSystem) getContext().getSystem();
      own.settings().setup().get(SystemCreation.class).get().system = own;
      getSender().tell(Logging.loggerInitialized(), getSelf());
      getContext().stop(getSelf());
    }
  }

  void abort() {
    if (system != null) {
      system.stop(system.systemGuardian());
    }
  }
}
