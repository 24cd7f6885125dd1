package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import milena.common.config.GroupDefaults;
import milena.group.message.GroupEvent;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent.TargetStored;
import milena.group.record.GroupRecords;
import milena.group.streams.EndpointPartitions;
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
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Members of a streams group (KIP-1071), who count words in a store. */
public class StreamsGroupTest extends JUnitSuite {
  private static final Topology WORD_COUNT =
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
  private static final Topology SHORTER = new Topology(0, WORD_COUNT.subtopologies().subList(0, 1));

  private static InternalTopic internal(String name) {
    return new InternalTopic(name, 0, (short) 0, new TreeMap<>());
  }

  @Rule public final SeedRule seeds = new SeedRule();

  private final GroupDriver driver = GroupDriver.withoutDelay();

  @Before
  public void configure() {
    driver.settings.put("streams.session.timeout.ms", 45_000);
    driver.settings.put("streams.heartbeat.interval.ms", 5_000);
    driver.settings.put("streams.assignment.interval.ms", 0);
    driver.settings.put("streams.num.standby.replicas", 0);
    driver.settings.put("streams.initial.rebalance.delay.ms", 0);
  }

  private void createTopics() {
    driver.topics.with("lines", 2).with("words", 2).with("counts", 2);
  }

  /** An instance with one thread. */
  private final class Instance {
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
      return answer(request(topology, owned, ends));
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

  private GroupResponse answer(GroupRequest request) {
    return driver.answer(driver.send(request), GroupResponse.class);
  }

  private Instance joined(String id, String process) {
    Instance instance = new Instance(id, process);
    instance.join();
    return instance;
  }

  private static List<Status> statuses(Heartbeat heartbeat) {
    return heartbeat.statuses().stream().map(GroupStatus::code).toList();
  }

  private static Set<Task> all() {
    Set<Task> all = new HashSet<>();
    IntStream.range(0, 2)
        .forEach(i -> all.addAll(Set.of(Task.active("0", i), Task.active("1", i))));
    return all;
  }

  @Test
  public void tasksComeWhenTheirTopicsAreThere() {
    Instance one = new Instance("one", "p1");
    assertEquals(List.of(Status.MISSING_SOURCE_TOPICS), statuses(one.join()));
    assertEquals(Set.of(), one.tasks);

    driver.topics.with("lines", 2);
    Heartbeat needs = one.beat();
    assertEquals(List.of(Status.MISSING_INTERNAL_TOPICS), statuses(needs));
    assertEquals(
        "the internal topics have as many partitions as the source",
        List.of("counts 2", "words 2"),
        needs.missing().stream().map(each -> each.name() + " " + each.partitions()).toList());

    driver.topics.with("words", 2).with("counts", 2);
    assertEquals(List.of(), statuses(one.beat()));
    assertEquals(all(), one.tasks);
  }

  @Test
  public void aTaskMovesWhenItsOwnerHasLetGoOfIt() {
    createTopics();
    Instance one = joined("one", "p1");
    assertEquals(all(), one.tasks);
    Instance two = joined("two", "p2");
    assertEquals(Set.of(), two.tasks);

    one.beat();
    assertEquals(2, one.tasks.size());
    two.beat();
    assertEquals("the first hasn't let go yet", Set.of(), two.tasks);

    one.acknowledge();
    two.beat();
    assertEquals(2, two.tasks.size());
    Set<Task> both = new HashSet<>(one.tasks);
    both.addAll(two.tasks);
    assertEquals(all(), both);
    assertEquals(
        "Stable", ((Described) answer(new Describe(GroupType.STREAMS))).description().state());

    driver.restart();
    assertNull("the next coordinator changes nothing", two.beat().assigned());

    assertEquals(new Heartbeat(-1, 0, List.of(), null, 0, null, List.of(), false), one.leave());
    two.beat();
    assertEquals(all(), two.tasks);
  }

  @Test
  public void standbyTasksAreForOtherProcesses() {
    createTopics();
    driver.settings.put("streams.num.standby.replicas", 1);
    Instance one = joined("one", "p1");
    Instance twin = joined("twin", "p1");
    one.beat();
    one.acknowledge();
    twin.beat();
    assertTrue(one.tasks.stream().allMatch(task -> task.role() == Task.Role.ACTIVE));
    assertTrue(twin.tasks.stream().allMatch(task -> task.role() == Task.Role.ACTIVE));

    Instance other = joined("other", "p2");
    for (int i = 0; i < 3; i++) {
      List.of(one, twin, other).forEach(Instance::acknowledge);
    }
    Set<Task> active = new HashSet<>();
    Set<Task> standby = new HashSet<>();
    for (Instance each : List.of(one, twin, other)) {
      for (Task task : each.tasks) {
        boolean isActive = task.role() == Task.Role.ACTIVE;
        (isActive ? active : standby).add(task);
      }
    }
    assertEquals(all(), active);
    assertEquals(Set.of(Task.standby("1", 0), Task.standby("1", 1)), standby);
  }

