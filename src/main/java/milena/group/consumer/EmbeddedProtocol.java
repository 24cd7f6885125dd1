package milena.group.consumer;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Reads and writes what consumers with the classic protocol exchange through the coordinator:
 * subscriptions for their leader, and its assignments. In a consumer group, the coordinator takes
 * the leader's place.
 */
final class EmbeddedProtocol {
  static final String TYPE = "consumer";

  private EmbeddedProtocol() {}

  /**
   * @param owned what the consumer has
   * @param rackId null when unknown
   */
  record Subscription(List<String> topics, Set<TopicIdPartition> owned, String rackId) {}

  /**
   * @throws RuntimeException if this is no subscription
   */
  static Subscription readSubscription(byte[] metadata, GroupTopics topics) {
    ByteBuffer bytes = ByteBuffer.wrap(metadata);
    short version = readable(bytes, ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION);
    ConsumerProtocolSubscription read =
        new ConsumerProtocolSubscription(new ByteBufferAccessor(bytes), version);
    Set<TopicIdPartition> owned = new HashSet<>();
    read.ownedPartitions().forEach(its -> add(its.topic(), its.partitions(), topics, owned));
    return new Subscription(
        read.topics().stream().distinct().sorted().toList(),
        owned,
        "".equals(read.rackId()) ? null : read.rackId());
  }

  /**
   * @throws RuntimeException if this is no assignment, or has data of an assignor that the
   *     coordinator can't replace
   */
  static Set<TopicIdPartition> readAssignment(byte[] assignment, GroupTopics topics) {
    Set<TopicIdPartition> partitions = new HashSet<>();
    if (assignment.length == 0) {
      return partitions;
    }
    ByteBuffer bytes = ByteBuffer.wrap(assignment);
    short version = readable(bytes, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
    ConsumerProtocolAssignment read =
        new ConsumerProtocolAssignment(new ByteBufferAccessor(bytes), version);
    if (read.userData() != null && read.userData().hasRemaining()) {
      throw new IllegalArgumentException("The assignor's own data would be lost");
    }
    read.assignedPartitions()
        .forEach(its -> add(its.topic(), its.partitions(), topics, partitions));
    return partitions;
  }

  /** Newer versions only add fields. */
  private static short readable(ByteBuffer bytes, short newest) {
    short version = bytes.getShort();
    if (version < 0) {
      throw new IllegalArgumentException("There is no version " + version);
    }
    return version > newest ? newest : version;
  }

  private static void add(
      String name, List<Integer> partitions, GroupTopics topics, Set<TopicIdPartition> to) {
    GroupTopic topic = topics.find(name);
    if (topic != null) {
      partitions.forEach(partition -> to.add(new TopicIdPartition(topic.id(), partition)));
    }
  }

  /** Writes an assignment in the version of the member's subscription. */
  static byte[] writeAssignment(
      Collection<TopicIdPartition> partitions, byte[] subscription, GroupTopics topics) {
    ConsumerProtocolAssignment assignment = new ConsumerProtocolAssignment();
    partitions.stream()
        .sorted(Comparator.comparingInt(TopicIdPartition::partition))
        .forEach(
            partition -> {
              GroupTopic topic = topics.find(partition.topicId());
              if (topic != null) {
                partitionsOf(topic.name(), assignment).add(partition.partition());
              }
            });
    short newest = ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION;
    return MessageUtil.toVersionPrefixedBytes(
        readable(ByteBuffer.wrap(subscription), newest), assignment);
  }

  private static List<Integer> partitionsOf(String topic, ConsumerProtocolAssignment assignment) {
    ConsumerProtocolAssignment.TopicPartition its = assignment.assignedPartitions().find(topic);
    if (its == null) {
      its = new ConsumerProtocolAssignment.TopicPartition().setTopic(topic);
      Keyed.add(assignment.assignedPartitions(), its);
    }
    return its.partitions();
  }
}
