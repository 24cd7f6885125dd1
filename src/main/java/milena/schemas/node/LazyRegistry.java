package milena.schemas.node;

import java.util.List;
import java.util.function.Supplier;
import milena.broker.partition.PartitionRegistry;
import milena.metadata.ClusterImage;
import milena.metadata.NewTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.node.actors.NodeCore;
import milena.schemas.core.SchemaImage;
import milena.schemas.runtime.RegistryContext;
import milena.schemas.runtime.SchemaRegistry;

/**
 * Starts a broker's schema registry on its first use, or when {@code _schemas} exists, because
 * other brokers may then need this one as the leader. Until then, none of the registry's classes is
 * loaded.
 */
public final class LazyRegistry implements Supplier<SchemaRegistry> {

  private final NodeCore core;
  private final PartitionRegistry replicas;
  private final long maxBytes;
  private volatile SchemaRegistry started;

  public LazyRegistry(NodeCore core, PartitionRegistry replicas, long maxBytes) {
    this.core = core;
    this.replicas = replicas;
    this.maxBytes = maxBytes;
    core.images().subscribe(this::onImage);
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
