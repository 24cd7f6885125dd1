package milena.group.consumer;

import java.util.Collection;
import java.util.List;
import java.util.Map.Entry;
import milena.common.config.GroupsConfig.ConsumerConfig;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupMetadata.MemberMetadata;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupTurn;

/**
 * Turns a consumer group into a classic group once no member uses the consumer protocol any more.
 * Members keep their partitions until the classic group has rebalanced.
 */
final class Downgrade {
  private Downgrade() {}

  static void writeIfDue(ConsumerState state, ConsumerConfig config, GroupTurn<?> turn) {
    Collection<ConsumerMember> members = state.members().values();
    if (config.migration().allowsDowngrade()
        && !members.isEmpty()
        && members.size() <= config.maxClassicSize()
        && members.stream().allMatch(ConsumerMember::isClassic)) {
      List<Protocol> agreed = state.agreed(members.iterator().next().classic().protocols(), null);
      if (!agreed.isEmpty()) {
        write(state, agreed.get(0).name(), turn);
      }
    }
  }

  private static void write(ConsumerState state, String protocol, GroupTurn<?> turn) {
    List<MemberMetadata> members =
        state.members().entrySet().stream()
            .map(member -> toMetadata(member, protocol, state, turn))
            .toList();
    state.removal().forEach(turn::write);
    // The generation is the epoch of most members, so that these hear of the rebalance instead of
    // being fenced. Without a leader, the classic group knows that it must rebalance, even after a
    // crash.
    turn.write(
        new MembershipStored(
            new GroupMetadata(
                EmbeddedProtocol.TYPE,
                state.targetEpoch(),
                protocol,
                null,
                turn.wallMs(),
                members)));
  }

  private static MemberMetadata toMetadata(
      Entry<String, ConsumerMember> entry,
      String protocol,
      ConsumerState state,
      GroupTurn<?> turn) {
    ConsumerMember member = entry.getValue();
    ClassicMember classic = member.classic();
    byte[] checked = classic.protocols().get(0).metadata(); // a join reads only the first
    return new MemberMetadata(
        entry.getKey(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.rebalanceTimeoutMs(),
        classic.sessionTimeoutMs(),
        Protocol.find(classic.protocols(), protocol).metadata(),
        EmbeddedProtocol.writeAssignment(
            state.assignment(entry.getKey()).held(), checked, turn.topics()));
  }
}
