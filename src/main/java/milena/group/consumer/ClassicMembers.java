package milena.group.consumer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig.ConsumerConfig;
import milena.common.config.GroupsConfig.MigrationPolicy;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.consumer.EmbeddedProtocol.Subscription;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Left;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupTurn;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.CurrentAssignment.State;
import milena.group.modern.GroupDelta;
import milena.group.modern.ModernGroup;
import milena.group.modern.Timers;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Responds to members of a consumer group that still use the classic protocol. To them, each
 * rebalance looks as if another member were the leader: a heartbeat tells them to rejoin, a join is
 * their step towards the target, and a sync brings the result. Their generation is their member
 * epoch.
 */
record ClassicMembers(
    ConsumerConfig config,
    ModernGroup<?, ConsumerMember, TopicIdPartition> group,
    ConsumerState state,
    Timers timers) {

  /** Responds to a request of the classic protocol, and rejects any other. */
  GroupResponse respond(GroupRequest request, GroupDelta<ConsumerMember, TopicIdPartition> delta) {
    if (request instanceof Join join) {
      return join(join, delta);
    } else if (request instanceof Sync sync) {
      return sync(sync, delta.turn());
    } else if (request instanceof Heartbeat heartbeat) {
      return heartbeat(heartbeat, delta);
    } else if (request instanceof Leave leave) {
      return leave(leave, delta);
    }
    return Rejected.by(group.type(), request);
  }

  // Joining ---------------------------------------------------------------------------------

  private Joined join(Join join, GroupDelta<ConsumerMember, TopicIdPartition> delta) {
    GroupTurn<?> turn = delta.turn();
    boolean isNew = join.memberId().isEmpty();
    String name = join.instanceId() == null ? join.clientId() : join.instanceId();
    String id = isNew ? name + "-" + join.freshId() : join.memberId();
    Errors error = check(join, isNew);
    if (error != Errors.NONE) {
      return Joined.failed(error, error == Errors.MEMBER_ID_REQUIRED ? id : join.memberId());
    }
    Subscription subscription;
    try {
      byte[] metadata = join.protocols().get(0).metadata(); // all have the same subscription
      subscription = EmbeddedProtocol.readSubscription(metadata, turn.topics());
    } catch (RuntimeException e) {
      return Joined.failed(Errors.INCONSISTENT_GROUP_PROTOCOL, join.memberId());
    }
    if (!isNew && state.member(id) == null && !subscription.owned().isEmpty()) {
      // The group has removed it, and others may have its partitions by now.
      return Joined.failed(Errors.UNKNOWN_MEMBER_ID, id);
    }
    String former = state.idOf(join.instanceId());
    if (former != null && !former.equals(id)) {
      delta.replaceMember(former, id);
    }
    ConsumerMember said =
        new ConsumerMember(
            join.instanceId(),
            subscription.rackId(),
            join.clientId(),
            join.clientHost(),
            subscription.topics(),
            null,
            join.rebalanceTimeoutMs(),
            null,
            new ClassicMember(join.sessionTimeoutMs(), join.protocols()));
    CurrentAssignment<TopicIdPartition> now =
        group.advance(id, said, subscription.owned(), join.reason(), delta);
    timers.expectStep(id, turn.nowMs() + join.rebalanceTimeoutMs()); // its sync
    if (former != null) { // it may have been the last member with the other protocol
      Downgrade.writeIfDue(state, config, turn);
    }
    return new Joined(
        Errors.NONE,
        id,
        now.epoch(),
        EmbeddedProtocol.TYPE,
        join.protocols().get(0).name(),
        "",
        List.of(),
        false);
  }

  private Errors check(Join join, boolean isNew) {
    if (config.migration() == MigrationPolicy.DISABLED
        || !EmbeddedProtocol.TYPE.equals(join.protocolType())
        || state.agreed(join.protocols(), join.memberId()).isEmpty()) {
      return Errors.INCONSISTENT_GROUP_PROTOCOL;
    }
    String holder = state.idOf(join.instanceId());
    if (holder == null
        && state.member(join.memberId()) == null
        && state.members().size() >= config.maxSize()) {
      return Errors.GROUP_MAX_SIZE_REACHED;
    }
    if (join.instanceId() == null) {
      return isNew && join.memberIdRequired() ? Errors.MEMBER_ID_REQUIRED : Errors.NONE;
    }
    if (isNew || join.memberId().equals(holder)) {
      return Errors.NONE;
    }
    return holder == null ? Errors.UNKNOWN_MEMBER_ID : Errors.FENCED_INSTANCE_ID;
  }

  // Staying ---------------------------------------------------------------------------------

  private Synced sync(Sync sync, GroupTurn<?> turn) {
    String id = sync.memberId();
    Errors error = check(id, sync.instanceId(), sync.generation());
    if (error != Errors.NONE) {
      return Synced.failed(error);
    }
    ConsumerMember member = state.member(id);
    Protocol protocol = member.classic().protocols().get(0);
    if (differ(sync.protocolType(), EmbeddedProtocol.TYPE)
        || differ(sync.protocolName(), protocol.name())) {
      return Synced.failed(Errors.INCONSISTENT_GROUP_PROTOCOL);
    }
    CurrentAssignment<TopicIdPartition> assignment = state.assignment(id);
    if (assignment.epoch() < state.targetEpoch() && assignment.state() != State.UNREVOKED) {
      expectJoin(id, member, turn);
      return Synced.failed(Errors.REBALANCE_IN_PROGRESS);
    }
    timers.stepDone(id);
    timers.extendSession(id, turn.nowMs() + member.classic().sessionTimeoutMs());
    return new Synced(
        Errors.NONE,
        EmbeddedProtocol.TYPE,
        protocol.name(),
        EmbeddedProtocol.writeAssignment(
            assignment.assigned().keySet(), protocol.metadata(), turn.topics()));
  }

  private HeartbeatAccepted heartbeat(
      Heartbeat heartbeat, GroupDelta<ConsumerMember, TopicIdPartition> delta) {
    GroupTurn<?> turn = delta.turn();
    String id = heartbeat.memberId();
    Errors error = check(id, heartbeat.instanceId(), heartbeat.generation());
    if (error != Errors.NONE) {
      return new HeartbeatAccepted(error);
    }
    ConsumerMember member = state.member(id);
    timers.extendSession(id, turn.nowMs() + member.classic().sessionTimeoutMs());
    // Without a member of the consumer protocol, no other heartbeat would do this.
    group.updateTarget(false, delta);
    if (!canStep(id)) {
      return new HeartbeatAccepted(Errors.NONE);
    }
    expectJoin(id, member, turn);
    return new HeartbeatAccepted(Errors.REBALANCE_IN_PROGRESS);
  }

  /** Whether a join would bring the member closer to its target. */
  private boolean canStep(String id) {
    CurrentAssignment<TopicIdPartition> assignment = state.assignment(id);
    if (assignment.epoch() < state.targetEpoch() || assignment.state() == State.UNREVOKED) {
      return true;
    }
    return assignment.state() == State.UNRELEASED
        && state.target(id).stream().allMatch(partition -> state.isFree(partition, id));
  }

  private void expectJoin(String id, ConsumerMember member, GroupTurn<?> turn) {
    if (!timers.isStepExpected(id)) {
      timers.expectStep(id, turn.nowMs() + member.rebalanceTimeoutMs());
    }
  }

  private Errors check(String id, String instanceId, int generation) {
    String holder = state.idOf(instanceId);
    if (instanceId != null && !id.equals(holder)) {
      return holder == null ? Errors.UNKNOWN_MEMBER_ID : Errors.FENCED_INSTANCE_ID;
    }
    ConsumerMember member = state.member(id);
    if (member == null || !member.isClassic()) {
      return Errors.UNKNOWN_MEMBER_ID;
    }
    return state.assignment(id).epoch() == generation ? Errors.NONE : Errors.ILLEGAL_GENERATION;
  }

  private static boolean differ(String said, String known) {
    return said != null && !said.equals(known);
  }

  // Leaving ---------------------------------------------------------------------------------

  /** An administrator may also remove members with the consumer protocol. */
  private Left leave(Leave leave, GroupDelta<ConsumerMember, TopicIdPartition> delta) {
    Set<String> leaving = new TreeSet<>();
    List<MemberResponse> responses = new ArrayList<>();
    for (Leaver leaver : leave.leavers()) {
      Errors error = Errors.NONE;
      String id = leaver.memberId();
      if (leaver.instanceId() != null) {
        String holder = state.idOf(leaver.instanceId());
        error =
            id.isEmpty() || id.equals(holder) || holder == null
                ? Errors.NONE
                : Errors.FENCED_INSTANCE_ID;
        id = holder;
      }
      if (error == Errors.NONE && state.member(id) == null) {
        error = Errors.UNKNOWN_MEMBER_ID;
      }
      if (error == Errors.NONE && leaving.add(id)) {
        group.noteLeft(id, leaver.reason(), delta.turn());
      }
      responses.add(leaver.respond(error));
    }
    if (!leaving.isEmpty()) {
      group.remove(leaving, delta);
    }
    return new Left(responses);
  }
}
