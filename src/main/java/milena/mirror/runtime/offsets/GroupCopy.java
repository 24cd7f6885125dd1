package milena.mirror.runtime.offsets;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.group.offsets.CopiedOffsets;
import milena.metadata.ClusterImage;
import milena.mirror.core.Difference.Kind;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The offsets that one round copies for a group, and what became of each. */
final class GroupCopy {
  /** Removes a copy whose original no longer exists. */
  static final long NO_OFFSET = -1;

  final String group;

  /**
   * The partitions in which the group keeps its own offset, with the one that was to replace it.
   */
  final Map<TopicPartition, Long> moved = new LinkedHashMap<>();

  private final Map<TopicPartition, OffsetCommitRequestPartition> offsets = new LinkedHashMap<>();

  GroupCopy(String group) {
    this.group = group;
  }

  void add(TopicPartition at, long offset, String metadata) {
    offsets.put(
        at,
        new OffsetCommitRequestPartition()
            .setPartitionIndex(at.partition())
            .setCommittedOffset(offset)
            .setCommittedMetadata(metadata));
  }

  boolean isEmpty() {
    return offsets.isEmpty();
  }

  OffsetCommitRequestData request(ClusterImage image) {
    Map<String, OffsetCommitRequestTopic> topics = new LinkedHashMap<>();
    offsets.forEach(
        (at, offset) ->
            topics
                .computeIfAbsent(
                    at.topic(),
                    name -> new OffsetCommitRequestTopic().setTopicId(image.topic(name).id()))
                .partitions()
                .add(offset));
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
  }

  void onStored(
      OffsetCommitResponseData response,
      ClusterImage image,
      CopyFailures failures,
      GroupDifferences found) {
    for (var topic : response.topics()) {
      for (var result : topic.partitions()) {
        TopicPartition at =
            new TopicPartition(image.topic(topic.topicId()).name(), result.partitionIndex());
        Errors error = Errors.forCode(result.errorCode());
        if (error == CopiedOffsets.MOVED) {
          moved.put(at, offsets.get(at).committedOffset());
        } else if (error == CopiedOffsets.OVERTAKEN) {
          found.pending(group, at, "the offset has just changed");
        } else if (error == Errors.OFFSET_METADATA_TOO_LARGE) {
          found.add(
              Kind.OFFSETS,
              group,
              at,
              "the offset's metadata is too large; raise offset.metadata.max.bytes",
              "offsets can't be copied: %s.");
        } else {
          failures.check(error.code(), "storing the offsets of group " + group);
        }
      }
    }
  }
}
