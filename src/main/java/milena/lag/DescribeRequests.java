package milena.lag;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.client.BrokerClient;
import milena.common.TaggedField;
import milena.lag.GroupDescription.Member;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Asks one coordinator to describe groups. Each type of group has an API of its own for that. */
record DescribeRequests(BrokerClient brokers, int coordinator) {

  /** Groups that don't exist have a description, too. Fails if the broker doesn't respond. */
  CompletionStage<List<GroupDescription>> describe(GroupType type, List<String> names) {
    return switch (type) {
      case CLASSIC ->
          send(new DescribeGroupsRequestData().setGroups(names), 5)
              .thenApply(
                  response ->
                      each(((DescribeGroupsResponseData) response).groups(), this::classic));
      case CONSUMER ->
          send(new ConsumerGroupDescribeRequestData().setGroupIds(names), 1)
              .thenApply(
                  response ->
                      each(
                          ((ConsumerGroupDescribeResponseData) response).groups(), this::consumer));
      case SHARE ->
          send(new ShareGroupDescribeRequestData().setGroupIds(names), 1)
              .thenApply(
                  response ->
                      each(((ShareGroupDescribeResponseData) response).groups(), this::share));
      case STREAMS ->
          send(new StreamsGroupDescribeRequestData().setGroupIds(names), 0)
              .thenApply(
                  response ->
                      each(((StreamsGroupDescribeResponseData) response).groups(), this::streams));
      case UNKNOWN -> CompletableFuture.completedFuture(List.of());
    };
  }

  private CompletionStage<ApiMessage> send(ApiMessage request, int version) {
    return brokers.call(coordinator, request, (short) version);
  }

  private GroupDescription classic(DescribedGroup group) {
    return new GroupDescription(
        new GroupListing(group.groupId(), GroupType.CLASSIC, group.groupState(), coordinator),
        new ApiError(Errors.forCode(group.errorCode())),
        group.protocolType(),
        group.protocolData(),
        each(group.members(), DescribeRequests::member));
  }

  private static Member member(DescribedGroupMember member) {
    return new Member(
        member.memberId(),
        member.groupInstanceId(),
        member.clientId(),
        member.clientHost(),
        partitions(member.memberAssignment()),
        TaggedField.AWAITED_MEMBER.isIn(member));
  }

  /** Kafka's consumers agree on this format; members of other kinds have no partitions here. */
  private static List<TopicPartition> partitions(byte[] assignment) {
    if (assignment.length < Short.BYTES) {
      return List.of();
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(assignment);
      short version =
          (short) Math.min(bytes.getShort(), ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
      return new ConsumerProtocolAssignment(new ByteBufferAccessor(bytes), version)
          .assignedPartitions().stream()
              .flatMap(topic -> partitions(topic.topic(), topic.partitions()))
              .toList();
    } catch (RuntimeException e) {
      return List.of();
    }
  }

  private GroupDescription consumer(ConsumerGroupDescribeResponseData.DescribedGroup group) {
    return new GroupDescription(
        new GroupListing(group.groupId(), GroupType.CONSUMER, group.groupState(), coordinator),
        new ApiError(group.errorCode(), group.errorMessage()),
        "",
        group.assignorName(),
        each(group.members(), DescribeRequests::member));
  }

  private static Member member(ConsumerGroupDescribeResponseData.Member member) {
    List<TopicPartition> has = partitions(member.assignment());
    boolean awaited = !Set.copyOf(partitions(member.targetAssignment())).containsAll(has);
    return new Member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        has,
        awaited);
  }

  private static List<TopicPartition> partitions(Assignment assignment) {
    return assignment.topicPartitions().stream()
        .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
        .toList();
  }

  private GroupDescription share(ShareGroupDescribeResponseData.DescribedGroup group) {
    return new GroupDescription(
        new GroupListing(group.groupId(), GroupType.SHARE, group.groupState(), coordinator),
        new ApiError(group.errorCode(), group.errorMessage()),
        "",
        group.assignorName(),
        each(group.members(), DescribeRequests::member));
  }

  private static Member member(ShareGroupDescribeResponseData.Member member) {
    List<TopicPartition> has =
        member.assignment().topicPartitions().stream()
            .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
            .toList();
    return new Member(member.memberId(), null, member.clientId(), member.clientHost(), has, false);
  }

  private GroupDescription streams(StreamsGroupDescribeResponseData.DescribedGroup group) {
    Map<String, List<String>> sources = sources(group.topology());
    return new GroupDescription(
        new GroupListing(group.groupId(), GroupType.STREAMS, group.groupState(), coordinator),
        new ApiError(group.errorCode(), group.errorMessage()),
        "",
        "",
        each(group.members(), member -> member(member, sources)));
  }

  /** The topics that each subtopology reads. */
  private static Map<String, List<String>> sources(
      StreamsGroupDescribeResponseData.Topology topology) {
    Map<String, List<String>> sources = new HashMap<>();
    if (topology != null && topology.subtopologies() != null) {
      for (var part : topology.subtopologies()) {
        List<String> topics = new ArrayList<>(part.sourceTopics());
        part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        sources.put(part.subtopologyId(), topics);
      }
    }
    return sources;
  }

  private static Member member(
      StreamsGroupDescribeResponseData.Member member, Map<String, List<String>> sources) {
    List<TopicPartition> has = partitions(member.assignment(), sources);
    boolean awaited = !Set.copyOf(partitions(member.targetAssignment(), sources)).containsAll(has);
    return new Member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        has,
        awaited);
  }

  private static List<TopicPartition> partitions(
      StreamsGroupDescribeResponseData.Assignment assignment, Map<String, List<String>> sources) {
    return assignment.activeTasks().stream()
        .flatMap(
            task ->
                sources.getOrDefault(task.subtopologyId(), List.of()).stream()
                    .flatMap(topic -> partitions(topic, task.partitions())))
        .toList();
  }

  private static Stream<TopicPartition> partitions(String topic, List<Integer> indexes) {
    return indexes.stream().map(index -> new TopicPartition(topic, index));
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> read) {
    return all.stream().map(read).toList();
  }
}
