package milena.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupType;
import milena.group.streams.GroupStatus;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.StreamsRequest;
import milena.group.streams.StreamsResponse.Described;
import milena.group.streams.StreamsResponse.Heartbeat;
import milena.group.streams.Task;
import milena.group.streams.TaskOffsets;
import milena.group.streams.Topology;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import milena.testing.SeedRule;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.Before;
import org.junit.Rule;
import org.scalatestplus.junit.JUnitSuite;

/** Provides a streams group, and instances of a word-count application as its members. */
public abstract class StreamsGroupFixture extends JUnitSuite {
  static final Topology WORD_COUNT =
      new Topology(
          0,
          List.of(
              new Subtopology(
                  "0",
                  new TreeSet<>(Set.of("lines")),
                  new TreeSet<>(Set.of("words")),
                  List.of(),
                  List.of(),
                  Set.of()),
              new Subtopology(
                  "1",
                  new TreeSet<>(),
                  new TreeSet<>(),
                  List.of(internal("words")),
                  List.of(internal("counts")),
                  Set.of(Set.of("words")))));

  /** The same without a store. */
  static final Topology SHORTER = new Topology(0, WORD_COUNT.subtopologies().subList(0, 1));

  static InternalTopic internal(String name) {
    return new InternalTopic(name, 0, (short) 0, new TreeMap<>());
  }

  @Rule public final SeedRule seeds = new SeedRule();

  final GroupDriver driver = GroupDriver.withoutDelay();

  @Before
  public void configure() {
    driver.settings.put("streams.session.timeout.ms", 45_000);
    driver.settings.put("streams.heartbeat.interval.ms", 5_000);
    driver.settings.put("streams.assignment.interval.ms", 0);
    driver.settings.put("streams.num.standby.replicas", 0);
    driver.settings.put("streams.initial.rebalance.delay.ms", 0);
  }

  void createTopics() {
    driver.topics.with("lines", 2).with("words", 2).with("counts", 2);
  }

  /** An instance with one thread. */
  final class Instance {
    final String id;
    final String process;
    int epoch;
    Set<Task> tasks = Set.of();
    int version = 1;
    String instanceId;
    String host = "/127.0.0.1";
    String rackId;
    Endpoint endpoint;
    int endpointEpoch;
    SortedMap<String, String> tags;
    SortedMap<Task, Long> offsets;
    SortedMap<Task, Long> endOffsets;

    Instance(String id, String process) {
      this.id = id;
      this.process = process;
      this.endpoint = new Endpoint(process, 80);
    }

    Heartbeat join() {
      epoch = 0;
      return take(joinAnyway());
    }

    GroupResponse joinAnyway() {
      return ask(WORD_COUNT, Set.of(), false);
    }

    Heartbeat beat() {
      return take(ask(null, null, false));
    }

    /** Says that it has done what the last answer asked for. */
    Heartbeat acknowledge() {
      return take(ask(null, tasks, false));
    }

    Heartbeat endApplication() {
      return take(ask(null, null, true));
    }

    GroupResponse ask(Topology topology, Set<Task> owned, boolean ends) {
      return respond(request(topology, owned, ends));
    }

    GroupRequest request(Topology topology, Set<Task> owned, boolean ends) {
      return new StreamsRequest.Heartbeat(
          version,
          id,
          epoch,
          instanceId,
          endpointEpoch,
          rackId,
          "client",
          host,
          topology == null ? -1 : 60_000,
          topology,
          owned,
          new TaskOffsets(offsets, endOffsets),
          topology == null ? null : process,
          endpoint,
          tags,
          ends);
    }

    GroupResponse beatAt(int itsEpoch) {
      int before = epoch;
      epoch = itsEpoch;
      GroupResponse response = ask(null, null, false);
      epoch = before;
      return response;
    }

    GroupResponse leave() {
      return beatAt(StreamsRequest.Heartbeat.LEAVES);
    }

    GroupResponse leaveForAWhile() {
      return beatAt(StreamsRequest.Heartbeat.LEAVES_FOR_A_WHILE);
    }

    private Heartbeat take(GroupResponse response) {
      Heartbeat heartbeat = (Heartbeat) response;
      epoch = heartbeat.epoch();
      endpointEpoch = heartbeat.endpointEpoch();
      tasks = heartbeat.assigned() == null ? tasks : heartbeat.assigned();
      return heartbeat;
    }
  }

  GroupResponse respond(GroupRequest request) {
    return driver.respond(driver.send(request), GroupResponse.class);
  }

  Instance joined(String id, String process) {
    Instance instance = new Instance(id, process);
    instance.join();
    return instance;
  }

  static List<Status> statuses(Heartbeat heartbeat) {
    return heartbeat.statuses().stream().map(GroupStatus::code).toList();
  }

  static Set<Task> all() {
    Set<Task> all = new HashSet<>();
    IntStream.range(0, 2)
        .forEach(i -> all.addAll(Set.of(Task.active("0", i), Task.active("1", i))));
    return all;
  }

  static Errors rejected(GroupResponse response) {
    return ((Rejected) response).error();
  }

  Described describe() {
    return (Described) respond(new Describe(GroupType.STREAMS));
  }

  Instance named(String instanceId, String id, String process) {
    Instance instance = new Instance(id, process);
    instance.instanceId = instanceId;
    return instance;
  }

  void settle(Instance... all) {
    for (int i = 0; i < 3; i++) {
      List.of(all).forEach(Instance::acknowledge);
    }
  }
}
