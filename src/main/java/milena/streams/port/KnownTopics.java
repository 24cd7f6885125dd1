package milena.streams.port;

import java.util.HashMap;
import java.util.Map;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Caches the topic names and leader epochs from Metadata responses, for Fetch and Produce. Older
 * brokers need the names. Without the epochs, Apache Kafka would keep serving fetches from a former
 * leader.
 */
final class KnownTopics {
  private record Leader(int broker, int epoch) {}

  private record Topic(String name, Map<Integer, Leader> leaders) {}

  private static final Leader NO_LEADER = new Leader(-1, -1);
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
    Map<Integer, Leader> leaders = new HashMap<>();
    for (MetadataResponsePartition each : topic.partitions()) {
      leaders.put(each.partitionIndex(), new Leader(each.leaderId(), each.leaderEpoch()));
    }
    ids.put(topic.name(), topic.topicId());
    topics.put(topic.topicId(), new Topic(topic.name(), leaders));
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

  private Leader leader(TopicIdPartition partition) {
    return topics
        .getOrDefault(partition.topicId(), UNKNOWN)
        .leaders()
        .getOrDefault(partition.partition(), NO_LEADER);
  }
}
