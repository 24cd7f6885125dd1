package milena.streams.core;

/** Identifies a member of a consumer group in its commits. */
public sealed interface CommittingMember permits GroupMember, ConsumerGroupMember {
  /** The member's id; empty until it has one. */
  String memberId();

  /** The group's generation, or the member's epoch; -1 outside the group. */
  int generation();
}
