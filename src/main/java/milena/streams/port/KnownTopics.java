package milena.streams.port;

import java.util.HashMap;
import java.util.Map;
import milena.client.PartitionLeader;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Caches the topic names and leader epochs from Metadata responses, for Fetch and Produce. Older
 * brokers need the names. Without the epochs, Apache Kafka would keep serving fetches from a former
 * leader.
 */
final class KnownTopics {

  private record Topic(String name, Map<Integer, PartitionLeader> leaders) {}

  private static final Topic UNKNOWN = new Topic("", Map.of());

  private final Map<String, Uuid> ids = new HashMap<>();
  private final Map<Uuid, Topic> topics = new HashMap<>();

  /**
   * @throws UnsupportedVersionException when the cluster has no topic ids
   */
  void update(MetadataResponseTopic topic) {
    topics.remove(ids.remove(topic.name()));
    if (topic.errorCode() != Errors.NONE.code()) {
      return;
    }
    if (topic.topicId().equals(Uuid.ZERO_UUID)) {
      throw new UnsupportedVersionException(
          "The topic " + topic.name() + " has no id. Streams need Kafka 3.0 or later.");
    }

    ids.put(topic.name(), topic.topicId());
    topics.put(topic.topicId(), new Topic(topic.name(), PartitionLeader.allOf(topic)));
  }

  /** Empty if the topic is unknown, which brokers respond to with an error. */
  String name(Uuid id) {
    return topics.getOrDefault(id, UNKNOWN).name();
  }

  /** The id of a topic in a response, which has either the id or the name. */
  Uuid id(Uuid id, String name) {
    return id.equals(Uuid.ZERO_UUID) ? ids.getOrDefault(name, id) : id;
  }

  /** Whether the latest metadata names this broker as the leader. */
  boolean isLedBy(TopicIdPartition partition, int broker) {
    return leader(partition).broker() == broker;
  }

  int leaderEpoch(TopicIdPartition partition) {
    return leader(partition).epoch();
  }

  private PartitionLeader leader(TopicIdPartition partition) {
    return topics
        .getOrDefault(partition.topicId(), UNKNOWN)
        .leaders()
        .getOrDefault(partition.partition(), PartitionLeader.NONE);
  }
}
