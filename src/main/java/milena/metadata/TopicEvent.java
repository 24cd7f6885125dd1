package milena.metadata;

import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.pcollections.TreePVector;

/** Records a change to a topic or its partitions. */
public sealed interface TopicEvent extends MetadataEvent {

  record TopicCreated(Uuid topicId, String name, List<PartitionImage> partitions)
      implements TopicEvent {
    public TopicCreated {
      partitions = List.copyOf(partitions);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      if (image.topic(topicId) != null || image.topic(name) != null) {
        throw new IllegalStateException("The topic exists already: " + name + " " + topicId);
      }
      TopicImage topic = new TopicImage(topicId, name, TreePVector.from(partitions));
      return image.withTopic(topic, image.totals().plus(topic, 1));
    }
  }

  /** A topic was deleted, with its partitions and settings. */
  record TopicDeleted(Uuid topicId) implements TopicEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      TopicImage topic = image.existingTopic(topicId);
      ClusterImage without = image.withoutTopic(topic);
      for (int i = 0; i < topic.partitions().size(); i++) {
        without =
            without.withConfig(
                HiddenConfig.recovery(new TopicIdPartition(topicId, i)).resource(), Map.of());
      }
      return without;
    }
  }

  /** Partitions were added to a topic. */
  record PartitionsAdded(Uuid topicId, List<PartitionImage> partitions) implements TopicEvent {
    public PartitionsAdded {
      partitions = List.copyOf(partitions);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      TopicImage topic = image.existingTopic(topicId);
      return image.withTopic(
          new TopicImage(topicId, topic.name(), topic.partitions().plusAll(partitions)),
          image.totals().plus(partitions, 1));
    }
  }

  /** A partition's leader, replicas or in-sync replicas changed. */
  record PartitionChanged(TopicIdPartition id, PartitionImage partition) implements TopicEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      TopicImage topic = image.existingTopic(id.topicId());
      PartitionImage old = topic.partition(id.partition());
      if (old == null || partition.partitionEpoch() != old.partitionEpoch() + 1) {
        throw new IllegalStateException("%s can't become %s from %s".formatted(id, partition, old));
      }
      return image
          .withTopic(
              new TopicImage(
                  topic.id(), topic.name(), topic.partitions().with(id.partition(), partition)),
              image.totals().changed(old, partition))
          .withRemovals(image.removals().plusReplicas(id, old, partition));
    }
  }
}
