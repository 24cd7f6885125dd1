package milena.broker.coordinator;

import static milena.broker.coordinator.CoordinatorWorld.await;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import milena.common.config.GroupsConfig.OffsetsConfig;
import milena.group.GroupConfigs;
import milena.group.consumer.ConsumerResponse;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.Described;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Loading, persisting, failures and leader changes of the groups on a node. */
public class GroupCoordinatorsTest extends GroupCoordinatorFixture {
  /** Also if the coordinator never moves. */
  @Test
  public void theOffsetsOfANewGroupExpireOnceThatIsPermitted() {
    OffsetsConfig soon = new OffsetsConfig(100, 1_000, 10);
    try (CoordinatorWorld impatient =
        new CoordinatorWorld(GroupConfigs.of(GroupConfigs.DEFAULTS.classic(), soon))) {
      impatient.makeTopic("t");
      impatient.lead(1, 1);
      impatient.ask("g", commitOf("t", 1), OffsetsCommitted.class);
      AtomicInteger denials = new AtomicInteger();
      impatient.permitsExpiry = nowMs -> denials.incrementAndGet() < 0;
      impatient.clockMs.addAndGet(2_000);
      CoordinatorWorld.await(
          () -> {
            impatient.clockMs.addAndGet(20);
            return denials.get() >= 3;
          });
      assertEquals(1, impatient.groups().list().size());

      impatient.permitsExpiry = nowMs -> true;
      CoordinatorWorld.await(
          () -> {
            impatient.clockMs.addAndGet(20);
            return impatient.groups().list().isEmpty();
          });
    }
  }

  @Test
  public void requestsAreRejectedWithoutALeader() {
    assertEquals(new Rejected(Errors.NOT_COORDINATOR), world.ask("g", new Describe()));
    world.lead(3, 1);
    assertEquals(
        Errors.GROUP_ID_NOT_FOUND, world.ask("g", new Describe(), Described.class).error());
    world.follow(2);
    assertEquals(new Rejected(Errors.NOT_COORDINATOR), world.ask("g", new Describe()));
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
            .ask("g3", new Heartbeat(joined.memberId(), null, 1), HeartbeatAccepted.class)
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

  @Test
  public void aGroupRecoversAfterAFailedWrite() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    Joined joined = world.ask("g", CoordinatorWorld.newMember(), Joined.class);
    world.rejection = Errors.NOT_ENOUGH_REPLICAS;
    assertEquals(
        new Rejected(Errors.COORDINATOR_NOT_AVAILABLE),
        world.ask("g", new Sync(joined.memberId(), null, 1, null, null, Map.of())));
    assertEquals(1, fetch("g", "t"));
    assertEquals(new Rejected(Errors.COORDINATOR_NOT_AVAILABLE), world.ask("g", commitOf("t", 2)));
    world.rejection = Errors.NONE;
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
  public void aParkedJoinIsCompletedWhenTheLeaderChanges() throws Exception {
    world.lead(1, 1);
    world.join("g");
    CompletableFuture<GroupResponse> parked =
        world.groups().ask("g", CoordinatorWorld.newMember()).toCompletableFuture();
    assertEquals("PreparingRebalance", world.ask("g", new Describe(), Described.class).state());
    assertFalse(parked.isDone());
    world.follow(2);
    assertEquals(new Rejected(Errors.NOT_COORDINATOR), parked.get(30, TimeUnit.SECONDS));
  }

  @Test
  public void aPendingWriteDoesNotDelayALeaderChange() throws Exception {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    CompletableFuture<GroupResponse> hanging = held("g", commitOf("t", 2));
    world.follow(2);
    assertEquals(new Rejected(Errors.NOT_COORDINATOR), hanging.get(30, TimeUnit.SECONDS));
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
                .equals(new Rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    world.file(0).publish(1, 1);
    assertEquals(1, fetch("g", "t"));
  }
}
