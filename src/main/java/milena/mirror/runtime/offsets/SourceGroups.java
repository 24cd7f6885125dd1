package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.client.CoordinatorLink;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/** Reads groups and their committed offsets from a source. */
record SourceGroups(SourceClient client, CopyFailures failures) {
  static final int GROUPS_PER_REQUEST = 100;

  List<SourceGroup> listedBy(Node broker) {
    return list(broker).stream().map(listed -> new SourceGroup(broker, listed)).toList();
  }

  /** Reads the offsets of groups that one broker coordinates. */
  List<OffsetFetchResponseGroup> offsets(Node broker, List<SourceGroup> listed) {
    List<OffsetFetchRequestGroup> groups =
        listed.stream()
            .filter(group -> !group.isShare())
            .map(group -> new OffsetFetchRequestGroup().setGroupId(group.id()).setTopics(null))
            .toList();
    List<OffsetFetchResponseGroup> all = new ArrayList<>();
    for (int from = 0; from < groups.size(); from += GROUPS_PER_REQUEST) {
      all.addAll(
          offsets(
              broker,
              groups.subList(from, Math.min(groups.size(), from + GROUPS_PER_REQUEST)),
              false));
    }
    return all;
  }

  Map<TopicPartition, Long> shareStarts(SourceGroup group) {
    var request = new DescribeShareGroupOffsetsRequest.Builder(ShareStarts.request(group.id()));
    return failures
        .await(client.<DescribeShareGroupOffsetsResponse>send(group.coordinator(), request))
        .map(response -> ShareStarts.in(response.data(), failures))
        .orElse(Map.of());
  }

  Set<TopicPartition> partitionsOf(SourceGroup group) {
    return group.isShare()
        ? shareStarts(group).keySet()
        : offsets(group.coordinator(), group.id()).stream()
            .flatMap(found -> DestinationGroups.offsetsOf(found).keySet().stream())
            .collect(Collectors.toSet());
  }

  Node coordinator(String group) {
    try {
      return MirrorResponses.await(
          new CoordinatorLink(client.to(List.of()), CoordinatorType.GROUP, group).find());
    } catch (KafkaException e) {
      throw new KafkaException(
          "finding the coordinator of group " + group + " at the source failed: " + e.getMessage(),
          e);
    }
  }

  /** ListGroups has the state of every type of group, but only since Kafka 2.6. */
  boolean hasMembers(Node coordinator, String group, Optional<SourceGroup> listed) {
    if (listed.isPresent() && !listed.get().listed().groupState().isEmpty()) {
      return listed.get().isActive();
    }
    DescribeGroupsRequestData request = new DescribeGroupsRequestData().setGroups(List.of(group));
    DescribeGroupsResponse response =
        MirrorResponses.await(client.send(coordinator, new DescribeGroupsRequest.Builder(request)));
    var described = response.data().groups().get(0);
    return exists(group, described.errorCode()) && !described.members().isEmpty();
  }

  /** Whether an open transaction may still commit an offset of the group in these topics. */
  boolean hasOpenCommit(Node coordinator, String group, Collection<MirrorTopic> topics) {
    // The partitions are named, because a request for all omits those without an earlier commit.
    OffsetFetchRequestGroup request = new OffsetFetchRequestGroup().setGroupId(group);
    for (MirrorTopic each : topics) {
      List<Integer> partitions =
          IntStream.range(0, each.topic().partitions().size()).boxed().toList();
      request
          .topics()
          .add(new OffsetFetchRequestTopics().setName(each.name()).setPartitionIndexes(partitions));
    }
    return offsets(coordinator, List.of(request), true).stream()
        .flatMap(each -> each.topics().stream())
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code());
  }

  List<OffsetFetchResponseGroup> offsets(Node coordinator, String group) {
    return offsets(
        coordinator,
        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)),
        false);
  }

  private List<OffsetFetchResponseGroup> offsets(
      Node broker, List<OffsetFetchRequestGroup> groups, boolean requireStable) {
    return failures.await(fetch(broker, groups, requireStable)).orElse(List.of()).stream()
        .filter(group -> exists(group.groupId(), group.errorCode()))
        .toList();
  }

  private CompletableFuture<List<OffsetFetchResponseGroup>> fetch(
      Node broker, List<OffsetFetchRequestGroup> groups, boolean requireStable) {
    OffsetFetchRequestData request =
        new OffsetFetchRequestData().setGroups(groups).setRequireStable(requireStable);
    return client
        .<OffsetFetchResponse>send(broker, OffsetFetchRequest.Builder.forTopicNames(request, false))
        .thenApply(
            response -> groups.stream().map(group -> response.group(group.groupId())).toList())
        .exceptionallyCompose(
            failure -> {
              if (groups.size() == 1
                  || !(failure.getCause() instanceof UnsupportedVersionException)) {
                return CompletableFuture.failedFuture(failure);
              }
              // Before Kafka 3.0, a request has only one group.
              var singles =
                  groups.stream()
                      .map(group -> fetch(broker, List.of(group), requireStable))
                      .toList();
              return CompletableFuture.allOf(singles.toArray(CompletableFuture<?>[]::new))
                  .thenApply(done -> singles.stream().map(single -> single.join().get(0)).toList());
            });
  }

  private List<ListedGroup> list(Node broker) {
    return failures
        .await(
            client.<ListGroupsResponse>send(
                broker, new ListGroupsRequest.Builder(new ListGroupsRequestData())))
        .map(ListGroupsResponse::data)
        .filter(response -> failures.check(response.errorCode(), "listing the source's groups"))
        .map(ListGroupsResponseData::groups)
        .orElse(List.of());
  }

  private boolean exists(String group, short errorCode) {
    return errorCode != Errors.GROUP_ID_NOT_FOUND.code()
        && failures.check(errorCode, "reading group " + group + " at the source");
  }
}
