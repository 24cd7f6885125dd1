package milena.broker.dispatch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.dispatch.DispatcherConfigurator;
import akka.dispatch.Dispatchers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import org.apache.kafka.common.Uuid;

/** Gives each log directory its own copy of the blocking dispatcher, which a hung disk may fill. */
public final class DirectoryPools {
  private static final String BLOCKING = "milena.blocking-dispatcher";

  private DirectoryPools() {}

  public static DispatcherSelector of(ActorSystem<?> system, Uuid directory) {
    String id = BLOCKING + "-" + directory;
    Dispatchers dispatchers = system.classicSystem().dispatchers();
    if (!dispatchers.hasDispatcher(id)) {
      Config config =
          system
              .settings()
              .config()
              .getConfig(BLOCKING)
              .withValue("id", ConfigValueFactory.fromAnyRef(id))
              .withFallback(dispatchers.defaultDispatcherConfig());
      dispatchers.registerConfigurator(
          id, new DispatcherConfigurator(config, dispatchers.prerequisites()));
    }
    return DispatcherSelector.fromConfig(id);
  }
}
