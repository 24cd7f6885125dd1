package milena.kafka.api.streams;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.broker.group.GroupCoordinators;
import milena.common.SinceKafka;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupType;
import milena.group.modern.ModernDescription.DescribedMember;
import milena.group.streams.StreamsMember;
import milena.group.streams.StreamsResponse.Described;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TaskOffsets;
import milena.group.streams.Topology;
import milena.group.streams.Topology.InternalTopic;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.kafka.api.group.GroupProtocols;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles StreamsGroupDescribe, which returns the members of applications, their tasks and
 * topologies.
 */
record StreamsGroupDescribeHandler(GroupCoordinators groups, GroupProtocols protocols)
    implements ApiHandler<StreamsGroupDescribeRequestData> {
  // The statuses of a topology's description.
  private static final byte NOT_STORED = 1;
  private static final byte FAILED = 2;
  private static final byte AVAILABLE = 3;

  @Override
  public CompletionStage<StreamsGroupDescribeResponseData> handle(
      RequestContext context, StreamsGroupDescribeRequestData request) {
    protocols.requireStreamsGroups();
    int operations = AuthorizedOperations.ofGroup(request.includeAuthorizedOperations());
    Stream<CompletionStage<DescribedGroup>> described =
        request.groupIds().stream().map(id -> describe(id, operations));
    if (context.apiVersion() >= 1) {
      described = described.map(each -> each.thenCompose(group -> addVersion1(group, request)));
    }
    return Responses.inTurns(described)
        .thenApply(all -> new StreamsGroupDescribeResponseData().setGroups(all));
  }

  private CompletionStage<DescribedGroup> describe(String groupId, int operations) {
    return groups.askNamed(
        groupId,
        new Describe(GroupType.STREAMS),
        Described.class,
        described -> respond(groupId, described).setAuthorizedOperations(operations),
        error ->
            new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(error.message()));
  }

  @SinceKafka("4.4")
  private CompletionStage<DescribedGroup> addVersion1(
      DescribedGroup group, StreamsGroupDescribeRequestData request) {
    if (group.errorCode() != Errors.NONE.code()) {
      return CompletableFuture.completedFuture(group);
    }
    group.setAssignorName(groups.taskAssignor(group.groupId()));
    if (!request.includeTopologyDescription()) {
      return CompletableFuture.completedFuture(group);
    }
    return groups
        .descriptions()
        .find(group.groupId())
        .thenApply(
            found ->
                found == null
                    ? group.setTopologyDescriptionStatus(NOT_STORED)
                    : group
                        .setTopologyDescription(DescriptionFormat.read(found))
                        .setTopologyDescriptionStatus(AVAILABLE))
        .exceptionally(failure -> group.setTopologyDescriptionStatus(FAILED));
  }

  private static DescribedGroup respond(String groupId, Described group) {
    return new DescribedGroup()
        .setGroupId(groupId)
        .setGroupState(group.description().state())
        .setGroupEpoch(group.description().epoch())
        .setAssignmentEpoch(group.description().targetEpoch())
        .setTopology(topology(group.topology()))
        .setMembers(
            group.description().members().stream()
                .map(each -> member(each, group.offsets().get(each.memberId())))
                .toList());
  }

  private static StreamsGroupDescribeResponseData.Topology topology(Topology from) {
    return new StreamsGroupDescribeResponseData.Topology()
        .setEpoch(from.epoch())
        .setSubtopologies(
            from.subtopologies().stream()
                .map(
                    each ->
                        new Subtopology()
                            .setSubtopologyId(each.id())
                            .setSourceTopics(List.copyOf(each.sourceTopics()))
                            .setRepartitionSinkTopics(List.copyOf(each.repartitionSinks()))
                            .setRepartitionSourceTopics(topics(each.repartitionSources()))
                            .setStateChangelogTopics(topics(each.changelogs())))
                .toList());
  }

  private static List<TopicInfo> topics(List<InternalTopic> from) {
    return from.stream()
        .map(
            topic ->
                new TopicInfo()
                    .setName(topic.name())
                    .setPartitions(topic.partitions())
                    .setReplicationFactor(topic.replicationFactor())
                    .setTopicConfigs(pairs(topic.configs())))
        .toList();
  }

  private static List<KeyValue> pairs(SortedMap<String, String> from) {
    return from.entrySet().stream()
        .map(pair -> new KeyValue().setKey(pair.getKey()).setValue(pair.getValue()))
        .toList();
  }

  private static Member member(DescribedMember<StreamsMember, Task> from, TaskOffsets reported) {
    StreamsMember member = from.said();
    return new Member()
        .setMemberId(from.memberId())
        .setMemberEpoch(from.assignment().epoch())
        .setInstanceId(member.instanceId())
        .setRackId(member.rackId())
        .setClientId(member.clientId())
        .setClientHost(member.clientHost())
        .setTopologyEpoch(member.topologyEpoch())
        .setProcessId(member.processId())
        .setUserEndpoint(
            member.endpoint() == null
                ? null
                : new Endpoint()
                    .setHost(member.endpoint().host())
                    .setPort(member.endpoint().port()))
        .setClientTags(pairs(member.clientTags()))
        .setTaskOffsets(offsets(reported.offsets()))
        .setTaskEndOffsets(offsets(reported.endOffsets()))
        .setAssignment(assignment(from.assignment().assigned().keySet()))
        .setTargetAssignment(assignment(from.target()));
  }

  private static List<TaskOffset> offsets(SortedMap<Task, Long> from) {
    return from.entrySet().stream()
        .map(
            each ->
                new TaskOffset()
                    .setSubtopologyId(each.getKey().subtopology())
                    .setPartition(each.getKey().partition())
                    .setOffset(each.getValue()))
        .toList();
  }

  private static Assignment assignment(Set<Task> tasks) {
    return new Assignment()
        .setActiveTasks(tasks(tasks, Role.ACTIVE))
        .setStandbyTasks(tasks(tasks, Role.STANDBY))
        .setWarmupTasks(tasks(tasks, Role.WARMUP));
  }

  private static List<TaskIds> tasks(Set<Task> tasks, Role role) {
    return Task.partitions(tasks, role).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }
}
