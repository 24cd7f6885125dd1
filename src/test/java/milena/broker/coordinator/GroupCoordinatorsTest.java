package milena.broker.coordinator;

import static milena.broker.coordinator.CoordinatorWorld.await;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.common.config.GroupsConfig.OffsetsConfig;
import milena.group.GroupConfigs;
import milena.group.consumer.ConsumerRequest;
import milena.group.consumer.ConsumerResponse;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.Described;
import milena.group.message.GroupResponse.HeartbeatAnswered;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Loading, persisting, failures and leader changes of the groups on a node. */
public class GroupCoordinatorsTest extends JUnitSuite {
  private static final Refused ASK_AGAIN = new Refused(Errors.COORDINATOR_NOT_AVAILABLE);
  private static final OffsetsCommitted COMMITTED =
      new OffsetsCommitted(Errors.NONE, List.of(Errors.NONE));

  private final CoordinatorWorld world =
      new CoordinatorWorld(
          GroupConfigs.of(
              new ClassicConfig(0, 1_000, 100_000, 1_000, 300_000),
              GroupConfigs.DEFAULTS.offsets()));

  /**
   * Most commits here name no topic id, as in old records of the log. A coordinator removes such
   * offsets if it lacked their topic when it was loaded, so the topics come first.
   */
  @Before
  public void makeTopics() {
    world.makeTopic("t");
    world.makeTopic("u");
  }

  @After
  public void stop() {
    world.close();
  }

  /** Also if the coordinator never moves. */
  @Test
  public void theOffsetsOfANewGroupExpire() {
    OffsetsConfig soon = new OffsetsConfig(100, 1_000, 10);
    try (CoordinatorWorld impatient =
        new CoordinatorWorld(GroupConfigs.of(GroupConfigs.DEFAULTS.classic(), soon))) {
      impatient.makeTopic("t");
      impatient.lead(1, 1);
      impatient.ask("g", commitOf("t", 1), OffsetsCommitted.class);
      impatient.clockMs.addAndGet(2_000);
      CoordinatorWorld.await(() -> impatient.groups().list().isEmpty());
    }
  }

  @Test
  public void requestsAreRefusedWithoutALeader() {
    assertEquals(new Refused(Errors.NOT_COORDINATOR), world.ask("g", new Describe()));
    world.lead(3, 1);
    assertEquals(
        Errors.GROUP_ID_NOT_FOUND, world.ask("g", new Describe(), Described.class).error());
    world.follow(2);
    assertEquals(new Refused(Errors.NOT_COORDINATOR), world.ask("g", new Describe()));
  }

  @Test
  public void theNextLeaderFindsCommittedOffsets() {
    world.lead(2, 1);
    for (int i = 0; i < 20; i++) {
      assertEquals(Errors.NONE, commit("g" + i, "t", 100 + i));
      assertEquals(Errors.NONE, commit("g" + i, "t", 200 + i));
    }
    Joined joined = world.join("g3");
    world.follow(2);
    world.lead(2, 3);
    for (int i = 0; i < 20; i++) {
      assertEquals(200 + i, fetch("g" + i, "t"));
    }
    assertEquals(20, world.groups().list().size());
    assertEquals(
        Errors.NONE,
        world
            .ask("g3", new Heartbeat(joined.memberId(), null, 1), HeartbeatAnswered.class)
            .error());
    assertEquals(Errors.NONE, commit("g1", "t", 300));
    assertEquals(300, fetch("g1", "t"));
  }

  @Test
  public void aRaisedEpochKeepsRebalancesAndWrites() throws Exception {
    world.lead(1, 1);
    Joined first = world.join("g");
    CompletableFuture<GroupResponse> parked = send("g", CoordinatorWorld.newMember());
    CompletableFuture<GroupResponse> commit = held("other", commitOf("t", 7));

    world.lead(1, 2);
    world.commitWrites();

    assertEquals(COMMITTED, get(commit));
    assertEquals(COMMITTED, world.ask("other", commitOf("t", 8)));
    world.ask("g", new Leave(List.of(new Leaver(first.memberId(), null))));
    assertEquals(Errors.NONE, ((Joined) get(parked)).error());
  }

