package milena.kafka.api.wiring;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Scheduler;
import java.util.Optional;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionRegistry;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * Holds the node's components that the handlers of all subjects share.
 *
 * @param config the settings at the node's start; {@code settings} has those in force
 * @param replicas this node's; none at a controller listener
 * @param authorizer empty if everybody may do everything
 * @param blocking runs the slow parts of requests
 */
public record ApiParts(
    ActorSystem<?> system,
    BrokerConfig config,
    EffectiveSettings settings,
    ImageSource images,
    ImageWaits waits,
    ControllerClient controller,
    PartitionRegistry replicas,
    Optional<Authorizer> authorizer,
    Executor blocking) {

  public int nodeId() {
    return config.nodeId();
  }

  public Scheduler scheduler() {
    return controller.scheduler();
  }
}
