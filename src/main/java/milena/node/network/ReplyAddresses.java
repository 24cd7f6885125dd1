package milena.node.network;

import akka.actor.ExtendedActorSystem;
import akka.actor.LocalActorRefProvider;
import akka.actor.typed.ActorSystem;
import akka.remote.RemoteActorRefProvider;
import java.lang.reflect.Field;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.StartFailure;

/**
 * Keeps replies to a node's earlier run away from the present one. Akka names the reply address of
 * an ask by a counter that starts at 0, and unlike an actor's address it has no uid. So after a
 * restart, a late reply from the controller or a voter could complete an unrelated request.
 */
final class ReplyAddresses {
  private ReplyAddresses() {}

  /** Starts the counter at a random value. Call it before the first ask of another node. */
  static void makeUnique(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    LocalActorRefProvider provider = ((RemoteActorRefProvider) classic.provider()).local();
    try {
      // Akka has no API for this.
      Field counter = LocalActorRefProvider.class.getDeclaredField("tempNumber");
      counter.setAccessible(true);
      ((AtomicLong) counter.get(provider))
          .addAndGet(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2));
    } catch (ReflectiveOperationException e) {
      throw new StartFailure("This version of Akka names reply addresses in an unknown way.", e);
    }
  }
}