  @Test
  public void aWriteThatTimesOutFailsAlone() throws Exception {
    world.lead(1, 1);
    Joined first = world.join("g");
    assertEquals(Errors.NONE, commit("other", "t", 1));
    CompletableFuture<GroupResponse> parked = send("g", CoordinatorWorld.newMember());
    CompletableFuture<GroupResponse> commit = held("other", commitOf("t", 2));

    world.clockMs.addAndGet(5_000);

    assertEquals("it may still be lost", 1, fetch("other", "t"));
    assertEquals(ASK_AGAIN, get(commit));
    world.ask("g", new Leave(List.of(new Leaver(first.memberId(), null))));
    assertEquals(Errors.NONE, ((Joined) get(parked)).error());
    world.commitWrites();
    await(() -> fetch("other", "t") == 2);
  }

  @Test
  public void aGroupWhoseChangeIsOverdueIsDescribedAsCommitted() throws Exception {
    world.lead(1, 1);
    world.ask("g", joinOf("first"), ConsumerResponse.Heartbeat.class);
    CompletableFuture<GroupResponse> join = held("g", joinOf("second"));

    world.clockMs.addAndGet(5_000);

    assertEquals(List.of("first"), describedMembers("g"));
    assertEquals(ASK_AGAIN, get(join));
    world.commitWrites();
    await(() -> describedMembers("g").equals(List.of("first", "second")));
  }

  private List<String> describedMembers(String group) {
    return world
        .ask(group, new Describe(GroupType.CONSUMER), ConsumerResponse.Described.class)
        .description()
        .members()
        .stream()
        .map(member -> member.memberId())
        .toList();
  }

  @Test
  public void aSessionEndsWhileCommitsAreBeingWritten() {
    world.lead(1, 1);
    Joined silent = world.join("g");
    CompletableFuture<GroupResponse> parked = send("g", CoordinatorWorld.newMember());
    held("g", new CommitOffsets(silent.memberId(), null, 1, -1, commitOf("t", 1).offsets(), true));

    world.clockMs.addAndGet(30_000);
    send("g", new Describe());

    await(parked::isDone);
    assertEquals(1, ((Joined) parked.join()).members().size());
  }

  @Test
  public void thousandsOfMembersJoinWithinOneCommit() throws Exception {
    world.lead(1, 1);
    List<CompletableFuture<GroupResponse>> joins = new ArrayList<>();
    joins.add(held("g", joinOf("first")));
    for (int i = 0; i < 5_000; i++) {
      joins.add(send("g", joinOf("m" + i)));
    }

    // Each has its subscription, an epoch and its assignment.
    await(() -> world.file(0).view().log().logEndOffset() >= 3 * joins.size());
    assertFalse(joins.stream().anyMatch(CompletableFuture::isDone));
    assertEquals(List.of(), world.groups().list());
    world.commitWrites();

    for (CompletableFuture<GroupResponse> join : joins) {
      assertTrue(get(join) instanceof ConsumerResponse.Heartbeat);
    }
  }

  @Test
  public void aFetchWaitsForTheCommitsBeforeItAndNoOthers() throws Exception {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    held("g", commitOf("t", 2));
    CompletableFuture<GroupResponse> fetch = send("g", fetchOf("t"));
    held("g", commitOf("t", 3));
    assertFalse(fetch.isDone());

    world.commitWrites();

    assertEquals(2, ((OffsetsFetched) get(fetch)).offsets().get(0).offset());
  }

  @Test
  public void aDeletionIncludesTheCommitsThatAreBeingWritten() throws Exception {
    world.lead(1, 1);
    held("g", commitOf("t", 1));
    CompletableFuture<GroupResponse> deletion = held("g", new Delete());

    world.commitWrites();

    assertEquals(new Deleted(Errors.NONE), get(deletion));
    assertEquals(-1, fetch("g", "t"));
  }

  @Test
  public void writesBehindAnOverdueOneAreLimited() {
    world.lead(1, 1);
    List<OffsetToCommit> many = new ArrayList<>();
    for (int i = 0; i < PartitionWriter.MAX_OVERDUE_RECORDS; i++) {
      many.add(new OffsetToCommit(Uuid.ZERO_UUID, "t", i, 1, -1, ""));
    }
    held("g", new CommitOffsets("", null, -1, -1, many, true));
    world.clockMs.addAndGet(5_000);

    assertEquals(ASK_AGAIN, world.ask("other", commitOf("t", 1)));

    world.commitWrites();
    assertEquals(COMMITTED, world.ask("other", commitOf("t", 1)));
  }

