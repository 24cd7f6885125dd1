package milena.broker.group;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.broker.logging.DecisionLog;
import milena.common.Amounts;
import milena.group.Group;
import milena.group.message.GroupNotice;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.MemberName;
import milena.group.message.GroupNotice.OffsetsDropped;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupTurn;
import milena.group.modern.MemberHeartbeat;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Logs the notices of a group's turn, and adds them to its history. It is made after the turn and
 * published when the turn is committed, so a decision that is undone leaves no line.
 *
 * @param isRebalancing like the following components, describes the group after the turn
 */
record GroupReport(
    String groupId, GroupTurn<?> turn, boolean isRebalancing, boolean isEmpty, int epoch) {

  /** These are steps of the protocol. */
  private static final Set<Errors> ROUTINE =
      Set.of(Errors.NONE, Errors.MEMBER_ID_REQUIRED, Errors.REBALANCE_IN_PROGRESS);

  static GroupReport of(String groupId, GroupTurn<?> turn, Group<?> group) {
    return new GroupReport(
        groupId, turn, group.isRebalancing(), !group.hasMembers(), group.epoch());
  }

  /**
   * @param wasRebalancing whether the history may have a rebalance in progress
   */
  void publish(RebalanceHistories histories, boolean wasRebalancing) {
    boolean hasChanged = false;
    for (GroupNotice notice : turn.notices()) {
      if (notice instanceof MemberChange change) {
        publish(change, histories);
        hasChanged |= change.cause().rebalances();
      } else if (notice instanceof OffsetsDropped dropped) {
        log(dropped);
      } else {
        DecisionLog.EXPIRED_GROUPS.log(
            "Deleted group {}: it has neither members nor committed offsets.", groupId);
      }
    }
    if (!isRebalancing && (wasRebalancing || hasChanged)) {
      histories.change(groupId, history -> history.end(turn.nowMs())).ifPresent(this::logEnd);
    }
  }

  private void publish(MemberChange change, RebalanceHistories histories) {
    boolean removes = change.cause().removesMember();
    DecisionLog log = removes ? DecisionLog.REMOVED_MEMBERS : DecisionLog.REBALANCES;
    if (!change.cause().rebalances()) {
      log.log("Group {} does not rebalance: {}.", groupId, change.text());
      return;
    }
    MemberChange known =
        histories.change(
            groupId, history -> history.add(change, isEmpty, turn.wallMs(), turn.nowMs()));
    log.log(
        removes ? "Group {} removed a member and rebalances: {}." : "Group {} rebalances: {}.",
        groupId,
        known.text());
  }

  private void logEnd(long durationMs) {
    DecisionLog.REBALANCES.log(
        "Group {} is {} in generation {}, after a rebalance of {} ms.",
        groupId,
        isEmpty ? "empty" : "stable",
        epoch,
        durationMs);
  }

  private void log(OffsetsDropped dropped) {
    Map<String, Set<Integer>> byTopic = new TreeMap<>();
    for (TopicPartition each : dropped.partitions()) {
      byTopic.computeIfAbsent(each.topic(), any -> new TreeSet<>()).add(each.partition());
    }
    byTopic.forEach(
        (topic, partitions) ->
            DecisionLog.REMOVED_OFFSETS.log(
                "Deleted the committed offsets of group {} for {}: {}.",
                groupId,
                Amounts.firstOf(partitions.stream().map(each -> topic + "-" + each).toList()),
                dropped.why()));
  }

  /** Logs the response if it rejects a member's join, or its heartbeat in a newer protocol. */
  static void logIfRejected(String groupId, GroupRequest request, GroupResponse response) {
    Errors error =
        response instanceof Rejected rejected
            ? rejected.error()
            : response instanceof Joined joined ? joined.error() : Errors.NONE;
    if (ROUTINE.contains(error)) {
      return;
    }
    if (request instanceof Join join) {
      logRejected(
          groupId,
          new MemberName(join.memberId(), join.instanceId(), join.clientId(), join.clientHost()),
          error);
    } else if (request instanceof MemberHeartbeat<?, ?> heartbeat) {
      logRejected(groupId, heartbeat.sender(), error);
    }
  }

  private static void logRejected(String groupId, MemberName member, Errors error) {
    DecisionLog.REJECTED_MEMBERS.log("Group {} rejected {} with {}.", groupId, member, error);
  }
}
