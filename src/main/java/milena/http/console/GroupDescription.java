package milena.http.console;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import milena.kafka.api.group.DescribeGroupsHandler;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/**
 * A group as its coordinator describes it. Each type of group has an API of its own for that.
 *
 * @param type as ListGroups has it
 * @param error why there is no description, or NONE
 * @param assignor empty if unknown
 */
record GroupDescription(
    String name, String type, Errors error, String state, String assignor, List<Member> members) {

  /**
   * @param instance the static member's name; null for others
   * @param awaited whether others wait for it: to rejoin, or to let go of a partition
   */
  record Member(
      String id,
      String instance,
      String client,
      String host,
      List<Assigned> partitions,
      boolean awaited) {}

  record Assigned(String topic, int partition) {}

  private static final String CLASSIC = "classic";
  private static final String CONSUMER = "consumer";
  static final String SHARE = "share";
  private static final String STREAMS = "streams";

  /** The state of a classic group that doesn't exist. */
  private static final String DEAD = "Dead";

  private record Api(
      short version,
      Function<List<String>, ApiMessage> request,
      Function<ApiMessage, List<GroupDescription>> read) {}

  /** By type, the most frequent first. */
  private static final Map<String, Api> BY_TYPE = new LinkedHashMap<>();

  static {
    BY_TYPE.put(
        CLASSIC,
        new Api(
            (short) 5,
            names -> new DescribeGroupsRequestData().setGroups(names),
            GroupDescription::classic));
    BY_TYPE.put(
        CONSUMER,
        new Api(
            (short) 1,
            names -> new ConsumerGroupDescribeRequestData().setGroupIds(names),
            GroupDescription::consumer));
    BY_TYPE.put(
        SHARE,
        new Api(
            (short) 1,
            names -> new ShareGroupDescribeRequestData().setGroupIds(names),
            GroupDescription::share));
    BY_TYPE.put(
        STREAMS,
        new Api(
            (short) 0,
            names -> new StreamsGroupDescribeRequestData().setGroupIds(names),
            GroupDescription::streams));
  }

  /** Whether its members get records of the same partitions. */
  boolean isShared() {
    return type.equals(SHARE);
  }

  /** Whether the coordinator knows the group. */
  boolean exists() {
    return error == Errors.NONE && !state.equals(DEAD);
  }

  /** Describes a group of any type; one that doesn't exist is a dead classic one. */
  static GroupDescription find(ClusterAccess cluster, int coordinator, String name) {
    Map<Integer, List<String>> asked = Map.of(coordinator, List.of(name));
    GroupDescription classic = of(cluster, CLASSIC, asked).get(name);
    if (classic == null) {
      throw new HttpFailure(
          503, "Broker " + coordinator + ", which coordinates the group, doesn't answer.");
    }
    HttpFailure.check(classic.error().code(), null);
    return classic.exists()
        ? classic
        : BY_TYPE.keySet().stream()
            .filter(type -> !type.equals(CLASSIC))
            .map(type -> of(cluster, type, asked).get(name))
            .filter(group -> group != null && group.exists())
            .findFirst()
            .orElse(classic);
  }

  /** The groups of one type that answer, by name. */
  static Map<String, GroupDescription> of(
      ClusterAccess cluster, String type, Map<Integer, List<String>> byCoordinator) {
    Api api = BY_TYPE.get(type);
    if (api == null) {
      return Map.of();
    }
    Map<Integer, ApiMessage> answers =
        Asking.each(
            byCoordinator.keySet(),
            broker ->
                cluster.ask(broker, api.request().apply(byCoordinator.get(broker)), api.version()));
    Map<String, GroupDescription> groups = new HashMap<>();
    answers.values().stream()
        .flatMap(answer -> api.read().apply(answer).stream())
        .forEach(group -> groups.put(group.name(), group));
    return groups;
  }

  private static List<GroupDescription> classic(ApiMessage answer) {
    return ((DescribeGroupsResponseData) answer)
        .groups().stream()
            .map(
                group ->
                    new GroupDescription(
                        group.groupId(),
                        CLASSIC,
                        Errors.forCode(group.errorCode()),
                        group.groupState(),
                        group.protocolData(),
                        group.members().stream().map(GroupDescription::member).toList()))
            .toList();
  }

  private static Member member(DescribedGroupMember member) {
    return member(
        member.memberId(),
        member.groupInstanceId(),
        member.clientId(),
        member.clientHost(),
        partitions(member.memberAssignment()),
        member.unknownTaggedFields().stream()
            .anyMatch(field -> field.tag() == DescribeGroupsHandler.AWAITED_TAG));
  }

  private static Member member(
      String id,
      String instance,
      String client,
      String host,
      List<Assigned> partitions,
      boolean awaited) {
    return new Member(id, instance, client, host.replaceFirst("^/", ""), partitions, awaited);
  }

  /** Kafka's consumers agree on this format; members of other kinds have no partitions here. */
  private static List<Assigned> partitions(byte[] assignment) {
    if (assignment.length < Short.BYTES) {
      return List.of();
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(assignment);
      short version =
          (short) Math.min(bytes.getShort(), ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
      return new ConsumerProtocolAssignment(new ByteBufferAccessor(bytes), version)
          .assignedPartitions().stream()
              .flatMap(topic -> assigned(topic.topic(), topic.partitions()).stream())
              .toList();
    } catch (RuntimeException e) {
      return List.of();
    }
  }

  private static List<Assigned> assigned(String topic, List<Integer> partitions) {
    return partitions.stream().map(index -> new Assigned(topic, index)).toList();
  }

  private static List<GroupDescription> consumer(ApiMessage answer) {
    return ((ConsumerGroupDescribeResponseData) answer)
        .groups().stream()
            .map(
                group ->
                    new GroupDescription(
                        group.groupId(),
                        CONSUMER,
                        Errors.forCode(group.errorCode()),
                        group.groupState(),
                        group.assignorName(),
                        group.members().stream().map(GroupDescription::member).toList()))
            .toList();
  }

  private static Member member(ConsumerGroupDescribeResponseData.Member member) {
    List<Assigned> has = assigned(member.assignment());
    return member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        has,
        !Set.copyOf(assigned(member.targetAssignment())).containsAll(has));
  }

  private static List<Assigned> assigned(ConsumerGroupDescribeResponseData.Assignment assignment) {
    return assignment.topicPartitions().stream()
        .flatMap(topic -> assigned(topic.topicName(), topic.partitions()).stream())
        .toList();
  }

  private static List<GroupDescription> share(ApiMessage answer) {
    return ((ShareGroupDescribeResponseData) answer)
        .groups().stream()
            .map(
                group ->
                    new GroupDescription(
                        group.groupId(),
                        SHARE,
                        Errors.forCode(group.errorCode()),
                        group.groupState(),
                        group.assignorName(),
                        group.members().stream().map(GroupDescription::member).toList()))
            .toList();
  }

  private static Member member(ShareGroupDescribeResponseData.Member member) {
    List<Assigned> partitions =
        member.assignment().topicPartitions().stream()
            .flatMap(topic -> assigned(topic.topicName(), topic.partitions()).stream())
            .toList();
    return member(
        member.memberId(), null, member.clientId(), member.clientHost(), partitions, false);
  }

  private static List<GroupDescription> streams(ApiMessage answer) {
    return ((StreamsGroupDescribeResponseData) answer)
        .groups().stream()
            .map(
                group ->
                    new GroupDescription(
                        group.groupId(),
                        STREAMS,
                        Errors.forCode(group.errorCode()),
                        group.groupState(),
                        "",
                        group.members().stream()
                            .map(member -> member(member, sources(group.topology())))
                            .toList()))
            .toList();
  }

  /** The topics that each subtopology reads. */
  private static Map<String, List<String>> sources(
      StreamsGroupDescribeResponseData.Topology topology) {
    Map<String, List<String>> sources = new HashMap<>();
    if (topology != null) {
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
    List<Assigned> has = assigned(member.assignment(), sources);
    return member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        has,
        !Set.copyOf(assigned(member.targetAssignment(), sources)).containsAll(has));
  }

  private static List<Assigned> assigned(
      StreamsGroupDescribeResponseData.Assignment assignment, Map<String, List<String>> sources) {
    return assignment.activeTasks().stream()
        .flatMap(
            task ->
                sources.getOrDefault(task.subtopologyId(), List.of()).stream()
                    .flatMap(topic -> assigned(topic, task.partitions()).stream()))
        .toList();
  }
}
