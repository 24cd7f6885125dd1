package milena.group.classic;

import java.util.ArrayList;
import java.util.List;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupResponse.Left;
import milena.group.message.GroupTurn;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.protocol.Errors;

/** Decides the LeaveGroup requests of members and administrators. */
record LeaveDecisions<A>(Membership<A> members, Rebalance<A> rebalance) {

  void leave(Leave leave, A from, GroupTurn<A> turn) {
    boolean anyLeft = false;
    List<MemberResponse> left = new ArrayList<>(leave.leavers().size());
    for (Leaver leaver : leave.leavers()) {
      Errors error = leaveOne(leaver, turn);
      anyLeft |= error == Errors.NONE;
      left.add(leaver.respond(error));
    }
    if (anyLeft && rebalance.state() != ClassicState.EMPTY) {
      rebalance.startOrComplete(turn);
    }
    turn.reply(from, new Left(left));
  }

  private Errors leaveOne(Leaver leaver, GroupTurn<A> turn) {
    if (rebalance.isPending(leaver.memberId())) {
      rebalance.forget(leaver.memberId());
      return Errors.NONE;
    }
    String id = leaver.memberId();
    if (id.isEmpty()) {
      id = leaver.instanceId() == null ? null : members.idOf(leaver.instanceId());
    }
    Errors error = id == null ? Errors.UNKNOWN_MEMBER_ID : members.check(id, leaver.instanceId());
    if (error == Errors.NONE) {
      rebalance.remove(id, member -> MemberChange.left(member.name(), leaver.reason()), turn);
    }
    return error;
  }
}
