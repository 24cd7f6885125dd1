package milena.kafka.api.share.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.group.GroupCoordinators;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupType;
import milena.group.sharemembers.ShareResponse.Described;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Summary;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;

/**
 * Handles DescribeShareGroupOffsets, which returns the start offsets and the lag of share groups.
 */
record DescribeShareGroupOffsetsHandler(
    GroupCoordinators groups,
    GroupProtocols protocols,
    GroupStates states,
    ImageSource images,
    Function<Collection<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> endOffsets)
    implements ApiHandler<DescribeShareGroupOffsetsRequestData> {
  private static final long UNKNOWN = -1;

  @Override
  public CompletionStage<DescribeShareGroupOffsetsResponseData> handle(
      RequestContext context, DescribeShareGroupOffsetsRequestData request) {
    protocols.requireShareGroups();
    return Responses.inTurns(request.groups().stream().map(this::describe))
        .thenApply(all -> new DescribeShareGroupOffsetsResponseData().setGroups(all));
  }

  private CompletionStage<DescribeShareGroupOffsetsResponseGroup> describe(
      DescribeShareGroupOffsetsRequestGroup request) {
    if (request.topics() != null) {
      return describe(request, Set.of()); // only the share coordinator is needed
    }
    String groupId = request.groupId();
    return groups
        .ask(
            groupId,
            new Describe(GroupType.SHARE),
            Described.class,
            group -> describe(request, group.initialized()),
            error ->
                error == Errors.GROUP_ID_NOT_FOUND
                    ? describe(request, Set.of()) // not an error, as in OffsetFetch
                    : CompletableFuture.completedStage(
                        DescribeShareGroupOffsetsRequest.getErrorDescribedGroup(groupId, error)))
        .thenCompose(response -> response);
  }

  /** The partitions that a request names, by their topics' names. */
  private static Map<String, List<Integer>> named(
      List<DescribeShareGroupOffsetsRequestTopic> topics) {
    Map<String, List<Integer>> named = new HashMap<>();
    for (DescribeShareGroupOffsetsRequestTopic topic : topics) {
      named
          .computeIfAbsent(topic.topicName(), name -> new ArrayList<>())
          .addAll(topic.partitions());
    }
    return named;
  }

  /**
   * @param all the partitions in which the group has offsets
   */
  private CompletionStage<DescribeShareGroupOffsetsResponseGroup> describe(
      DescribeShareGroupOffsetsRequestGroup request, Set<TopicIdPartition> all) {
    String groupId = request.groupId();
    ClusterImage image = images.current();
    Map<String, List<Integer>> wanted =
        request.topics() == null ? image.byName(all) : named(request.topics());
    Map<TopicIdPartition, TopicPartition> names = new HashMap<>();
    for (Map.Entry<String, List<Integer>> topic : wanted.entrySet()) {
      for (int each : topic.getValue()) {
        TopicIdPartition id = image.partitionId(topic.getKey(), each);
        if (id != null) {
          names.put(id, new TopicPartition(topic.getKey(), each));
        }
      }
    }
    // The end offsets are read last, so that no group seems to be ahead of them.
    return states
        .read(groupId, names.keySet())
        .thenCompose(
            summaries ->
                endOffsets
                    .apply(names.values())
                    .thenApply(
                        ends ->
                            new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(groupId)
                                .setTopics(topics(wanted, image, summaries, ends))));
  }

  private static List<DescribeShareGroupOffsetsResponseTopic> topics(
      Map<String, List<Integer>> wanted,
      ClusterImage image,
      Map<TopicIdPartition, ShareStateResponse> summaries,
      Map<TopicPartition, Long> ends) {
    List<DescribeShareGroupOffsetsResponseTopic> responses = new ArrayList<>();
    wanted.forEach(
        (name, partitions) -> {
          TopicImage topic = image.topic(name);
          DescribeShareGroupOffsetsResponseTopic response =
              new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
          if (topic != null) {
            response.setTopicId(topic.id());
          }
          for (int each : partitions) {
            ShareStateResponse summary = summaries.get(image.partitionId(name, each));
            response
                .partitions()
                .add(partition(each, summary, ends.get(new TopicPartition(name, each))));
          }
          responses.add(response);
        });
    return responses;
  }

  /** Without a state, or if it can't be read, there is no offset. That is no error. */
  private static DescribeShareGroupOffsetsResponsePartition partition(
      int index, ShareStateResponse summary, Long end) {
    DescribeShareGroupOffsetsResponsePartition response =
        new DescribeShareGroupOffsetsResponsePartition()
            .setPartitionIndex(index)
            .setStartOffset(UNKNOWN)
            .setLag(UNKNOWN);
    if (!(summary instanceof Summary state)) {
      return response;
    }
    boolean hasLag = state.startOffset() >= 0 && end != null;
    return response
        .setStartOffset(state.startOffset())
        .setLeaderEpoch(state.leaderEpoch())
        .setLag(hasLag ? Math.max(0, end - state.startOffset() - state.finalCount()) : UNKNOWN);
  }
}
