package milena.group.classic;

import milena.common.TaggedField;
import milena.group.message.GroupResponse.Described;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.protocol.Errors;

/** Describes a group as DescribeGroups shows it. */
record ClassicDescription<A>(Membership<A> members, Generation<A> generation, ClassicState state) {

  Described describe() {
    return new Described(
        Errors.NONE,
        state.displayName(),
        generation.protocolType() == null ? "" : generation.protocolType(),
        state == ClassicState.STABLE ? generation.protocolName() : "",
        members.all().stream().map(this::describe).toList());
  }

  private DescribedGroupMember describe(Member<A> member) {
    DescribedGroupMember described =
        new DescribedGroupMember()
            .setMemberId(member.id())
            .setGroupInstanceId(member.instanceId())
            .setClientId(member.clientId())
            .setClientHost(member.clientHost())
            .setMemberAssignment(member.assignment());
    if (state == ClassicState.STABLE) {
      described.setMemberMetadata(member.metadata(generation.protocolName()));
    } else if (isAwaited(member)) {
      TaggedField.AWAITED_MEMBER.put(described);
    }
    return described;
  }

  private boolean isAwaited(Member<A> member) {
    return switch (state) {
      case PREPARING_REBALANCE -> member.joining == null;
      case COMPLETING_REBALANCE -> member.syncing == null && members.isLeader(member.id());
      default -> false;
    };
  }
}
