package milena.kafka.api.streams;

import static milena.group.modern.MemberHeartbeat.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.StreamsRequest;
import milena.group.streams.StreamsRequest.Heartbeat;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TaskOffsets;
import milena.group.streams.Topology;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;

/** Validates StreamsGroupHeartbeat requests, and converts them to the coordinator's messages. */
final class HeartbeatRequests {

  private HeartbeatRequests() {}

  /**
   * @throws InvalidRequestException when the form is wrong
   * @throws StreamsInvalidTopologyException when no topics can satisfy the topology
   */
  static StreamsRequest read(RequestContext context, StreamsGroupHeartbeatRequestData request) {
    if (request.topology() != null) {
      request.topology().subtopologies().forEach(HeartbeatRequests::checkTopicNames);
    }
    checkForm(request);
    return new Heartbeat(
        context.apiVersion(),
        request.memberId(),
        request.memberEpoch(),
        request.instanceId(),
        request.endpointInformationEpoch(),
        request.rackId(),
        context.clientId() == null ? "" : context.clientId(),
        context.clientAddress().toString(),
        request.rebalanceTimeoutMs(),
        request.topology() == null ? null : topology(request.topology()),
        tasks(request),
        new TaskOffsets(offsets(request.taskOffsets()), offsets(request.taskEndOffsets())),
        request.processId(),
        request.userEndpoint() == null
            ? null
            : new Endpoint(request.userEndpoint().host(), request.userEndpoint().port()),
        request.clientTags() == null ? null : pairs(request.clientTags()),
        request.shutdownApplication());
  }

  private static void checkTopicNames(StreamsGroupHeartbeatRequestData.Subtopology subtopology) {
    List<String> names = new ArrayList<>(subtopology.sourceTopics());
    names.addAll(subtopology.repartitionSinkTopics());
    subtopology.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
    subtopology.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
    for (String name : names) {
      if (Topic.isInternal(name) || !Topic.isValid(name)) {
        throw new StreamsInvalidTopologyException("An application can't use a topic " + name + ".");
      }
    }
  }

  private static void checkForm(StreamsGroupHeartbeatRequestData request) {
    require(
        request.topology() == null
            || request.topology().subtopologies().stream()
                .allMatch(subtopology -> subtopology.sourceTopicRegex().isEmpty()),
        "Patterns for source topics aren't supported yet.");
    require(!request.groupId().isEmpty(), "The group id is missing.");
    require(!request.memberId().isEmpty(), "The member id is missing.");
    require(!"".equals(request.rackId()), "The rack id is empty.");
    require(!"".equals(request.instanceId()), "The instance id is empty.");
    require(request.memberEpoch() >= Heartbeat.LEAVES_FOR_A_WHILE, "The member epoch is wrong.");
    require(
        request.memberEpoch() != Heartbeat.LEAVES_FOR_A_WHILE || request.instanceId() != null,
        "Only a static member can leave temporarily.");
    long given =
        Stream.of(request.activeTasks(), request.standbyTasks(), request.warmupTasks())
            .filter(tasks -> tasks != null)
            .count();
    require(given == 0 || given == 3, "Some of the lists of tasks are missing.");
    if (request.memberEpoch() == Heartbeat.JOINS) {
      require(request.rebalanceTimeoutMs() >= 0, "A member that joins needs a rebalance timeout.");
      require(request.topology() != null, "A member that joins needs a topology.");
      require(
          given == 3 && tasks(request).isEmpty(),
          "A member that joins must say that it has no tasks.");
    } else {
      require(request.topology() == null, "Only a member that joins may have a topology.");
    }
  }

  private static Set<Task> tasks(StreamsGroupHeartbeatRequestData request) {
    if (request.activeTasks() == null) {
      return null;
    }
    Set<Task> tasks = new HashSet<>();
    add(request.activeTasks(), Role.ACTIVE, tasks);
    add(request.standbyTasks(), Role.STANDBY, tasks);
    add(request.warmupTasks(), Role.WARMUP, tasks);
    return tasks;
  }

  private static void add(List<TaskIds> from, Role role, Set<Task> tasks) {
    for (TaskIds ids : from) {
      ids.partitions().forEach(each -> tasks.add(new Task(role, ids.subtopologyId(), each)));
    }
  }

  private static SortedMap<Task, Long> offsets(List<TaskOffset> from) {
    if (from == null) {
      return null;
    }
    SortedMap<Task, Long> offsets = new TreeMap<>();
    for (TaskOffset each : from) {
      Long other = offsets.put(Task.active(each.subtopologyId(), each.partition()), each.offset());
      require(other == null, "A task occurs twice in a list of offsets.");
    }
    return offsets;
  }

  private static Topology topology(StreamsGroupHeartbeatRequestData.Topology from) {
    List<Subtopology> subtopologies = new ArrayList<>();
    for (StreamsGroupHeartbeatRequestData.Subtopology each : from.subtopologies()) {
      subtopologies.add(
          new Subtopology(
              each.subtopologyId(),
              new TreeSet<>(each.sourceTopics()),
              new TreeSet<>(each.repartitionSinkTopics()),
              topics(each.repartitionSourceTopics()),
              topics(each.stateChangelogTopics()),
              copartitioned(each)));
    }
    Topology topology = new Topology(from.epoch(), subtopologies);

    String fault = topology.fault();
    if (fault != null) {
      throw new StreamsInvalidTopologyException(fault);
    }
    return topology;
  }

  private static Set<Set<String>> copartitioned(StreamsGroupHeartbeatRequestData.Subtopology from) {
    Set<Set<String>> groups = new HashSet<>();
    for (StreamsGroupHeartbeatRequestData.CopartitionGroup group : from.copartitionGroups()) {
      Set<String> topics = new TreeSet<>();
      group.sourceTopics().forEach(i -> topics.add(at(i, from.sourceTopics())));
      group
          .repartitionSourceTopics()
          .forEach(i -> topics.add(at(i, from.repartitionSourceTopics()).name()));
      groups.add(topics);
    }
    return groups;
  }

  private static <T> T at(int place, List<T> topics) {
    if (place < 0 || place >= topics.size()) {
      throw new StreamsInvalidTopologyException(
          "A copartition group names topic " + place + " of " + topics.size() + ".");
    }
    return topics.get(place);
  }

  private static List<InternalTopic> topics(List<TopicInfo> from) {
    return from.stream()
        .map(
            topic ->
                new InternalTopic(
                    topic.name(),
                    topic.partitions(),
                    topic.replicationFactor(),
                    pairs(topic.topicConfigs())))
        .toList();
  }

  private static SortedMap<String, String> pairs(List<KeyValue> from) {
    SortedMap<String, String> pairs = new TreeMap<>();
    from.forEach(pair -> pairs.put(pair.key(), pair.value()));
    return pairs;
  }
}
