package milena.node.actors;

import akka.actor.typed.Behavior;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.data.ProduceCheck;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An optional feature of a node opens itself in its constructor, and overrides the lifecycle steps
 * that it needs. The node calls the steps in the order of their declaration. It calls {@link #stop}
 * and {@link #close} after a kill or a failed start, too, even if no other step has run.
 */
public interface NodeFeature {
  /**
   * Runs in the guardian actor, after the log directories are loaded and before any replica opens.
   *
   * @param replicas empty on a node that is only a controller
   * @param spawn starts a named actor; the node stops if that actor terminates
   */
  default void prepare(
      NodeCore core,
      Optional<PartitionRegistry> replicas,
      List<ReplicaDirectory> directories,
      BiConsumer<Behavior<?>, String> spawn) {}

  /** Runs only on a broker, once it is unfenced. Clients wait until it returns. */
  default void beforeClients(BrokerParts broker) {}

  /** Checks produced batches before their replica gets them. At most one feature may do so. */
  default Optional<ProduceCheck> produceCheck() {
    return Optional.empty();
  }

  /** Serves a broker's requests that have these fields, behind their API's permission check. */
  default Map<TaggedField, ApiHandler<ApiMessage>> taggedHandlers() {
    return Map.of();
  }

  /** Returns those of these missing topics that must not be created automatically. Never fails. */
  default CompletionStage<Set<String>> reservedTopics(Set<String> names) {
    return CompletableFuture.completedFuture(Set.of());
  }

  /** Runs only on a broker, once it serves clients at the advertised listeners. */
  default void startBroker(BrokerParts broker, Map<String, Endpoint> advertised) {}

  /** Runs as the last step of the node's start. An exception fails the start. */
  default void start(NodeCore core) {}

  /** Runs every second while the node is up, and must not block. */
  default void check(ClusterImage image) {}

  /** Returns why a running broker is not ready; empty if it is. Any thread may call it. */
  default Optional<String> obstacle() {
    return Optional.empty();
  }

  /** Releases the threads and plugins that actors used, after the actor system has terminated. */
  default void stop() {}

  /** Releases everything else, just before the log directories are unlocked. */
  default void close() {}
}
