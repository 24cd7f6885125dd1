package milena.mirror.runtime.source;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.mirror.core.FetchedBatches;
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
  private final Map<TopicPartition, FetchRequest.PartitionData> known = new HashMap<>();
  private final Map<Uuid, String> topicNames = new HashMap<>();

  /** The last offsets that the source has sent, without records. */
  private final Map<TopicPartition, FetchedBatches> offsets = new HashMap<>();

  /** Whether the next request must name all partitions. */
  boolean isNew() {
    return next.isFull();
  }

  /**
   * Builds the next request. Partitions that are not named stay in the session as they are.
   *
   * @param positions returns null for a partition that leaves the session
   */
  FetchRequest.Builder request(
      Set<TopicPartition> names,
      Function<TopicPartition, FetchRequest.PartitionData> positions,
      int waitMs) {
    if (isNew()) {
      known.clear();
      topicNames.clear();
      offsets.clear();
    }
    Map<TopicPartition, FetchRequest.PartitionData> changed = new LinkedHashMap<>();
    List<TopicIdPartition> removed = new ArrayList<>();
    for (TopicPartition name : names) {
      FetchRequest.PartitionData position = positions.apply(name);
      FetchRequest.PartitionData old =
          position == null ? known.remove(name) : known.put(name, position);
      if (old != null && (position == null || !position.topicId.equals(old.topicId))) {
        removed.add(new TopicIdPartition(old.topicId, name));
        offsets.remove(name);
      }
      if (position != null && !position.equals(old)) {
        changed.put(name, position);
        topicNames.put(position.topicId, name.topic());
      }
    }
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
    Map<TopicPartition, PartitionData> listed = new LinkedHashMap<>();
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
