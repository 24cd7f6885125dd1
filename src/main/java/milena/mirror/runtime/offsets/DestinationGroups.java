package milena.mirror.runtime.offsets;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.broker.coordinator.Coordinators;
import milena.client.BrokerClient;
import milena.client.CoordinatorLink;
import milena.common.TaggedField;
import milena.group.message.CommittedOffset;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Sends the requests about copied offsets to this cluster's group coordinators. */
public record DestinationGroups(BrokerClient brokers, ClusterImage image) {
  private static final short COMMIT_VERSION = 10;
  private static final short FETCH_VERSION = 9;

  private static final short LIST_VERSION = 4;
  private static final short SHARE_OFFSETS_VERSION = 0;
  private static final short SHARE_DESCRIBE_VERSION = 1;
  private static final int UNUSED_SHARE_EPOCH = 1;

  /**
   * Returns the groups that consume the source's topics in this cluster, or have committed offsets
   * for them here. It blocks, does not contact the source, and skips brokers that don't respond.
   */
  public SortedSet<String> movedFrom(MirrorSource source) {
    Set<String> topics =
        source.topics(image).stream().map(MirrorTopic::name).collect(Collectors.toSet());
    return all(new CopyFailures()).stream()
        .filter(
            group ->
                group.isShare() ? hasShareGroupMoved(group.id(), topics) : group.hasMoved(topics))
        .map(Group::id)
        .filter(source.options().groupFilter())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private boolean hasShareGroupMoved(String group, Set<String> topics) {
    CopyFailures skipped = new CopyFailures();
    return shareStarts(group, skipped).keySet().stream().anyMatch(at -> topics.contains(at.topic()))
        && mayHaveHadMembers(group, skipped)
        && skipped.isEmpty();
  }

  record Offset(long offset, boolean isCopy) {}

  record Group(String id, boolean isShare, boolean isActive, Map<TopicPartition, Offset> offsets) {
    long offsetIn(TopicPartition at) {
      return offsets.containsKey(at) ? offsets.get(at).offset() : -1;
    }

    boolean hasMoved(Set<String> topics) {
      return offsets.entrySet().stream()
          .anyMatch(
              each ->
                  topics.contains(each.getKey().topic())
                      && (isActive || !each.getValue().isCopy()));
    }
  }

  /** The groups of all brokers that respond. */
  List<Group> all(CopyFailures failures) {
    var responses =
        image.brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .map(
                broker ->
                    brokers
                        .call(broker.id(), new ListGroupsRequestData(), LIST_VERSION)
                        .thenCompose(
                            listed -> describe(broker.id(), (ListGroupsResponseData) listed)))
            .toList();
    return responses.stream()
        .flatMap(response -> failures.await(response).orElse(List.of()).stream())
        .toList();
  }

  private CompletionStage<List<Group>> describe(int broker, ListGroupsResponseData listed) {
    OffsetFetchRequestData request = new OffsetFetchRequestData();
    Set<String> active = new HashSet<>();
    Set<String> shared = new HashSet<>();
    for (var group : listed.groups()) {
      request
          .groups()
          .add(
              TaggedField.MARK_COPIES.put(
                  new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null)));
      if (group.protocolType().equals("share")) {
        shared.add(group.groupId());
      }
      if (!group.groupState().equals("Empty")) {
        active.add(group.groupId());
      }
    }
    return brokers
        .call(broker, request, FETCH_VERSION)
        .thenApply(
            response ->
                ((OffsetFetchResponseData) response)
                    .groups().stream()
                        .map(
                            group ->
                                new Group(
                                    group.groupId(),
                                    shared.contains(group.groupId()),
                                    active.contains(group.groupId()),
                                    offsetsOf(group)))
                        .toList());
  }