  @Test
  public void anEmptyGroupWaitsForMoreMembers() {
    createTopics();
    driver.settings.put("streams.initial.rebalance.delay.ms", 3_000);
    Instance one = new Instance("one", "p1");
    assertEquals(List.of(Status.ASSIGNMENT_DELAYED), statuses(one.join()));
    assertTrue("0 would let it join again", one.epoch > 0);
    driver.pass(2_000);
    Instance two = joined("two", "p2");
    driver.pass(1_000);
    one.beat();
    two.beat();
    assertEquals(2, one.tasks.size());
    assertEquals(2, two.tasks.size());
  }

  @Test
  public void aMemberCanEndTheApplication() {
    createTopics();
    Instance one = joined("one", "p1");
    Instance two = joined("two", "p2");
    one.endApplication();
    assertTrue(statuses(two.beat()).contains(Status.SHUTDOWN_APPLICATION));
    one.leave();
    assertTrue(statuses(two.beat()).contains(Status.SHUTDOWN_APPLICATION));
    two.leave();
    assertEquals("it can start again", List.of(), statuses(new Instance("one", "p1").join()));
  }

  @Test
  public void aSilentMemberLosesItsTasks() {
    createTopics();
    joined("one", "p1");
    Instance two = joined("two", "p2");
    driver.pass(44_000);
    two.beat();
    driver.pass(2_000);
    two.beat();
    assertEquals(all(), two.tasks);
  }

  @Test
  public void whatIsWrongIsRefused() {
    createTopics();
    Instance one = joined("one", "p1");
    assertEquals(
        Errors.INCONSISTENT_GROUP_PROTOCOL,
        driver.answer(driver.send(driver.newMember()), Refused.class).error());
    assertEquals(
        "a classic member may join again",
        Errors.UNKNOWN_MEMBER_ID,
        refused(driver.ask(new GroupRequest.Heartbeat("classic", null, 1))));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, refused(new Instance("x", "p1").beatAt(1)));
    assertEquals(Errors.FENCED_MEMBER_EPOCH, refused(one.beatAt(one.epoch + 1)));
    assertEquals(
        Errors.INVALID_REQUEST, refused(new Instance("x", "p1").ask(SHORTER, Set.of(), false)));
    assertEquals(Errors.NONE, commit(one, one.epoch));
    assertEquals(Errors.STALE_MEMBER_EPOCH, commit(one, one.epoch - 1));
    one.join();
    assertEquals("a member may always join again", all(), one.tasks);
  }

  private static Errors refused(GroupResponse response) {
    return ((Refused) response).error();
  }

  private Errors commit(Instance member, int epoch) {
    OffsetToCommit offset = new OffsetToCommit(Uuid.ZERO_UUID, "lines", 0, 4, -1, "");
    CommitOffsets commit = new CommitOffsets(member.id, null, epoch, -1, List.of(offset), true);
    return driver.answer(driver.send(commit), OffsetsCommitted.class).error();
  }

  @Test
  public void anApplicationThatWasStoppedMayChangeItsTopology() {
    createTopics();
    joined("one", "p1").leave();
    Instance next = new Instance("next", "p1");
    assertEquals(
        Set.of(Task.active("0", 0), Task.active("0", 1)),
        ((Heartbeat) next.ask(SHORTER, Set.of(), false)).assigned());
  }

  @Test
  public void anApplicationChangesFromTheClassicProtocolWithItsOffsets() {
    createTopics();
    GroupResponse.Joined classic = driver.joined(driver.send(driver.newMember()));
    driver.sync(classic, Map.of());
    driver.commit(classic.memberId(), classic.generation(), "lines", 4);
    assertEquals(Errors.GROUP_ID_NOT_FOUND, refused(new Instance("one", "p1").joinAnyway()));
    driver.send(new GroupRequest.Leave(List.of(new Leaver(classic.memberId(), null))));
    Instance one = joined("one", "p1");
    assertEquals(all(), one.tasks);
    assertEquals(4, driver.committed("lines"));
  }

