package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import milena.client.BrokerClient;
import milena.group.offsets.CopiedOffsets;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Copies a source's committed offsets once. Any broker may do so at any time, because coordinators
 * order the copies. The methods block, and throw a KafkaException with a message for the operator.
 */
public final class OffsetCopier {
  private final MirrorSource source;
  private final SourceClient client;
  private final BrokerClient brokers;
  private final ClusterImage image;
  private final SourceGroups sourceGroups;
  private final DestinationGroups destination;
  private final Predicate<String> isMissingTopic;
  private final CopyFailures failures = new CopyFailures();
  private final Map<String, MirrorTopic> topics = new HashMap<>();

  /** The topics whose offsets at the source now refer to other records. */
  private final Set<String> recreated = new HashSet<>();

  /** The copy of one group, with the reason for each commit that it lacks. */
  private record GroupCopy(OffsetCommitRequestData request, Map<TopicPartition, String> pending) {}

  /**
   * @param brokers reaches the brokers of this cluster
   */
  public OffsetCopier(
      MirrorSource source, SourceClient client, BrokerClient brokers, ClusterImage image) {
    this.source = source;
    this.client = client;
    this.brokers = brokers;
    this.image = image;
    this.sourceGroups = new SourceGroups(client, failures);
    this.destination = new DestinationGroups(brokers, image);
    this.isMissingTopic = source.missingIn(image);
    source.topics(image).forEach(topic -> topics.put(topic.name(), topic));
  }

  /** Copies the offsets of all selected groups. If one group fails, the others are still copied. */
  public void copyAll() {
    destination.createOffsetsTopic();
    long readMs = System.currentTimeMillis();
    for (Node broker : describeSource().brokers()) {
      sourceGroups.forEachBatch(
          broker, source.options().groupFilter(), groups -> copy(groups, readMs));
    }
    failures.throwFirst();
  }

  /** Copies the offsets of one group, and says whether they are its last. */
  public GroupProgress copyGroup(String group) {
    destination.createOffsetsTopic();
    describeSource();
    Node coordinator = sourceGroups.coordinator(group);
    // Offsets are final only if they are read after the members and transactions have ended.
    boolean hasMembers = sourceGroups.hasMembers(coordinator, group);
    List<String> pending = new ArrayList<>();
    if (sourceGroups.hasOpenCommit(coordinator, group, topics.values())) {
      pending.add("a transaction with offsets of the group is open at the source");
    }
    long readMs = System.currentTimeMillis();
    boolean hasOffsets = false;
    for (GroupCopy copy : copy(sourceGroups.offsets(coordinator, group), readMs)) {
      copy.pending().forEach((at, reason) -> pending.add(at + ": " + reason));
      hasOffsets |= !copy.request().topics().isEmpty();
    }
    failures.throwFirst();
    return new GroupProgress(hasMembers, hasOffsets, pending);
  }

  private MetadataResponse describeSource() {
    MetadataResponse metadata = MirrorResponses.await(client.metadata(topics.keySet()));
    topics.forEach(
        (name, topic) -> {
          var found = metadata.data().topics().find(name);
          Uuid before = topic.config().sourceTopicId();
          Uuid now = found == null ? Uuid.ZERO_UUID : found.topicId();
          if (!before.equals(Uuid.ZERO_UUID)
              && !now.equals(Uuid.ZERO_UUID)
              && !now.equals(before)) {
            recreated.add(name);
          }
        });
    return metadata;
  }

  private List<GroupCopy> copy(List<OffsetFetchResponseGroup> groups, long readMs) {
    CopiedEnds ends = new CopiedEnds(brokers, consumedBy(groups), failures);
    List<GroupCopy> copies = groups.stream().map(group -> plan(group, ends)).toList();
    List<GroupCopy> sent =
        copies.stream().filter(copy -> !copy.request().topics().isEmpty()).toList();
    var responses =
        sent.stream().map(copy -> destination.store(copy.request(), readMs)).toList().iterator();
    for (GroupCopy copy : sent) {
      failures.await(responses.next()).ifPresent(response -> stored(copy, response));
    }
    return copies;
  }

  private Map<TopicPartition, MirrorTopic> consumedBy(List<OffsetFetchResponseGroup> groups) {
    Map<TopicPartition, MirrorTopic> consumed = new HashMap<>();
    for (OffsetFetchResponseGroup group : groups) {
      for (OffsetFetchResponseTopics topic : group.topics()) {
        for (OffsetFetchResponsePartitions commit : topic.partitions()) {
          consumed.computeIfAbsent(
              new TopicPartition(topic.name(), commit.partitionIndex()),
              at -> topics.get(at.topic()));
        }
      }
    }
    return consumed;
  }

  private GroupCopy plan(OffsetFetchResponseGroup group, CopiedEnds ends) {
    GroupCopy copy =
        new GroupCopy(
            new OffsetCommitRequestData().setGroupId(group.groupId()), new LinkedHashMap<>());
    for (OffsetFetchResponseTopics topic : group.topics()) {
      List<OffsetCommitRequestPartition> partitions = new ArrayList<>();
      for (OffsetFetchResponsePartitions commit : topic.partitions()) {
        if (commit.committedOffset() >= 0) {
          TopicPartition at = new TopicPartition(topic.name(), commit.partitionIndex());
          offsetToStore(at, commit.committedOffset(), ends, copy.pending())
              .ifPresent(
                  offset ->
                      partitions.add(
                          new OffsetCommitRequestPartition()
                              .setPartitionIndex(at.partition())
                              .setCommittedOffset(offset)
                              .setCommittedMetadata(commit.metadata())));
        }
      }
      if (!partitions.isEmpty()) {
        Uuid id = image.topic(topic.name()).id();
        copy.request()
            .topics()
            .add(new OffsetCommitRequestTopic().setTopicId(id).setPartitions(partitions));
      }
    }
    return copy;
  }

  private OptionalLong offsetToStore(
      TopicPartition at, long commit, CopiedEnds ends, Map<TopicPartition, String> pending) {
    MirrorTopic topic = topics.get(at.topic());
    if (topic == null) {
      if (isMissingTopic.test(at.topic())) {
        pending.put(at, "the topic is not mirrored yet");
      }
      return OptionalLong.empty();
    }
    boolean hasStopped =
        recreated.contains(at.topic()) || topic.config().stopped().containsKey(at.partition());
    if (hasStopped || topic.topic().partition(at.partition()) == null) {
      if (!topic.config().isPromoted()) {
        pending.put(
            at, hasStopped ? "the mirror has stopped" : "the partition is not mirrored yet");
      }
      return OptionalLong.empty();
    }
    OptionalLong capped = ends.cap(at, commit);
    if (capped.isEmpty()) {
      failures.add("the leader of " + at + " is not available");
    } else if (capped.getAsLong() < commit && !ends.isPromotionOffset(at, capped.getAsLong())) {
      pending.put(at, "committed " + commit + ", but the mirror ends at " + capped.getAsLong());
    }
    return capped;
  }

  private void stored(GroupCopy copy, OffsetCommitResponseData response) {
    String action = "storing the offsets of group " + copy.request().groupId();
    for (var topic : response.topics()) {
      for (var result : topic.partitions()) {
        TopicPartition at =
            new TopicPartition(image.topic(topic.topicId()).name(), result.partitionIndex());
        if (result.errorCode() == CopiedOffsets.MOVED.code()) {
          copy.pending().remove(at);
        } else if (result.errorCode() == CopiedOffsets.OVERTAKEN.code()) {
          copy.pending().put(at, "the offset has just changed");
        } else {
          failures.check(result.errorCode(), action);
        }
      }
    }
  }
}
