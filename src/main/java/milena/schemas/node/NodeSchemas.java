package milena.schemas.node;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import milena.broker.partition.PartitionRegistry;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.data.ProduceCheck;
import milena.metadata.ClusterImage;
import milena.metadata.NewTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import milena.schemas.api.CheckedAppends;
import milena.schemas.api.ValidationFailures;
import milena.schemas.api.ValidationFailuresQuery;
import milena.schemas.core.SchemaImage;
import milena.schemas.runtime.RegistryContext;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Adds the schema registry and validation to a broker. It starts the registry on its first use, or
 * when {@code _schemas} exists, because other brokers may then need this one as the leader. Until
 * then, none of the registry's classes is loaded.
 */
public final class NodeSchemas implements NodeFeature, Supplier<SchemaRegistry> {
  private final long maxBytes;

  // These three are set before the broker serves clients.
  private volatile NodeCore core;
  private volatile PartitionRegistry replicas;
  private volatile ValidationFailures failures;

  private volatile SchemaRegistry started;

  public NodeSchemas(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public void beforeClients(BrokerParts broker) {
    core = broker.core();
    replicas = broker.registry();
    failures = new ValidationFailures(core.images());
    core.metrics().add(failures);
    core.images().subscribe(this::onImage);
  }

  @Override
  public Optional<ProduceCheck> produceCheck() {
    return Optional.of(new CheckedAppends(this, core.settings(), failures));
  }

  @Override
  public Map<TaggedField, ApiHandler<ApiMessage>> taggedHandlers() {
    return Map.of(TaggedField.VALIDATION_FAILURES, new ValidationFailuresQuery(failures));
  }

  @Override
  public SchemaRegistry get() {
    return started == null ? start() : started;
  }

  private void onImage(ClusterImage old, ClusterImage now) {
    if (now.topic(SchemaImage.TOPIC) != null) {
      SchemaRegistry registry = get();
      if (TopicOwnership.isOwned(now, SchemaImage.TOPIC)
          && !TopicOwnership.isOwned(old, SchemaImage.TOPIC)) {
        // Loading ahead of the first read lets this broker serve ids while the leader is down.
        registry.freshImage();
      }
    }
  }

  private synchronized SchemaRegistry start() {
    if (started == null) {
      started =
          new SchemaRegistry(
              new RegistryContext(
                  core.system(),
                  core.images(),
                  core.settings(),
                  replicas,
                  core.controller(),
                  core.problems(),
                  newTopic(),
                  maxBytes));
    }
    return started;
  }

  private NewTopic newTopic() {
    return new NewTopic(
        SchemaImage.TOPIC,
        1,
        core.config().offsetsTopic().replicationFactor(),
        List.of(),
        TopicOwnership.NEW_TOPIC_CONFIGS);
  }
}
