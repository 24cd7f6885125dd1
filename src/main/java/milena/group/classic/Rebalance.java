package milena.group.classic;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.message.ChangeCause;
import milena.group.message.Deadlines;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupTurn;
import org.apache.kafka.common.protocol.Errors;

/**
 * Moves the group from one generation to the next. Holds the state, the members to wait for, and
 * the deadlines.
 *
 * <pre>
 *          join                  all joined, or time is up            leader's assignment stored
 *   EMPTY ------> PREPARING_REBALANCE ------------> COMPLETING_REBALANCE ------------> STABLE
 *     ^               |        ^                            |                            |
 *     +---------------+        +----------------------------+----------------------------+
 *        none is left              a member joins, changes, leaves or dies
 * </pre>
 */
final class Rebalance<A> {
  private static final long NEVER = Member.NEVER;

  private final ClassicConfig config;
  private final Membership<A> members;
  private final Generation<A> generation;

  private ClassicState state = ClassicState.EMPTY;
  private long stateSinceMs = -1;

  /** Member ids that clients must still join with (KIP-394). */
  private final Deadlines pending = new Deadlines();

  /** Members of this generation that have not synced. */
  private final Set<String> unsynced = new HashSet<>();

  /** When the group continues without members that have not joined. */
  private long joinDeadlineMs = NEVER;

  /** When the group removes members that have not synced. */
  private long syncDeadlineMs = NEVER;

  /** Whether an empty group starts its first rebalance, which waits for more members. */
  private boolean isInitial;

  private boolean admittedSinceDeadlineSet;
  private long initialRemainingMs;

  Rebalance(ClassicConfig config, Membership<A> members, Generation<A> generation) {
    this.config = config;
    this.members = members;
    this.generation = generation;
  }

  ClassicState state() {
    return state;
  }

  long stateSinceMs() {
    return stateSinceMs;
  }

  // Pending members -------------------------------------------------------------------------

  /** Whether the group is empty and expects no new member. */
  boolean isVacant() {
    return members.isEmpty() && pending.isEmpty() && state == ClassicState.EMPTY;
  }

  /** Whether this id was assigned to a client that has not joined with it yet. */
  boolean isPending(String id) {
    return pending.has(id);
  }

  void addPending(String id, long untilMs) {
    pending.set(id, untilMs);
  }

  void forget(String id) {
    pending.remove(id);
    unsynced.remove(id);
  }

  /** Removes a member, if present, and responds to its parked requests. */
  void remove(String id, Function<Member<A>, MemberChange> why, GroupTurn<A> turn) {
    Member<A> removed = members.remove(id);
    forget(id);
    if (removed != null) {
      turn.note(why.apply(removed));
      removed.rejectParked(Errors.UNKNOWN_MEMBER_ID, "", turn);
    }
  }

  void replaced(String oldId, String newId) {
    if (unsynced.remove(oldId)) {
      unsynced.add(newId);
    }
  }

  void admit(Member<A> member, String itsProtocolType) {
    if (members.isEmpty()) {
      generation.begin(itsProtocolType);
    }
    if (state == ClassicState.PREPARING_REBALANCE && isInitial) {
      admittedSinceDeadlineSet = true;
    }
    members.add(member);
    pending.remove(member.id());
  }

  /** Parks a join until the generation is complete, and responds to the member's earlier join. */
  void park(Member<A> member, A join, GroupTurn<A> turn) {
    if (member.joining != null) {
      turn.reply(member.joining, Joined.failed(Errors.REBALANCE_IN_PROGRESS, member.id()));
    }
    members.setJoining(member, join);
  }

  long nextDeadlineMs() {
    return Math.min(pending.nextMs(), Math.min(joinDeadlineMs, syncDeadlineMs));
  }

  // The joins -------------------------------------------------------------------------------

  /** Starts a rebalance after a change, or continues the current one. */
  void startOrComplete(GroupTurn<A> turn) {
    if (state == ClassicState.PREPARING_REBALANCE) {
      completeIfAllJoined(turn);
    } else {
      start(turn);
    }
  }

  private void start(GroupTurn<A> turn) {
    if (state == ClassicState.COMPLETING_REBALANCE) {
      for (Member<A> member : members.all()) {
        member.assign(Member.NOTHING);
        if (member.syncing != null) {
          turn.reply(member.syncing, Synced.failed(Errors.REBALANCE_IN_PROGRESS));
          member.syncing = null;
          member.extendSession(turn.nowMs());
        }
      }
    }
    unsynced.clear();
    syncDeadlineMs = NEVER;
    isInitial = state == ClassicState.EMPTY;
    enter(ClassicState.PREPARING_REBALANCE, turn);
    int delayMs = config.initialRebalanceDelayMs();
    if (isInitial && delayMs == 0) {
      completeJoins(turn);
    } else if (isInitial) {
      admittedSinceDeadlineSet = false;
      initialRemainingMs = Math.max(members.rebalanceTimeoutMs() - delayMs, 0);
      joinDeadlineMs = turn.nowMs() + delayMs;
    } else {
      joinDeadlineMs = turn.nowMs() + members.rebalanceTimeoutMs();
      completeIfAllJoined(turn);
    }
  }

