package milena.broker.controller;

import akka.actor.typed.Behavior;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import milena.broker.raft.MetadataLog;

/** A node's actor system and gateway, without remoting and clustering. */
final class TestSystems {

  private TestSystems() {}

  /** The gateway of a node that knows no others. */
  static Behavior<Controller.Command> gateway(
      MetadataLog log, ControllerFactory controllers, Duration timeout) {
    return ControllerGateway.create(
        new ControllerGateway.Setup(
            log,
            controllers,
            timeout,
            nodeId -> Optional.empty(),
            node -> CompletableFuture.completedFuture(false)));
  }

  static Config config() {
    Config all = ConfigFactory.load();
    return ConfigFactory.parseString("akka.actor.provider = local")
        .withFallback(all.getConfig("milena").withOnlyPath("akka"))
        .withFallback(all)
        .resolve();
  }
}
