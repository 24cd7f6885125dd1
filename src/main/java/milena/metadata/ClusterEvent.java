package milena.metadata;

import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/** Records a change to the cluster id, a resource's configs or the allocated producer ids. */
public sealed interface ClusterEvent extends MetadataEvent {

  /** The cluster got its id: the first event of all. */
  record ClusterNamed(String clusterId) implements ClusterEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      if (image.clusterId().isPresent()) {
        throw new IllegalStateException("The cluster already has an id: " + image.clusterId());
      }
      return image.withClusterId(clusterId);
    }
  }

  /** Replaces a resource's dynamic settings; an empty map removes them. */
  record ConfigsReplaced(ConfigResource resource, Map<String, String> settings)
      implements ClusterEvent {
    public ConfigsReplaced {
      settings = Map.copyOf(settings);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withConfig(resource, settings);
    }

    /** The names only: values may be secret. */
    @Override
    public String toString() {
      return "ConfigsReplaced[resource=%s, settings=%s]".formatted(resource, settings.keySet());
    }
  }

  /** All producer ids below this one are allocated. */
  record ProducerIdsAllocated(long nextProducerId) implements ClusterEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      if (nextProducerId < image.nextProducerId()) {
        throw new IllegalStateException(
            "Producer ids would be given twice: %d after %d"
                .formatted(nextProducerId, image.nextProducerId()));
      }
      return image.withNextProducerId(nextProducerId);
    }
  }
}