  @Test
  public void aDeletedGroupLeavesNothing() {
    createTopics();
    joined("one", "p1").leave();
    // Only some of a former member's records were deleted, by whoever wrote them.
    driver.journal().add(new TargetStored<>(GroupType.STREAMS, "former", all()));
    driver.restart();
    assertEquals(new Deleted(Errors.NONE), driver.ask(new GroupRequest.Delete()));
    assertFalse(driver.group().exists());
    driver.restart();
    assertFalse(driver.group().exists());
  }

  // Task offsets ----------------------------------------------------------------------------

  private Described describe() {
    return (Described) answer(new Describe(GroupType.STREAMS));
  }

  private static SortedMap<Task, Long> counted(int partition, long offset) {
    return new TreeMap<>(Map.of(Task.active("1", partition), offset));
  }

  @Test
  public void taskOffsetsAreShownAndNeverStored() {
    createTopics();
    Instance one = joined("one", "p1");
    int stored = driver.journal().size();
    one.offsets = counted(0, 5);
    one.endOffsets = counted(0, 9);
    one.beat();
    one.offsets = counted(1, 7);
    one.endOffsets = null;
    one.beat();
    Map<String, TaskOffsets> both = Map.of("one", new TaskOffsets(counted(1, 7), counted(0, 9)));
    assertEquals(both, describe().offsets());
    assertEquals(stored, driver.journal().size());

    driver.refuseNext = true;
    assertNull(driver.ask(new Instance("two", "p2").request(WORD_COUNT, Set.of(), false)));
    assertEquals("another member's write has failed", both, describe().offsets());

    GroupTurn<Integer> turn = new GroupTurn<>(0, 0, driver.topics, driver.settings::get);
    driver.group().describeWritten(new Describe(GroupType.STREAMS), 0, turn);
    assertEquals(both, ((Described) turn.replies().get(0).response()).offsets());

    one.offsets = null;
    one.leave();
    one.join();
    assertEquals(Map.of(), describe().offsets().get("one").offsets());
  }

  @Test
  public void onlySoManyOffsetsOfTheTopologyAreKept() {
    Instance one = new Instance("one", "p1");
    one.offsets = new TreeMap<>(Map.of(Task.active("0 of old", 0), 1L));
    IntStream.range(0, 10_001).forEach(i -> one.offsets.put(Task.active("1", i), 1L));
    one.join();
    SortedMap<Task, Long> kept = describe().offsets().get("one").offsets();
    assertEquals(10_000, kept.size());
    assertEquals(Task.active("1", 0), kept.firstKey());
  }

  @Test
  public void afterAllWereDownTasksReturnToTheirState() {
    createTopics();
    driver.settings.put("streams.initial.rebalance.delay.ms", 3_000);
    for (int first : List.of(1, 0)) {
      Instance one = new Instance("one", "p1");
      Instance two = new Instance("two", "p2");
      one.offsets = counted(first, 5);
      two.offsets = counted(1 - first, 5);
      List.of(one, two).forEach(Instance::join);
      driver.pass(3_000);
      List.of(one, two).forEach(Instance::beat);
      assertTrue(one.tasks.containsAll(one.offsets.keySet()));
      assertTrue(two.tasks.containsAll(two.offsets.keySet()));
      List.of(one, two).forEach(Instance::leave);
    }
  }

  // Static members --------------------------------------------------------------------------

  private Instance named(String instanceId, String id, String process) {
    Instance instance = new Instance(id, process);
    instance.instanceId = instanceId;
    return instance;
  }

  private void settle(Instance... all) {
    for (int i = 0; i < 3; i++) {
      List.of(all).forEach(Instance::acknowledge);
    }
  }