  /** Completes the join phase if all members have joined. */
  void completeIfAllJoined(GroupTurn<A> turn) {
    if (state == ClassicState.PREPARING_REBALANCE
        && !isInitial
        && pending.isEmpty()
        && members.allJoining()) {
      completeJoins(turn);
    }
  }

  /** Continues with the members that have joined. Static members stay even if they are late. */
  private void completeJoins(GroupTurn<A> turn) {
    for (Member<A> member : members.snapshot()) {
      if (member.joining == null && !member.isStatic()) {
        members.remove(member.id());
        turn.note(member.late(ChangeCause.REBALANCE_TIMEOUT));
      }
    }
    if (!members.isEmpty() && !members.electJoinedLeader()) {
      // Only static members are left, and none has joined. Wait: their sessions will expire if they
      // are dead.
      isInitial = false;
      joinDeadlineMs = turn.nowMs() + members.rebalanceTimeoutMs();
      return;
    }
    joinDeadlineMs = NEVER;
    isInitial = false;
    generation.next();
    unsynced.clear();
    if (members.isEmpty()) {
      enter(ClassicState.EMPTY, turn);
      turn.write(new MembershipStored(current()));
      return;
    }
    enter(ClassicState.COMPLETING_REBALANCE, turn);
    syncDeadlineMs = turn.nowMs() + members.rebalanceTimeoutMs();
    for (Member<A> member : members.all()) {
      if (member.joining != null) {
        boolean leads = members.isLeader(member.id());
        turn.reply(member.joining, generation.joined(member, leads, members.leader(), false));
        members.setJoining(member, null);
      }
      member.isNew = false;
      member.extendSession(turn.nowMs());
      unsynced.add(member.id());
    }
  }

  // The syncs -------------------------------------------------------------------------------

  /** Parks a sync. The leader's sync contains the assignment and completes all others. */
  void sync(Member<A> member, Map<String, byte[]> assignments, A from, GroupTurn<A> turn) {
    if (member.syncing != null) {
      turn.reply(member.syncing, Synced.failed(Errors.REBALANCE_IN_PROGRESS));
    }
    member.syncing = from;
    synced(member);
    if (!members.isLeader(member.id())) {
      return;
    }
    Function<Member<A>, byte[]> given = m -> assignments.getOrDefault(m.id(), Member.NOTHING);
    turn.write(
        new MembershipStored(
            generation.toMetadata(generation.protocolName(), given, turn.wallMs())));
    for (Member<A> waiting : members.all()) {
      if (waiting.syncing != null) {
        turn.reply(waiting.syncing, generation.synced(given.apply(waiting)));
        waiting.syncing = null;
        waiting.extendSession(turn.nowMs());
      }
    }
  }

  void synced(Member<A> member) {
    unsynced.remove(member.id());
    if (unsynced.isEmpty()) {
      syncDeadlineMs = NEVER;
    }
  }

  // Time ------------------------------------------------------------------------------------

  /** Drops pending members whose time to join is over. */
  void expirePending(GroupTurn<A> turn) {
    if (!pending.expire(turn.nowMs()).isEmpty()) {
      completeIfAllJoined(turn);
    }
  }

  void tick(GroupTurn<A> turn) {
    if (joinDeadlineMs <= turn.nowMs()) {
      if (isInitial && admittedSinceDeadlineSet && initialRemainingMs > 0) {
        long delayMs = Math.min(config.initialRebalanceDelayMs(), initialRemainingMs);
        admittedSinceDeadlineSet = false;
        initialRemainingMs -= delayMs;
        joinDeadlineMs = turn.nowMs() + delayMs;
      } else {
        completeJoins(turn);
      }
    }
    if (syncDeadlineMs <= turn.nowMs()) {
      for (String id : unsynced) {
        Member<A> removed = members.remove(id);
        if (removed != null) {
          turn.note(removed.late(ChangeCause.SYNC_TIMEOUT));
        }
      }
      start(turn);
    }
  }

  // Stored state --------------------------------------------------------------------------

  /** The members and what they have, with the protocol that they would elect now. */
  GroupMetadata current() {
    String protocol = members.isEmpty() ? null : members.elect();
    return generation.toMetadata(protocol, Member::assignment, stateSinceMs);
  }

  void apply(GroupMetadata stored) {
    generation.apply(stored);
    stateSinceMs = stored.stateSinceMs();
    state = stored.members().isEmpty() ? ClassicState.EMPTY : ClassicState.STABLE;
  }

  void applyRemoved() {
    generation.applyRemoved();
    state = ClassicState.EMPTY;
    stateSinceMs = -1;
    pending.clear();
    unsynced.clear();
    joinDeadlineMs = NEVER;
    syncDeadlineMs = NEVER;
  }

  // -----------------------------------------------------------------------------------------

  private void enter(ClassicState next, GroupTurn<A> turn) {
    state = next;
    stateSinceMs = turn.wallMs();
  }
}