  @Test
  public void aNewTopicOfTheSameNameKeepsItsOffsets() {
    world.lead(1, 1);
    Uuid old = world.topicId("t");
    List<OffsetToCommit> two =
        List.of(
            new OffsetToCommit(old, "t", 0, 1, -1, ""), new OffsetToCommit(old, "t", 1, 1, -1, ""));
    world.ask("g", new CommitOffsets("", null, -1, -1, two, true), OffsetsCommitted.class);
    world.refusal = Errors.NOT_ENOUGH_REPLICAS;
    int before = world.appends.size();
    world.deleteTopic("t");
    await(() -> world.appends.size() > before);
    Uuid again = world.makeTopic("t");
    world.refusal = Errors.NONE;

    assertEquals(COMMITTED, world.ask("g", commitOf(again, "t", 2)));

    FetchOffsets all = new FetchOffsets(null, false, null, -1);
    await(() -> world.ask("g", all, OffsetsFetched.class).offsets().size() < 2);
    assertEquals(2, fetch("g", "t"));
  }

  @Test
  public void offsetsOfATopicThatWasMadeAgainUnderAnotherLeaderAreDeleted() {
    world.lead(1, 1);
    world.ask("g", commitOf(world.topicId("t"), "t", 1), OffsetsCommitted.class);
    world.follow(2);
    world.deleteTopic("t");
    world.makeTopic("t");

    world.lead(1, 3);

    await(() -> fetch("g", "t") == -1);
  }

  @Test
  public void onlyGroupsWithMembersHaveActors() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    long before = actors();

    for (int i = 0; i < 100; i++) {
      assertEquals(Errors.NONE, commit("g" + i, "t", 1));
    }
    Joined member = world.join("g");
    await(() -> actors() == before + 1);

