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
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent.TargetStored;
import milena.group.record.GroupRecords;
import milena.group.streams.EndpointPartitions;
import milena.group.streams.StreamsResponse.Described;
import milena.group.streams.StreamsResponse.Heartbeat;
import milena.group.streams.Task;
import milena.group.streams.TaskOffsets;
import milena.testing.Fuzzer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.Test;

/** Members of a streams group (KIP-1071), who count words in a store. */
public class StreamsGroupTest extends StreamsGroupFixture {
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
        "Stable", ((Described) respond(new Describe(GroupType.STREAMS))).description().state());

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
  public void whatIsWrongIsRejected() {
    createTopics();
    Instance one = joined("one", "p1");
    assertEquals(
        Errors.INCONSISTENT_GROUP_PROTOCOL,
        driver.respond(driver.send(driver.newMember()), Rejected.class).error());
    assertEquals(
        "a classic member may join again",
        Errors.UNKNOWN_MEMBER_ID,
        rejected(driver.ask(new GroupRequest.Heartbeat("classic", null, 1))));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, rejected(new Instance("x", "p1").beatAt(1)));
    assertEquals(Errors.FENCED_MEMBER_EPOCH, rejected(one.beatAt(one.epoch + 1)));
    assertEquals(
        Errors.INVALID_REQUEST, rejected(new Instance("x", "p1").ask(SHORTER, Set.of(), false)));
    assertEquals(Errors.NONE, commit(one, one.epoch));
    assertEquals(Errors.STALE_MEMBER_EPOCH, commit(one, one.epoch - 1));
    one.join();
    assertEquals("a member may always join again", all(), one.tasks);
  }

  private Errors commit(Instance member, int epoch) {
    OffsetToCommit offset = new OffsetToCommit(Uuid.ZERO_UUID, "lines", 0, 4, -1, "");
    CommitOffsets commit = new CommitOffsets(member.id, null, epoch, -1, List.of(offset), true);
    return driver.respond(driver.send(commit), OffsetsCommitted.class).error();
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
    assertEquals(Errors.GROUP_ID_NOT_FOUND, rejected(new Instance("one", "p1").joinAnyway()));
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

    driver.rejectNext = true;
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
