package milena.mirror.runtime.source;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import milena.client.PartitionLeader;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Identifies a partition's leader at the source. Fetches name its epoch, so they fail after any
 * election.
 *
 * @param topicId zero before Kafka 2.8
 */
public record SourceLeader(Node broker, Uuid topicId, Optional<Integer> epoch) {
  /** Returns the partitions that have a leader. */
  public static Map<TopicPartition, SourceLeader> allIn(MetadataResponse metadata) {
    Map<TopicPartition, SourceLeader> leaders = new HashMap<>();
    for (MetadataResponseTopic topic : metadata.data().topics()) {
      PartitionLeader.allOf(topic)
          .forEach(
              (partition, leader) -> {
                Node broker = metadata.brokersById().get(leader.broker());
                if (broker != null) {
                  leaders.put(
                      new TopicPartition(topic.name(), partition),
                      new SourceLeader(
                          broker, topic.topicId(), RequestUtils.getLeaderEpoch(leader.epoch())));
                }
              });
    }
    return leaders;
  }

  /** Explains why a partition of this topic is missing from {@link #allIn}. */
  static String whyMissing(MetadataResponse metadata, String topic) {
    MetadataResponseTopic found = metadata.data().topics().find(topic);
    return found == null || found.errorCode() == Errors.NONE.code()
        ? "the partition has no leader at the source"
        : MirrorReads.reason(Errors.forCode(found.errorCode()));
  }

  boolean hasTopicId() {
    return !topicId.equals(Uuid.ZERO_UUID);
  }

  FetchRequest.PartitionData fetchAt(long offset, int maxBytes) {
    return new FetchRequest.PartitionData(
        topicId, offset, FetchRequest.INVALID_LOG_START_OFFSET, maxBytes, epoch);
  }
}
