package milena.group.record;

import static milena.common.Codec.INT16;
import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.STRING;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.streams.DescriptionNoted;
import milena.group.streams.StreamsInputs;
import milena.group.streams.StreamsMember;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.Topology;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import milena.group.streams.TopologyStored;

/**
 * Defines the record formats for members and topologies of streams groups (KIP-1071). Patterns of
 * source topics have their fields, but don't work yet, nor in Kafka.
 */
final class StreamsFormat {
  private static final ModernFormat FORMAT = new ModernFormat(GroupType.STREAMS);
  private static final Codec<SortedMap<String, String>> PAIRS =
      Codec.map(STRING, STRING).as(TreeMap::new, pairs -> pairs);

  static final List<RecordType<?, ?>> TYPES =
      List.of(
          FORMAT.epoch(17, StreamsFormat::epoch),
          // The row above reads this record.
          FORMAT.ofGroup(17, DescriptionNoted.class, StreamsFormat::epoch, DescriptionNoted::new),
          FORMAT.member(19, StreamsFormat::member),
          FORMAT.targetEpoch(20),
          FORMAT.target(21, StreamsFormat::target),
          FORMAT.assigned(22, StreamsFormat::assignment),
          FORMAT.ofGroup(23, TopologyStored.class, StreamsFormat::topology, TopologyStored::new));

  private StreamsFormat() {}

  private static GroupEpoch epoch(FieldCursor<GroupEpoch> fields) {
    return new GroupEpoch(
        fields.next(INT32, GroupEpoch::epoch),
        fields.next(INT64, GroupEpoch::metadataHash),
        new StreamsInputs(
            fields.tagAlways(0, INT32, each -> inputs(each).validTopology(), -1),
            fields.tagAlways(1, PAIRS, each -> inputs(each).settings(), new TreeMap<>()),
            fields.tag(2, INT32, each -> inputs(each).storedDescription(), -1),
            fields.tag(3, INT32, each -> inputs(each).rejectedDescription(), -1)));
  }

  private static StreamsInputs inputs(GroupEpoch epoch) {
    return (StreamsInputs) epoch.inputs();
  }

  private static StreamsMember member(FieldCursor<StreamsMember> fields) {
    return new StreamsMember(
        fields.next(STRING, StreamsMember::instanceId),
        fields.next(STRING, StreamsMember::rackId),
        fields.next(STRING, StreamsMember::clientId),
        fields.next(STRING, StreamsMember::clientHost),
        fields.next(INT32, StreamsMember::rebalanceTimeoutMs),
        fields.next(INT32, StreamsMember::topologyEpoch),
        fields.next(STRING, StreamsMember::processId),
        fields.next(Codec.struct(StreamsFormat::endpoint).orNull(-1), StreamsMember::endpoint),
        fields.next(PAIRS, StreamsMember::clientTags));
  }

  private static Endpoint endpoint(FieldCursor<Endpoint> fields) {
    return new Endpoint(
        fields.next(STRING, Endpoint::host),
        fields.next(INT16.as(Short::toUnsignedInt, Integer::shortValue), Endpoint::port));
  }

  // Tasks -----------------------------------------------------------------------------------

  private static Set<Task> target(FieldCursor<Set<Task>> fields) {
    return tasks(fields, AssignmentFormat::withoutEpochs, false, 0).keySet();
  }

  private static CurrentAssignment<Task> assignment(FieldCursor<CurrentAssignment<Task>> fields) {
    int epoch = fields.next(INT32, CurrentAssignment::epoch);
    return new CurrentAssignment<>(
        epoch,
        fields.next(INT32, CurrentAssignment::previousEpoch),
        fields.next(ModernFormat.state(1), CurrentAssignment::state),
        tasks(fields, CurrentAssignment::assigned, true, epoch),
        tasks(fields, CurrentAssignment::pendingRevocation, true, epoch));
  }

  /**
   * Three lists: active, standby and warm-up tasks.
   *
   * @param hasEpochs whether the active ones are stored with the epochs in which the member got
   *     them
   * @param unknown the epoch of tasks that were stored without one
   */
  private static <T> Map<Task, Integer> tasks(
      FieldCursor<T> fields, Function<T, Map<Task, Integer>> all, boolean hasEpochs, int unknown) {
    Map<Task, Integer> tasks = new HashMap<>();
    for (Role role : Role.values()) {
      Codec<Map<Task, Integer>> list =
          tasksIn(role).codec(hasEpochs && role == Role.ACTIVE, unknown);
      tasks.putAll(fields.next(list, value -> only(role, all.apply(value))));
    }
    return tasks;
  }

  private static AssignmentFormat<String, Task> tasksIn(Role role) {
    return new AssignmentFormat<>(
        STRING, Task::subtopology, Task::partition, (id, number) -> new Task(role, id, number));
  }

  private static Map<Task, Integer> only(Role role, Map<Task, Integer> tasks) {
    Map<Task, Integer> some = new HashMap<>(tasks);
    some.keySet().removeIf(task -> task.role() != role);
    return some;
  }

  // The topology ----------------------------------------------------------------------------

  private static Topology topology(FieldCursor<Topology> fields) {
    return new Topology(
        fields.next(INT32, Topology::epoch),
        fields.next(Codec.struct(StreamsFormat::subtopology).list(), Topology::subtopologies));
  }

  private static Subtopology subtopology(FieldCursor<Subtopology> fields) {
    Codec<List<InternalTopic>> topics = Codec.struct(StreamsFormat::topic).list();
    String id = fields.next(STRING, Subtopology::id);
    List<String> sources = fields.next(STRING.list(), each -> List.copyOf(each.sourceTopics()));
    fields.next(STRING.list(), each -> List.of()); // patterns
    List<InternalTopic> changelogs = fields.next(topics, Subtopology::changelogs);
    List<String> sinks = fields.next(STRING.list(), each -> List.copyOf(each.repartitionSinks()));
    List<InternalTopic> repartitioned = fields.next(topics, Subtopology::repartitionSources);
    List<String> names = repartitioned.stream().map(InternalTopic::name).toList();
    Codec<Set<String>> set = Codec.struct(each -> copartitioned(each, sources, names));
    return new Subtopology(
        id,
        new TreeSet<>(sources),
        new TreeSet<>(sinks),
        repartitioned,
        changelogs,
        new HashSet<>(fields.next(set.list(), each -> List.copyOf(each.copartitioned()))));
  }

  private static InternalTopic topic(FieldCursor<InternalTopic> fields) {
    return new InternalTopic(
        fields.next(STRING, InternalTopic::name),
        fields.next(INT32, InternalTopic::partitions),
        fields.next(INT16, InternalTopic::replicationFactor),
        fields.next(PAIRS, InternalTopic::configs));
  }

  /** Names topics by their places among the sources, the patterns and the repartition sources. */
  private static Set<String> copartitioned(
      FieldCursor<Set<String>> fields, List<String> sources, List<String> repartitionSources) {
    Set<String> topics = new HashSet<>();
    for (List<String> all : List.of(sources, List.<String>of(), repartitionSources)) {
      fields
          .next(INT16.list(), set -> places(set, all))
          .forEach(place -> topics.add(all.get(place)));
    }
    return topics;
  }

  private static List<Short> places(Set<String> topics, List<String> all) {
    List<Short> places = new ArrayList<>();
    for (short place = 0; place < all.size(); place++) {
      if (topics.contains(all.get(place))) {
        places.add(place);
      }
    }
    return places;
  }
}