  static Map<TopicPartition, Offset> offsetsOf(OffsetFetchResponseGroup group) {
    Map<TopicPartition, Offset> offsets = new LinkedHashMap<>();
    for (var topic : group.topics()) {
      for (var each : topic.partitions()) {
        if (each.committedOffset() >= 0) {
          offsets.put(
              new TopicPartition(topic.name(), each.partitionIndex()),
              new Offset(
                  each.committedOffset(),
                  each.committedLeaderEpoch() == CommittedOffset.COPY_EPOCH));
        }
      }
    }
    return offsets;
  }

  private Map<TopicPartition, Long> shareStarts(String group, CopyFailures failures) {
    return failures
        .await(toCoordinator(group, ShareStarts.request(group), SHARE_OFFSETS_VERSION))
        .map(response -> ShareStarts.in((DescribeShareGroupOffsetsResponseData) response, failures))
        .orElse(Map.of());
  }

  /**
   * @param hasMoved whether the group differs from the source, and has had members here
   */
  record ShareGroup(Map<TopicPartition, Long> starts, boolean hasMoved) {}

  /**
   * Gives a share group the start offsets that it lacks, and returns what it has then.
   *
   * @param isReplaced the partitions whose start offsets are replaced too, unless the group has
   *     moved
   */
  ShareGroup copyShareStarts(
      String group,
      Map<TopicPartition, Long> starts,
      Predicate<TopicPartition> isReplaced,
      CopyFailures failures) {
    CopyFailures reading = new CopyFailures();
    Map<TopicPartition, Long> own = shareStarts(group, reading);
    if (!reading.isEmpty()) {
      failures.addFirstOf(reading);
      return new ShareGroup(own, false);
    }
    Map<TopicPartition, Long> changed = new HashMap<>(starts);
    changed.entrySet().removeAll(own.entrySet());
    boolean hasMoved = !changed.isEmpty() && !own.isEmpty() && mayHaveHadMembers(group, failures);
    changed.keySet().removeIf(at -> own.containsKey(at) && (hasMoved || !isReplaced.test(at)));
    if (changed.isEmpty()) {
      return new ShareGroup(own, hasMoved);
    }
    failures.await(toCoordinator(group, ShareStarts.change(group, changed), SHARE_OFFSETS_VERSION));
    return new ShareGroup(shareStarts(group, failures), hasMoved);
  }

  /** Its creation gives a share group its first epoch, and only members raise that. */
  private boolean mayHaveHadMembers(String group, CopyFailures failures) {
    var request = new ShareGroupDescribeRequestData().setGroupIds(List.of(group));
    return failures
        .await(toCoordinator(group, request, SHARE_DESCRIBE_VERSION))
        .map(response -> ((ShareGroupDescribeResponseData) response).groups().get(0))
        .filter(
            found ->
                found.errorCode() == Errors.NONE.code()
                    && found.members().isEmpty()
                    && found.groupEpoch() <= UNUSED_SHARE_EPOCH)
        .isEmpty();
  }

  /** A new cluster creates its offsets topic when it is first asked for a coordinator. */
  void createOffsetsTopic() {
    if (image.topic(Topic.GROUP_METADATA_TOPIC_NAME) == null) {
      new CoordinatorLink(brokers, CoordinatorType.GROUP, "mirror").find();
    }
  }

  /** Stores copies that were read at {@code readMs}. The request names its topics by id. */
  CompletionStage<OffsetCommitResponseData> store(OffsetCommitRequestData request, long readMs) {
    return toCoordinator(
            request.groupId(), TaggedField.COPIED_OFFSETS.putLongs(request, readMs), COMMIT_VERSION)
        .thenApply(OffsetCommitResponseData.class::cast);
  }

  private CompletionStage<ApiMessage> toCoordinator(
      String group, ApiMessage request, short version) {
    int coordinator = Coordinators.brokerFor(group, image.topic(Topic.GROUP_METADATA_TOPIC_NAME));
    return coordinator < 0
        ? CompletableFuture.failedFuture(
            new KafkaException("group " + group + " has no coordinator in this cluster"))
        : brokers.call(coordinator, request, version);
  }
}
