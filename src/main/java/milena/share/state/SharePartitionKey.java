package milena.share.state;

import java.util.Objects;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** Identifies a share partition: one share group and one topic partition. */
public record SharePartitionKey(String groupId, TopicIdPartition partition) {

  public SharePartitionKey {
    Objects.requireNonNull(groupId, "groupId");
    Objects.requireNonNull(partition, "partition");
    if (groupId.isEmpty()) {
      throw new IllegalArgumentException("The group id must not be empty");
    }
  }

  /** Kafka's form, by which FindCoordinator finds the share coordinator. */
  public String coordinatorKey() {
    return groupId + ":" + partition.topicId() + ":" + partition.partition();
  }

  /**
   * Reads a {@link #coordinatorKey}; a group's name may contain colons itself.
   *
   * @throws IllegalArgumentException when it is none
   */
  public static SharePartitionKey parse(String coordinatorKey) {
    int partition = coordinatorKey.lastIndexOf(':');
    int topic = coordinatorKey.lastIndexOf(':', partition - 1);
    if (topic < 0) {
      throw new IllegalArgumentException("Not group:topic id:partition: " + coordinatorKey);
    }
    return new SharePartitionKey(
        coordinatorKey.substring(0, topic),
        new TopicIdPartition(
            Uuid.fromString(coordinatorKey.substring(topic + 1, partition)),
            Integer.parseInt(coordinatorKey.substring(partition + 1))));
  }

  /** Whether a string is a {@link #coordinatorKey}. */
  public static boolean isValid(String coordinatorKey) {
    try {
      return parse(coordinatorKey) != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  @Override
  public String toString() {
    return coordinatorKey();
  }
}