  @Test
  public void aStaticMemberReturnsToItsTasksWithoutARebalanceEvenToAFullGroup() {
    createTopics();
    driver.restart(GroupConfigs.with(Map.of("group.streams.max.size", "2")));
    Instance one = named("first", "one", "p1");
    one.join();
    Instance two = joined("two", "p2");
    settle(one, two);
    int epoch = describe().description().epoch();
    Instance next = named("first", "next", "p1");
    next.host = "/127.0.0.2";
    next.endpoint = null;
    assertEquals(Errors.UNRELEASED_INSTANCE_ID, refused(next.joinAnyway()));

    assertEquals(-2, ((Heartbeat) one.leaveForAWhile()).epoch());
    driver.restart();
    assertNull(two.beat().assigned());
    assertEquals(Errors.GROUP_MAX_SIZE_REACHED, refused(named("x", "x", "p3").joinAnyway()));
    assertEquals("it has no endpoint any more", 1, next.join().endpoints().size());
    assertEquals(one.tasks, next.tasks);
    assertEquals(epoch, describe().description().epoch());
    assertEquals(Errors.FENCED_INSTANCE_ID, refused(one.beatAt(epoch)));
    assertEquals(Errors.FENCED_INSTANCE_ID, refused(one.leaveForAWhile()));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, refused(named("x", "two", "p2").beatAt(epoch)));
  }

  @Test
  public void aStaticMemberThatRunsElsewhereBeginsAGroupEpoch() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    List<Instance> later =
        List.of(named("first", "a", "p2"), named("first", "b", "p2"), named("first", "c", "p2"));
    later.get(1).rackId = "east";
    later.get(2).tags = new TreeMap<>(Map.of("zone", "east"));
    for (Instance next : later) {
      one.leaveForAWhile();
      next.join();
      assertEquals(one.epoch + 1, next.epoch);
      assertEquals(all(), next.tasks);
      one = next;
    }
  }

  @Test
  public void aStaticMemberThatStaysAwayLosesItsTasks() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    Instance two = joined("two", "p2");
    one.beat();
    one.leaveForAWhile();
    two.beat();
    assertEquals("what was to be revoked is free", 2, two.tasks.size());
    driver.pass(44_000);
    two.beat();
    driver.pass(2_000);
    two.beat();
    assertEquals(all(), two.tasks);
  }

  @Test
  public void staticMembersThatHaveEndedTheirApplicationCanStartAgain() {
    createTopics();
    Instance one = named("first", "one", "p1");
    one.join();
    one.endApplication();
    one.leaveForAWhile();
    assertEquals(List.of(), statuses(named("first", "next", "p1").join()));
  }

  // Endpoints and tags ----------------------------------------------------------------------

  @Test
  public void endpointsAreSentWhenTheyChange() {
    createTopics();
    Instance one = new Instance("one", "p1");
    assertEquals(
        Map.of("lines", Set.of(0, 1), "words", Set.of(0, 1)),
        one.join().endpoints().get(0).active());
    assertNull(one.beat().endpoints());
    Instance two = joined("two", "p2");
    settle(one, two);
    one.endpoint = two.endpoint;
    List<EndpointPartitions> ofMembers = one.beat().endpoints();
    assertEquals(
        List.of(two.endpoint, two.endpoint),
        ofMembers.stream().map(EndpointPartitions::endpoint).toList());
    assertEquals(ofMembers, two.beat().endpoints());
    assertEquals(
        List.of(Map.of("lines", Set.of(0, 1), "words", Set.of(0, 1))),
        EndpointPartitions.joined(ofMembers).stream().map(EndpointPartitions::active).toList());
  }

  @Test
  public void tagsThatTheGroupAsksForBeginAnEpochAndAreMissedInVersion1() {
    createTopics();
    Instance one = new Instance("one", "p1");
    one.tags = new TreeMap<>(Map.of("zone", "east"));
    int epoch = one.join().epoch();
    driver.settings.put(GroupDefaults.STREAMS_TAGS, List.of("zone"));
    assertEquals(List.of(), statuses(one.beat()));
    assertEquals(epoch + 1, one.epoch);

    driver.settings.put(GroupDefaults.STREAMS_TAGS, List.of("zone", "row"));
    assertEquals(List.of(Status.MISSING_CLIENT_TAGS), statuses(one.beat()));
    driver.restart();
    one.version = 0;
    assertEquals(List.of(), statuses(one.beat()));
    assertEquals(epoch + 2, one.epoch);
    assertEquals(all(), one.tasks);
  }

  @Test
  public void storedRecordsReadBackAsTheyWere() {
    createTopics();
    driver.settings.put("streams.num.standby.replicas", 1);
    Instance one = named("first", "one", "p1");
    one.join();
    Instance two = joined("two", "p2");
    one.beat();
    one.acknowledge();
    two.beat();
    one.leave();
    Fuzzer fuzzer = new Fuzzer(seeds.random(), 200, RuntimeException.class);
    for (GroupEvent event : driver.journal()) {
      fuzzer.record(GroupRecords.key("g", event), GroupRecords.value(event), GroupRecords::read);
      assertEquals(
          event,
          GroupRecords.read(GroupRecords.key("g", event), GroupRecords.value(event))
              .orElseThrow()
              .event());
    }
  }
}
