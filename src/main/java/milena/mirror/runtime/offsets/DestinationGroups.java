package milena.mirror.runtime.offsets;

import java.util.HashSet;
import java.util.List;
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
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Sends the requests about copied offsets to this cluster's group coordinators. */
public record DestinationGroups(BrokerClient brokers, ClusterImage image) {
  private static final short COMMIT_VERSION = 10;
  private static final short FETCH_VERSION = 9;

  private static final short LIST_VERSION = 4;

  /**
   * Returns the groups that consume the source's topics in this cluster, or have committed offsets
   * for them here. It blocks, does not contact the source, and skips brokers that don't respond.
   */
  public SortedSet<String> movedFrom(MirrorSource source) {
    Set<String> topics =
        source.topics(image).stream().map(MirrorTopic::name).collect(Collectors.toSet());
    Predicate<String> isSelected = source.options().groupFilter();
    var responses =
        image.brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .map(
                broker ->
                    brokers
                        .call(broker.id(), new ListGroupsRequestData(), LIST_VERSION)
                        .thenCompose(
                            listed -> moved(broker.id(), (ListGroupsResponseData) listed, topics)))
            .toList();
    CopyFailures ignored = new CopyFailures();
    return responses.stream()
        .flatMap(response -> ignored.await(response).orElse(List.of()).stream())
        .filter(isSelected)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private CompletionStage<List<String>> moved(
      int broker, ListGroupsResponseData listed, Set<String> topics) {
    OffsetFetchRequestData request = new OffsetFetchRequestData();
    Set<String> active = new HashSet<>();
    for (var group : listed.groups()) {
      request
          .groups()
          .add(
              TaggedField.MARK_COPIES.put(
                  new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null)));
      if (!group.groupState().equals("Empty")) {
        active.add(group.groupId());
      }
    }
    Predicate<OffsetFetchResponseGroup> hasMoved =
        group ->
            group.topics().stream()
                .filter(topic -> topics.contains(topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(
                    offset ->
                        active.contains(group.groupId())
                            || offset.committedLeaderEpoch() != CommittedOffset.COPY_EPOCH);
    return brokers
        .call(broker, request, FETCH_VERSION)
        .thenApply(
            response ->
                ((OffsetFetchResponseData) response)
                    .groups().stream()
                        .filter(hasMoved)
                        .map(OffsetFetchResponseGroup::groupId)
                        .toList());
  }

  /** A new cluster creates its offsets topic when it is first asked for a coordinator. */
  void createOffsetsTopic() {
    if (image.topic(Topic.GROUP_METADATA_TOPIC_NAME) == null) {
      new CoordinatorLink(brokers, CoordinatorType.GROUP, "mirror").find();
    }
  }

  /** Stores copies that were read at {@code readMs}. The request names its topics by id. */
  CompletionStage<OffsetCommitResponseData> store(OffsetCommitRequestData request, long readMs) {
    TopicImage offsets = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
    int coordinator = Coordinators.brokerFor(request.groupId(), offsets);
    if (coordinator < 0) {
      return CompletableFuture.failedFuture(
          new KafkaException("group " + request.groupId() + " has no coordinator in this cluster"));
    }
    return brokers
        .call(coordinator, TaggedField.COPIED_OFFSETS.putLongs(request, readMs), COMMIT_VERSION)
        .thenApply(OffsetCommitResponseData.class::cast);
  }
}