    world.ask("g", new Leave(List.of(new Leaver(member.memberId(), null))));
    await(() -> actors() == before);
  }

  private long actors() {
    return world.kit().system().printTree().lines().count();
  }

  /** Sends a request, and returns when its write is in the log, where it stays uncommitted. */
  private CompletableFuture<GroupResponse> held(String group, GroupRequest request) {
    await(() -> world.groups().list(0) != null);
    world.holdWrites();
    int before = world.appends.size();
    CompletableFuture<GroupResponse> answer = send(group, request);
    await(() -> world.appends.size() > before);
    return answer;
  }

  private CompletableFuture<GroupResponse> send(String group, GroupRequest request) {
    return world.groups().ask(group, request).toCompletableFuture();
  }

  private static GroupResponse get(CompletableFuture<GroupResponse> answer) throws Exception {
    return answer.get(30, TimeUnit.SECONDS);
  }

  private static GroupRequest joinOf(String memberId) {
    return new ConsumerRequest.Heartbeat(
        memberId, 0, null, null, "c", "h", 60_000, List.of("t"), null, null, Set.of());
  }

  @Test
  public void aGroupRecoversAfterAFailedWrite() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    Joined joined = world.ask("g", CoordinatorWorld.newMember(), Joined.class);
    world.refusal = Errors.NOT_ENOUGH_REPLICAS;
    assertEquals(
        new Refused(Errors.COORDINATOR_NOT_AVAILABLE),
        world.ask("g", new Sync(joined.memberId(), null, 1, null, null, Map.of())));
    assertEquals(1, fetch("g", "t"));
    assertEquals(new Refused(Errors.COORDINATOR_NOT_AVAILABLE), world.ask("g", commitOf("t", 2)));
    world.refusal = Errors.NONE;
    assertEquals("what was not stored is lost", Errors.NONE, commit("g", "t", 2));
    assertEquals(2, fetch("g", "t"));
  }

  @Test
  public void aListenerThatFailsCostsNothing() {
    world.lead(1, 1);
    AtomicBoolean fails = new AtomicBoolean(true);
    world
        .groups()
        .follow(
            view -> {
              if (fails.getAndSet(false)) {
                throw new IllegalStateException("A fault of this test");
              }
            });
    assertEquals(Errors.NONE, commit("g", "t", 5));
    assertEquals(5, fetch("g", "t"));
  }

  @Test
  public void aParkedJoinIsAnsweredWhenTheLeaderChanges() throws Exception {
    world.lead(1, 1);
    world.join("g");
    CompletableFuture<GroupResponse> parked =
        world.groups().ask("g", CoordinatorWorld.newMember()).toCompletableFuture();
    assertEquals("PreparingRebalance", world.ask("g", new Describe(), Described.class).state());
    assertFalse(parked.isDone());
    world.follow(2);
    assertEquals(new Refused(Errors.NOT_COORDINATOR), parked.get(30, TimeUnit.SECONDS));
  }

  @Test
  public void aPendingWriteDoesNotDelayALeaderChange() throws Exception {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    CompletableFuture<GroupResponse> hanging = held("g", commitOf("t", 2));
    world.follow(2);
    assertEquals(new Refused(Errors.NOT_COORDINATOR), hanging.get(30, TimeUnit.SECONDS));
    world.commitWrites();
    world.lead(1, 3);
    assertEquals(2, fetch("g", "t"));
  }

  @Test
  public void aDeletedGroupStaysDeleted() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    assertEquals(Errors.NONE, world.ask("g", new Delete(), Deleted.class).error());
    assertEquals(List.of(), world.groups().list());
    assertEquals(-1, fetch("g", "t"));
    world.follow(2);
    world.lead(1, 3);
    assertEquals(
        Errors.GROUP_ID_NOT_FOUND, world.ask("g", new Describe(), Described.class).error());
    assertEquals(Errors.NONE, commit("g", "t", 5));
    assertEquals(5, fetch("g", "t"));
  }

  @Test
  public void offsetsAreDeletedWithTheirTopic() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    assertEquals(Errors.NONE, commit("g", "u", 1));
    world.deleteTopic("t");
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void offsetsAreDeletedWithATopicDeletedDuringLoading() {
    leadsAgainOverOffsetsOf("t", "u");
    long end = world.file(0).view().log().logEndOffset();
    world.file(0).publish(0, 0);
    world.lead(1, 3);
    await(
        () ->
            world
                .ask("g", new Describe())
                .equals(new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    world.deleteTopic("t");
    world.makeTopic("t"); // another one, in which the group has read nothing
    world.file(0).publish(end, end);
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void offsetsAreDeletedWithATopicDeletedUnderAnotherLeader() {
    leadsAgainOverOffsetsOf("t", "u");
    world.deleteTopic("t"); // and the other one dies before it has written that down
    world.lead(1, 3);
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void offsetsAreDeletedWithTheirTopicAfterAFailedWrite() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    assertEquals(Errors.NONE, commit("g", "u", 1));
    int before = world.appends.size();
    world.refusal = Errors.NOT_ENOUGH_REPLICAS;
    world.deleteTopic("t");
    await(() -> world.appends.size() > before);
    world.refusal = Errors.NONE;
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  private void leadsAgainOverOffsetsOf(String... topics) {
    world.lead(1, 1);
    for (String topic : topics) {
      assertEquals(Errors.NONE, commit("g", topic, 1));
    }
    world.follow(2);
  }

  @Test
  public void loadingWaitsForTheHighWatermark() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    world.follow(2);
    world.file(0).publish(0, 0);
    world.lead(1, 3);
    await(
        () ->
            world
                .ask("g", new Describe())
                .equals(new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    world.file(0).publish(1, 1);
    assertEquals(1, fetch("g", "t"));
  }

  // -----------------------------------------------------------------------------------------

  private Errors commit(String group, String topic, long offset) {
    OffsetsCommitted committed = world.ask(group, commitOf(topic, offset), OffsetsCommitted.class);
    return committed.error() == Errors.NONE ? committed.partitions().get(0) : committed.error();
  }

  private static CommitOffsets commitOf(String topic, long offset) {
    return commitOf(Uuid.ZERO_UUID, topic, offset);
  }

  private static CommitOffsets commitOf(Uuid topicId, String topic, long offset) {
    return new CommitOffsets(
        "", null, -1, -1, List.of(new OffsetToCommit(topicId, topic, 0, offset, -1, "")), true);
  }

  private long fetch(String group, String topic) {
    return world.ask(group, fetchOf(topic), OffsetsFetched.class).offsets().get(0).offset();
  }

  private static FetchOffsets fetchOf(String topic) {
    return new FetchOffsets(List.of(new OffsetQuery(Uuid.ZERO_UUID, topic, 0)), false, null, -1);
  }
}
