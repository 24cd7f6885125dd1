package milena.group.classic;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Synced;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.Errors;

/** Holds the group's current generation, as it is sent to members and stored. */
final class Generation<A> {
  private final Membership<A> members;
  private int number;
  private String protocolType;
  private String protocolName;
  private boolean isStored;
  private Optional<Set<String>> subscribedTopics = Optional.empty();

  Generation(Membership<A> members) {
    this.members = members;
  }

  int number() {
    return number;
  }

  /** Null in a group that never had a member. */
  String protocolType() {
    return protocolType;
  }

  /** Null while there is no member. */
  String protocolName() {
    return protocolName;
  }

  /** Whether the journal has a generation of the group. */
  boolean isStored() {
    return isStored;
  }

  /** The subscribed topics; empty when they can't be read. */
  Optional<Set<String>> subscribedTopics() {
    return subscribedTopics;
  }

  /** The group's first member sets the protocol type. */
  void begin(String itsProtocolType) {
    protocolType = itsProtocolType;
  }

  /** Starts the next generation with the current members, which elect a protocol. */
  void next() {
    number++;
    protocolName = members.isEmpty() ? null : members.elect();
    readSubscriptions();
  }

  /** The response to a member's join. */
  Joined joined(Member<A> member, boolean withMembers, String leader, boolean skipAssignment) {
    List<JoinGroupResponseMember> told =
        !withMembers
            ? List.of()
            : members.all().stream()
                .map(
                    m ->
                        new JoinGroupResponseMember()
                            .setMemberId(m.id())
                            .setGroupInstanceId(m.instanceId())
                            .setMetadata(m.metadata(protocolName)))
                .toList();
    return new Joined(
        Errors.NONE, member.id(), number, protocolType, protocolName, leader, told, skipAssignment);
  }

  /** The response to a member's sync. */
  Synced synced(byte[] assignment) {
    return new Synced(Errors.NONE, protocolType, protocolName, assignment);
  }

  /**
   * The metadata to store.
   *
   * @param assignment what each member gets
   * @param sinceMs when the group entered its state
   */
  GroupMetadata toMetadata(String protocol, Function<Member<A>, byte[]> assignment, long sinceMs) {
    return new GroupMetadata(
        protocolType,
        number,
        protocol,
        members.leader(),
        sinceMs,
        members.all().stream().map(m -> m.toMetadata(protocol, assignment.apply(m))).toList());
  }

  void apply(GroupMetadata stored) {
    isStored = true;
    number = stored.generation();
    protocolType = stored.protocolType();
    protocolName = stored.protocolName();
  }

  void applyRemoved() {
    isStored = false;
    number = 0;
    protocolType = null;
    protocolName = null;
    subscribedTopics = Optional.empty();
  }

  void readSubscriptions() {
    subscribedTopics =
        SubscribedTopics.CONSUMER_PROTOCOL_TYPE.equals(protocolType)
            ? SubscribedTopics.of(
                members.all().stream().map(m -> m.metadata(protocolName)).toList())
            : Optional.empty();
  }
}
