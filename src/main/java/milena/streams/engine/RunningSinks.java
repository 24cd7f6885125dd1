package milena.streams.engine;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the committers and producers of an actor system, and their failures, for {@link
 * FeedHandovers}. A sink that has no offset yet doesn't know its source.
 */
final class RunningSinks implements Extension {
  private static final AbstractExtensionId<RunningSinks> ID =
      new AbstractExtensionId<>() {
        @Override
        public RunningSinks createExtension(ExtendedActorSystem system) {
          return new RunningSinks();
        }
      };

  private final AtomicInteger running = new AtomicInteger();
  private final AtomicLong failures = new AtomicLong();

  static RunningSinks of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  void started() {
    running.incrementAndGet();
  }

  void ended(boolean hasFailed) {
    if (hasFailed) {
      failures.incrementAndGet();
    }
    running.decrementAndGet();
  }

  boolean isEmpty() {
    return running.get() == 0;
  }

  /** How many have failed so far. */
  long failures() {
    return failures.get();
  }
}
