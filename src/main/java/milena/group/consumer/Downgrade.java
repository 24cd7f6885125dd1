package milena.group.consumer;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map.Entry;
import java.util.Set;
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
    if (isDue(state, config)) {
      write(state, turn);
    }
  }

  private static boolean isDue(ConsumerState state, ConsumerConfig config) {
    return config.migration().allowsDowngrade()
        && !state.members().isEmpty()
        && state.members().size() <= config.maxClassicSize()
        && state.members().values().stream().allMatch(ConsumerMember::isClassic)
        && !commonProtocols(state).isEmpty();
  }

  private static Set<String> commonProtocols(ConsumerState state) {
    Set<String> common = null;
    for (ConsumerMember member : state.members().values()) {
      List<String> names = member.classic().protocols().stream().map(Protocol::name).toList();
      if (common == null) {
        common = new LinkedHashSet<>(names);
      } else {
        common.retainAll(names);
      }
    }
    return common;
  }

  private static void write(ConsumerState state, GroupTurn<?> turn) {
    String protocol = commonProtocols(state).iterator().next();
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
    byte[] subscription =
        classic.protocols().stream()
            .filter(its -> its.name().equals(protocol))
            .findFirst()
            .orElseThrow()
            .metadata();
    byte[] checked = classic.protocols().get(0).metadata(); // a join reads only the first
    return new MemberMetadata(
        entry.getKey(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.rebalanceTimeoutMs(),
        classic.sessionTimeoutMs(),
        subscription,
        EmbeddedProtocol.writeAssignment(
            state.assignment(entry.getKey()).held(), checked, turn.topics()));
  }
}
