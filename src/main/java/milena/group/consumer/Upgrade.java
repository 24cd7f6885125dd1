package milena.group.consumer;

import static milena.group.message.GroupType.CONSUMER;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig.ConsumerConfig;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.consumer.EmbeddedProtocol.Subscription;
import milena.group.message.GroupEvent;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupMetadata.MemberMetadata;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupTopics;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.CurrentAssignment.State;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpoch;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;

/**
 * Turns a classic group into a consumer group when its first member with the consumer protocol
 * joins. The others keep their partitions, and their generation becomes their epoch.
 */
public final class Upgrade {
  private Upgrade() {}

  /**
   * The events with which the consumer group begins.
   *
   * @return nothing if the group must stay as it is, because its consumers use an assignor of their
   *     own, or because the settings forbid it
   */
  public static List<GroupEvent> of(
      GroupMetadata group, ConsumerConfig config, GroupTopics topics) {
    boolean isAllowed =
        config.migration().allowsUpgrade()
            && EmbeddedProtocol.TYPE.equals(group.protocolType())
            && group.members().size() <= config.maxSize();
    if (!isAllowed && !group.members().isEmpty()) {
      return List.of();
    }
    try {
      return events(group, read(group.members(), topics), topics);
    } catch (RuntimeException e) {
      return List.of(); // the members' assignor can't be replaced
    }
  }

  /** A member of the classic group, and what it may use. */
  private record Inherited(
      MemberMetadata member, Subscription subscription, Set<TopicIdPartition> partitions) {}

  private static List<Inherited> read(List<MemberMetadata> members, GroupTopics topics) {
    List<Inherited> read = new ArrayList<>();
    Set<TopicIdPartition> assigned = new HashSet<>();
    for (MemberMetadata member : members) {
      Inherited inherited =
          new Inherited(
              member,
              EmbeddedProtocol.readSubscription(member.subscription(), topics),
              EmbeddedProtocol.readAssignment(member.assignment(), topics));
      assigned.addAll(inherited.partitions());
      read.add(inherited);
    }
    // A member may still use what it had when it joined, if it has missed its assignment.
    for (Inherited inherited : read) {
      inherited.subscription().owned().stream()
          .filter(assigned::add)
          .forEach(inherited.partitions()::add);
    }
    return read;
  }

  private static List<GroupEvent> events(
      GroupMetadata group, List<Inherited> members, GroupTopics topics) {
    int epoch = Math.max(group.generation(), 1);
    List<GroupEvent> events = new ArrayList<>();
    Set<String> subscribed = new HashSet<>();
    for (Inherited inherited : members) {
      String id = inherited.member().memberId();
      Map<TopicIdPartition, Integer> assigned = new HashMap<>();
      inherited.partitions().forEach(partition -> assigned.put(partition, epoch));
      subscribed.addAll(inherited.subscription().topics());
      events.add(new MemberStored<>(CONSUMER, id, describe(inherited, group.protocolName())));
      events.add(new TargetStored<>(CONSUMER, id, inherited.partitions()));
      events.add(
          new AssignedStored<>(
              CONSUMER,
              id,
              new CurrentAssignment<>(epoch, epoch, State.STABLE, assigned, Map.of())));
    }
    events.add(new EpochStored(CONSUMER, new GroupEpoch(epoch, topics.hash(subscribed))));
    events.add(new TargetEpochStored(CONSUMER, new TargetEpoch(epoch, 0)));
    return events;
  }

  private static ConsumerMember describe(Inherited inherited, String protocolName) {
    MemberMetadata member = inherited.member();
    return new ConsumerMember(
        member.instanceId(),
        inherited.subscription().rackId(),
        member.clientId(),
        member.clientHost(),
        inherited.subscription().topics(),
        null,
        member.rebalanceTimeoutMs(),
        null,
        new ClassicMember(
            member.sessionTimeoutMs(), List.of(new Protocol(protocolName, member.subscription()))));
  }
}
