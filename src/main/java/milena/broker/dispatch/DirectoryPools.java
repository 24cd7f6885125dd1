package milena.broker.dispatch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.dispatch.DispatcherConfigurator;
import akka.dispatch.Dispatchers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import org.apache.kafka.common.Uuid;

/**
 * Gives each log directory its own copies of the dispatchers that block, which a hung disk may
 * fill.
 */
public final class DirectoryPools {
  private static final String BLOCKING = "milena.blocking-dispatcher";

  public static final String READ_AHEAD = "milena.read-ahead-dispatcher";

  private DirectoryPools() {}

  /** The pool for flushes, deletions and compactions. */
  public static DispatcherSelector of(ActorSystem<?> system, Uuid directory) {
    return copy(system, BLOCKING, directory);
  }

  /** The pool that reads old records, and searches for due ones. */
  public static DispatcherSelector forReads(ActorSystem<?> system, Uuid directory) {
    return copy(system, READ_AHEAD, directory);
  }

  private static DispatcherSelector copy(ActorSystem<?> system, String name, Uuid directory) {
    String id = name + "-" + directory;
    Dispatchers dispatchers = system.classicSystem().dispatchers();
    if (!dispatchers.hasDispatcher(id)) {
      Config config =
          system
              .settings()
              .config()
              .getConfig(name)
              .withValue("id", ConfigValueFactory.fromAnyRef(id))
              .withFallback(dispatchers.defaultDispatcherConfig());
      dispatchers.registerConfigurator(
          id, new DispatcherConfigurator(config, dispatchers.prerequisites()));
    }
    return DispatcherSelector.fromConfig(id);
  }
}
