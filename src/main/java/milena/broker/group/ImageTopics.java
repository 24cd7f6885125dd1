package milena.broker.group;

import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.group.message.GroupTopics;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.TopicImage;
import milena.metadata.VerifiedImage;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.Uuid;

/**
 * Exposes the topics of a cluster image to groups.
 *
 * @param hashesRacks whether groups rebalance when replicas move to other racks
 */
record ImageTopics(ClusterImage image, boolean hashesRacks) implements GroupTopics {

  @Override
  public GroupTopic find(String name) {
    return shown(image.topic(name));
  }

  @Override
  public GroupTopic find(Uuid id) {
    return shown(image.topic(id));
  }

  @Override
  public boolean wasDeleted(Uuid id) {
    return image.removals().hasTopic(id);
  }

  @Override
  public boolean mayReturn(Uuid id) {
    return DeletedTopic.find(image, id).isPresent();
  }

  @Override
  public boolean inherits(String name, long commitMs) {
    return MirrorTopic.find(image, name)
        .filter(mirror -> mirror.ownsCommitAt(commitMs))
        .isPresent();
  }

  @Override
  public boolean mayBeOutdated() {
    return VerifiedImage.of(image).isEmpty();
  }

  private static GroupTopic shown(TopicImage topic) {
    return topic == null
        ? null
        : new GroupTopic(topic.id(), topic.name(), topic.partitions().size());
  }

  @Override
  public Set<String> racks(Uuid topicId, int partition) {
    TopicImage topic = image.topic(topicId);
    if (topic == null || partition < 0 || partition >= topic.partitions().size()) {
      return Set.of();
    }
    return topic.partition(partition).replicas().stream()
        .map(image.brokers()::get)
        .filter(Objects::nonNull)
        .flatMap(broker -> broker.rack().stream())
        .collect(Collectors.toSet());
  }

  @Override
  public Set<String> names() {
    return image.topicIds().keySet();
  }

  @Override
  public long version() {
    return image.lastSequence();
  }

  @Override
  public long hash(Collection<String> names) {
    long hash = 0;
    for (String name : new TreeSet<>(names)) {
      TopicImage topic = image.topic(name);
      if (topic != null) {
        hash = mix(hash, topic.id().getMostSignificantBits());
        hash = mix(hash, topic.id().getLeastSignificantBits());
        hash = mix(hash, topic.partitions().size());
        for (int i = 0; hashesRacks && i < topic.partitions().size(); i++) {
          hash = mix(hash, racks(topic.id(), i).hashCode());
        }
      }
    }
    return hash;
  }

  /** Spreads the bits as SplitMix64 does. */
  private static long mix(long hash, long next) {
    long mixed = hash * 31 + next + 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
