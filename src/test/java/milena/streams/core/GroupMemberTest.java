package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.streams.core.GroupMember.Ask;
import milena.streams.core.GroupMember.Assigned;
import milena.streams.core.GroupMember.Describe;
import milena.streams.core.GroupMember.Failed;
import milena.streams.core.GroupMember.ForgetCoordinator;
import milena.streams.core.GroupMember.Pause;
import milena.streams.core.GroupMember.Step;
import milena.streams.core.GroupMember.Wait;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A group member with a simulated coordinator. */
public class GroupMemberTest extends JUnitSuite {
  private static final String RANGE = "org.apache.kafka.clients.consumer.RangeAssignor";
  private static final String COOPERATIVE =
      "org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
  private static final TopicPartition P0 = new TopicPartition("orders", 0);
  private static final TopicPartition P1 = new TopicPartition("orders", 1);

  private static GroupMember member(String... assignors) {
    return new GroupMember(
        new GroupMember.Identity(
            "billing",
            null,
            "east",
            45_000,
            3_000,
            300_000,
            ConsumerPartitionAssignor.getAssignorInstances(List.of(assignors), Map.of())),
        Set.of("orders"));
  }

  private static JoinGroupResponseData joined(int generation, String protocol) {
    return new JoinGroupResponseData()
        .setMemberId("me")
        .setLeader("other")
        .setGenerationId(generation)
        .setProtocolName(protocol);
  }

  private static SyncGroupResponseData synced(TopicPartition... partitions) {
    return new SyncGroupResponseData()
        .setAssignment(
            Utils.toArray(
                ConsumerProtocol.serializeAssignment(new Assignment(List.of(partitions)))));
  }

  private static HeartbeatResponseData beat(Errors error) {
    return new HeartbeatResponseData().setErrorCode(error.code());
  }

  private static <R> R requested(List<Step> steps, Class<R> request) {
    return request.cast(((Ask) steps.get(steps.size() - 1)).request());
  }

  /** A member of this generation with these partitions. */
  private static GroupMember stable(int generation, String assignor, TopicPartition... owned) {
    GroupMember member = member(assignor.equals("range") ? RANGE : COOPERATIVE);
    member.start();
    member.responded(joined(generation, assignor));
    member.responded(synced(owned));
    return member;
  }

  @Test
  public void itJoinsAgainWithItsAssignedId() {
    GroupMember member = member(RANGE, COOPERATIVE);
    JoinGroupRequestData first = requested(member.start(), JoinGroupRequestData.class);
    assertEquals("", first.memberId());
    assertEquals(2, first.protocols().size());
    List<Step> steps =
        member.responded(
            new JoinGroupResponseData()
                .setErrorCode(Errors.MEMBER_ID_REQUIRED.code())
                .setMemberId("me"));
    assertEquals("me", requested(steps, JoinGroupRequestData.class).memberId());
    requested(member.responded(joined(4, "range")), SyncGroupRequestData.class);
    assertEquals(
        List.of(new Assigned(Set.of(P0), Set.of(), Set.of()), new Wait(3_000)),
        member.responded(synced(P0)));
    assertEquals(4, requested(member.waited(), HeartbeatRequestData.class).generationId());
  }

