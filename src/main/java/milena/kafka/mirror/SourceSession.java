package milena.kafka.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.mirror.FetchedBatches;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Tracks an incremental fetch session with a source broker (KIP-227), so that requests and
 * responses omit idle partitions.
 */
final class SourceSession {
  private FetchMetadata next = FetchMetadata.INITIAL;
  private Map<TopicPartition, FetchRequest.PartitionData> known = Map.of();
  private final Map<Uuid, String> topicNames = new HashMap<>();

  /** The last offsets that the source has sent, without records. */
  private final Map<TopicPartition, FetchedBatches> offsets = new HashMap<>();

  FetchRequest.Builder request(Map<TopicPartition, FetchRequest.PartitionData> wanted, int waitMs) {
    if (next.isFull()) {
      known = Map.of();
      topicNames.clear();
      offsets.clear();
    }
    Map<TopicPartition, FetchRequest.PartitionData> changed = new LinkedHashMap<>();
    wanted.forEach(
        (name, position) -> {
          if (!position.equals(known.get(name))) {
            changed.put(name, position);
            topicNames.put(position.topicId, name.topic());
          }
        });
    List<TopicIdPartition> removed = new ArrayList<>();
    known.forEach(
        (name, position) -> {
          if (!wanted.containsKey(name) || !wanted.get(name).topicId.equals(position.topicId)) {
            removed.add(new TopicIdPartition(position.topicId, name));
            offsets.remove(name);
          }
        });
    known = wanted;
    return MirrorReads.request(changed, !topicNames.containsKey(Uuid.ZERO_UUID), waitMs)
        .metadata(next)
        .removed(removed);
  }

  /** Takes a successful response, and returns the partitions that it lists. */
  Map<TopicPartition, PartitionData> onResponse(FetchResponse response) {
    if (response.sessionId() == FetchMetadata.INVALID_SESSION_ID) {
      reset();
    } else {
      next = new FetchMetadata(response.sessionId(), FetchMetadata.nextEpoch(next.epoch()));
    }
    Map<TopicPartition, PartitionData> listed = new HashMap<>();
    for (FetchableTopicResponse topic : response.data().responses()) {
      String topicName = topic.topic().isEmpty() ? topicNames.get(topic.topicId()) : topic.topic();
      for (PartitionData data : topic.partitions()) {
        TopicPartition name = new TopicPartition(topicName, data.partitionIndex());
        listed.put(name, data);
        if (data.errorCode() == Errors.NONE.code()) {
          offsets.put(name, MirrorReads.batchesOf(data).withoutRecords());
        } else {
          offsets.remove(name);
        }
      }
    }
    return listed;
  }

  /** Returns the offsets of a partition that a response has omitted. */
  Optional<FetchedBatches> unchanged(TopicPartition name) {
    return Optional.ofNullable(offsets.get(name));
  }

  /** Makes the next request replace the session. */
  void reset() {
    next = new FetchMetadata(next.sessionId(), FetchMetadata.INITIAL_EPOCH);
  }
}
