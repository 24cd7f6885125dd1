package milena.backup.restore;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.broker.coordinator.Coordinators;
import milena.common.TopicIdPartition;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.record.GroupRecords;
import milena.group.sharemembers.TopicsStored;
import milena.group.sharemembers.TopicsStored.ShareTopic;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.record.BatchBuilder;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareState;
import milena.share.state.ShareStateEvent.Snapshot;
import milena.share.state.ShareStateRecords;
import milena.share.state.ShareStateRequest;
import milena.share.state.StateBatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;

/**
 * Writes the groups of a restored cluster as batches of the internal topics. The groups have
 * committed offsets but no members, so a client that kept running must rejoin, and can't commit a
 * lost offset.
 */
final class RestoredGroups {
  private final ClusterImage image;
  private final Map<TopicIdPartition, RestoredPartition> partitions;
  private final long nowMs;
  private final Map<TopicPartition, List<ByteBuffer>> batches = new HashMap<>();
  private final Set<String> groups = new HashSet<>();

  /**
   * @param image of the restored cluster
   * @param partitions all but those of internal topics
   * @param nowMs offset retention restarts then
   */
  RestoredGroups(
      RemoteGroupOffsets stored,
      ClusterImage image,
      Map<TopicIdPartition, RestoredPartition> partitions,
      long nowMs) {
    this.image = image;
    this.partitions = partitions;
    this.nowMs = nowMs;
    stored
        .groups()
        .forEach((group, offsets) -> offsets.all().forEach((at, its) -> addOffset(group, at, its)));
    if (image.topic(Topic.GROUP_METADATA_TOPIC_NAME) != null) {
      addShareGroups(stored.shareStates());
    }
  }

  /** The batches by partition, at the leader epoch 0 and the offsets from 0 on. */
  Map<TopicPartition, List<ByteBuffer>> batches() {
    return batches;
  }

  int count() {
    return groups.size();
  }

  private void addOffset(String group, TopicPartition at, CommittedOffset before) {
    TopicImage topic = image.topic(at.topic(), before.topicId());
    RestoredPartition partition =
        topic == null ? null : partitions.get(new TopicIdPartition(topic.id(), at.partition()));
    if (partition != null) {
      // With its old leader epoch, a client would take the lost records for a truncation.
      CommittedOffset now =
          new CommittedOffset(
              partition.position(before.offset()),
              -1,
              before.metadata(),
              nowMs,
              CommittedOffset.NEVER,
              topic.id());
      add(group, new OffsetStored(at.topic(), at.partition(), now));
    }
  }

  /**
   * The copies of the two topics are of different moments. So a share group is made from its
   * states: it would wait forever for one that is missing, and reset one that it doesn't know.
   */
  private void addShareGroups(Map<SharePartitionKey, ShareState> states) {
    Map<String, List<TopicIdPartition>> byGroup = new HashMap<>();
    states.forEach(
        (key, state) -> {
          RestoredPartition partition = partitions.get(key.partition());
          if (partition != null && !groups.contains(key.groupId())) {
            Snapshot snapshot = new Snapshot(restored(state, partition), nowMs);
            add(
                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                key.coordinatorKey(),
                ShareStateRecords.key(key, snapshot),
                ShareStateRecords.value(snapshot));
            byGroup.computeIfAbsent(key.groupId(), id -> new ArrayList<>()).add(key.partition());
          }
        });
    byGroup.forEach(this::addShareGroup);
  }

  private void addShareGroup(String group, List<TopicIdPartition> withStates) {
    Map<Uuid, ShareTopic> topics = new HashMap<>();
    TopicIdPartition.byTopic(withStates)
        .forEach(
            (id, indexes) ->
                topics.put(
                    id,
                    new ShareTopic(image.topic(id).name(), Set.of(), Set.copyOf(indexes), false)));
    add(group, new EpochStored(GroupType.SHARE, new GroupEpoch(1, 0)));
    add(group, new TopicsStored(topics));
  }

  private static ShareState restored(ShareState before, RestoredPartition partition) {
    long end = partition.stored().recordsEnd();
    List<StateBatch> kept =
        before.batches().stream()
            .filter(each -> each.firstOffset() < end)
            .map(
                each ->
                    new StateBatch(
                        each.firstOffset(),
                        Math.min(each.lastOffset(), end - 1),
                        each.state(),
                        each.deliveryCount()))
            .toList();
    long start = before.startOffset();
    return new ShareState(
        0,
        0,
        0,
        0,
        start == ShareStateRequest.NO_START_OFFSET ? start : partition.position(start),
        kept);
  }

  private void add(String group, GroupEvent event) {
    groups.add(group);
    add(
        Topic.GROUP_METADATA_TOPIC_NAME,
        group,
        GroupRecords.key(group, event),
        GroupRecords.value(event));
  }

  private void add(String topic, String coordinatorKey, ByteBuffer key, ByteBuffer value) {
    int index = Coordinators.partitionFor(coordinatorKey, image.topic(topic).partitions().size());
    List<ByteBuffer> log =
        batches.computeIfAbsent(new TopicPartition(topic, index), any -> new ArrayList<>());
    log.add(
        new BatchBuilder(Compression.NONE, key.remaining() + value.remaining())
            .baseOffset(log.size())
            .leaderEpoch(0)
            .append(nowMs, key, value)
            .build());
  }
}