  @Test
  public void aLeaderAssignsByTheChosenAssignor() {
    GroupMember member = member(RANGE);
    JoinGroupRequestData join = requested(member.start(), JoinGroupRequestData.class);
    JoinGroupResponseData response = joined(1, "range").setLeader("me");
    for (String id : List.of("me", "you")) {
      response
          .members()
          .add(
              new JoinGroupResponseData.JoinGroupResponseMember()
                  .setMemberId(id)
                  .setMetadata(join.protocols().iterator().next().metadata()));
    }
    assertEquals(List.of(new Describe(Set.of("orders"))), member.responded(response));
    assertTrue(member.isLeader());
    SyncGroupRequestData sync =
        requested(member.described(TestTopics.cluster("orders", 2)), SyncGroupRequestData.class);
    assertEquals(2, sync.assignments().size());
    Set<TopicPartition> all = new java.util.HashSet<>();
    sync.assignments()
        .forEach(
            each ->
                all.addAll(
                    ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(each.assignment()))
                        .partitions()));
    assertEquals(Set.of(P0, P1), all);
  }

  @Test
  public void partitionsKeptInTheNextGenerationContinue() {
    GroupMember member = stable(4, "range", P0, P1);
    member.waited();
    List<Step> rejoin = member.responded(beat(Errors.REBALANCE_IN_PROGRESS));
    assertEquals(new Pause(), rejoin.get(0));
    member.responded(joined(5, "range"));
    assertEquals(
        new Assigned(Set.of(), Set.of(P0), Set.of(P1)), member.responded(synced(P0)).get(0));
  }

  @Test
  public void partitionsAreReopenedAfterAMissedGeneration() {
    GroupMember member = stable(4, "range", P0);
    member.waited();
    member.responded(beat(Errors.REBALANCE_IN_PROGRESS));
    member.responded(joined(6, "range"));
    assertEquals(
        new Assigned(Set.of(P0), Set.of(), Set.of(P0)), member.responded(synced(P0)).get(0));
  }

  @Test
  public void anUnknownMemberLosesItsPartitions() {
    GroupMember member = stable(4, "range", P0);
    member.waited();
    List<Step> steps = member.responded(beat(Errors.UNKNOWN_MEMBER_ID));
    assertEquals(new Assigned(Set.of(), Set.of(), Set.of(P0)), steps.get(0));
    assertEquals("", requested(steps, JoinGroupRequestData.class).memberId());
  }

  @Test
  public void aCooperativeMemberRevokesPartitionsAndRejoins() {
    GroupMember member = stable(4, "cooperative-sticky", P0, P1);
    member.waited();
    List<Step> rejoin = member.responded(beat(Errors.REBALANCE_IN_PROGRESS));
    assertFalse("it reads on", rejoin.contains(new Pause()));
    member.responded(joined(5, "cooperative-sticky"));
    List<Step> steps = member.responded(synced(P0));
    assertEquals(new Assigned(Set.of(), Set.of(P0), Set.of(P1)), steps.get(0));
    requested(steps, JoinGroupRequestData.class);
  }

  @Test
  public void membershipSurvivesAChangeOfCoordinator() {
    GroupMember member = stable(4, "range", P0);
    member.waited();
    assertEquals(
        List.of(new ForgetCoordinator(), new Wait(100)),
        member.pending(new TimeoutException("gone")));
    assertEquals(4, requested(member.waited(), HeartbeatRequestData.class).generationId());
    assertEquals(
        List.of(new ForgetCoordinator(), new Wait(100)),
        member.responded(beat(Errors.NOT_COORDINATOR)));
    requested(member.waited(), HeartbeatRequestData.class);
  }

  @Test
  public void aFencedMemberFails() {
    GroupMember member = stable(4, "range", P0);
    member.waited();
    assertTrue(member.responded(beat(Errors.FENCED_INSTANCE_ID)).get(0) instanceof Failed);
  }

  @Test
  public void itLeavesOnce() {
    GroupMember member = stable(4, "range", P0);
    assertEquals(
        "me",
        requested(member.leave(false, "done"), LeaveGroupRequestData.class)
            .members()
            .get(0)
            .memberId());
    assertEquals(List.of(), member.leave(false, "done"));
    assertEquals(List.of(), member.responded(beat(Errors.NONE)));
  }

  @Test
  public void eachJoinHasItsReasonAndTheRack() {
    GroupMember member = stable(1, "range", P0);
    member.subscribe(Set.of("orders", "bills"));
    JoinGroupRequestData join = requested(member.waited(), JoinGroupRequestData.class);
    assertEquals("the subscribed topics have changed", join.reason());
    ByteBuffer subscription = ByteBuffer.wrap(join.protocols().iterator().next().metadata());
    assertEquals(
        Optional.of("east"), ConsumerProtocol.deserializeSubscription(subscription).rackId());

    member.pending(new DisconnectException());
    assertEquals(join.reason(), requested(member.waited(), JoinGroupRequestData.class).reason());

    List<Step> steps = stable(1, "range", P0).responded(beat(Errors.UNKNOWN_MEMBER_ID));
    assertEquals(
        "the coordinator has responded with UNKNOWN_MEMBER_ID",
        requested(steps, JoinGroupRequestData.class).reason());
  }
}
