package milena.group.message;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** Gives groups a snapshot of the cluster's topics. Immutable. */
public interface GroupTopics {

  /** A topic of the cluster. */
  record GroupTopic(Uuid id, String name, int partitions) {}

  /** The topic of this name, or null. */
  GroupTopic find(String name);

  /** The topic with this id, or null. */
  GroupTopic find(Uuid id);

  /** Whether the cluster is known to have deleted this topic, rather than to have lost it. */
  boolean wasDeleted(Uuid id);

  /** Whether this deleted topic can still be undeleted. */
  default boolean mayReturn(Uuid id) {
    return false;
  }

  /** Whether the topic of this name has inherited an offset that was committed at this time. */
  default boolean inherits(String name, long commitMs) {
    return false;
  }

  /**
   * Whether the metadata was rolled back, so that a name may belong to an earlier topic, and no
   * offset may expire.
   */
  default boolean mayBeOutdated() {
    return false;
  }

  /** The number of partitions of the topic of this name; 0 if there is none. */
  default int partitions(String name) {
    GroupTopic topic = find(name);
    return topic == null ? 0 : topic.partitions();
  }

  /** The given topics that exist, ordered by name. */
  default List<GroupTopic> existing(Collection<String> names) {
    return names.stream().sorted().map(this::find).filter(Objects::nonNull).toList();
  }

  /** The racks of a partition's replicas; empty if there is no such partition. */
  Set<String> racks(Uuid topicId, int partition);

  /** The names of all topics. */
  Set<String> names();

  /** Grows whenever a topic may have changed. */
  long version();

  /**
   * A number that all nodes compute alike. It changes when one of these topics is created or
   * deleted, or gets partitions, and is 0 if none of them exists. The racks of their replicas count
   * only if the node has an assignor that may look at them.
   */
  long hash(Collection<String> names);
}
