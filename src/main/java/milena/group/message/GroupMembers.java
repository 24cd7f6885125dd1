package milena.group.message;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import org.apache.kafka.common.protocol.Errors;

/**
 * Manages a group's members according to one rebalance protocol. Each of Kafka's group types
 * implements it; the committed offsets are the same for all types.
 *
 * @param <A> how the caller addresses a reply
 */
public interface GroupMembers<A> {

  GroupType type();

  /** Null in a group that never had a member. */
  String protocolType();

  /** The group's state as ListGroups shows it. */
  String stateName();

  /** Whether the group is in state Empty, in which it may be deleted. */
  boolean isEmpty();

  /** Whether the group is empty and expects no new member either. */
  boolean isVacant();

  /** Whether members still wait for their assignment after a change. */
  boolean isRebalancing();

  /** The generation, or the group epoch. */
  int epoch();

  /** Whether the journal holds anything about the members. */
  boolean isStored();

  /** Whether members read this topic, or may read it as far as the coordinator can tell. */
  boolean isSubscribedTo(String topic);

  /**
   * Decides a request of a member or about members. Rejects with GROUP_ID_NOT_FOUND what is for
   * another group type.
   */
  void decide(GroupRequest request, A from, GroupTurn<A> turn);

  /**
   * NONE if the sender may commit offsets now. A member's commit also extends its session, except
   * in a transaction.
   */
  Errors checkCommit(CommitOffsets commit, boolean inTransaction, GroupTurn<A> turn);

  /** NONE if the sender may read offsets now. */
  Errors checkFetch(FetchOffsets fetch);

  /** Whether offsets of topics without a subscription may be deleted now. */
  boolean allowsOffsetDeletion();

  /** The time from which an offset's retention counts; empty while no offset may expire. */
  Optional<ToLongFunction<CommittedOffset>> retentionStart();

  /** When {@link #tick} must run next; Long.MAX_VALUE for never. */
  long nextDeadlineMs();

  /** Handles all deadlines that have passed. */
  void tick(GroupTurn<A> turn);

  /** Extends all sessions by the time in which the coordinator could receive no heartbeats. */
  void prolongSessions(long byMs);

  /** The events that remove all that is stored about the members. */
  List<GroupEvent> removal();

  /**
   * Applies an event; ignores events about offsets and about other group types. Any earlier event
   * may be missing, because compaction has removed it. All events of a turn come here after the
   * turn, also those that the members have applied by themselves already.
   */
  void apply(GroupEvent event);

  /**
   * Takes over the state that is never stored, after {@link #recovered}.
   *
   * @param former the same group's members, from which these were rebuilt; of any kind
   */
  default void inherit(GroupMembers<A> former) {}

  /** Starts the members' sessions after all stored events have been applied. */
  void recovered(GroupTurn<A> turn);
}
