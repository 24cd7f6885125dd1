package milena.group.classic;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.group.message.ChangeCause;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.GroupRemoved;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupMembers;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupMetadata.MemberMetadata;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import org.apache.kafka.common.protocol.Errors;

/**
 * Implements the classic group protocol as a deterministic, single-threaded state machine. Joins
 * and syncs that can't be completed yet are parked with their reply address.
 *
 * <p>Phase, parked requests and deadlines change as requests are decided, and are lost with the
 * coordinator. Stored state changes only in {@link #apply}. After a turn with events, the caller
 * must apply them before the group decides the next request.
 *
 * <p>{@link ClassicState} describes the phases, {@link Rebalance} moves between them, and {@link
 * JoinDecisions} decides joins.
 *
 * @param <A> how the caller addresses a reply
 */
public final class ClassicGroup<A> implements GroupMembers<A> {
  private final Membership<A> members = new Membership<>();
  private final Generation<A> generation = new Generation<>(members);
  private final Rebalance<A> rebalance;
  private final JoinDecisions<A> admission;
  private final LeaveDecisions<A> departures;

  public ClassicGroup(ClassicConfig config) {
    this.rebalance = new Rebalance<>(config, members, generation);
    this.admission = new JoinDecisions<>(config, members, generation, rebalance);
    this.departures = new LeaveDecisions<>(members, rebalance);
  }

  // State -----------------------------------------------------------------------------------

  private ClassicState state() {
    return rebalance.state();
  }

  @Override
  public GroupType type() {
    return GroupType.CLASSIC;
  }

  @Override
  public String protocolType() {
    return generation.protocolType();
  }

  @Override
  public String stateName() {
    return state().displayName();
  }

  @Override
  public boolean isEmpty() {
    return state() == ClassicState.EMPTY;
  }

  @Override
  public boolean isVacant() {
    return rebalance.isVacant();
  }

  @Override
  public boolean isStored() {
    return generation.isStored();
  }

  @Override
  public boolean isRebalancing() {
    return !isEmpty() && state() != ClassicState.STABLE;
  }

  @Override
  public int epoch() {
    return generation.number();
  }

  private boolean usesConsumerProtocol() {
    return SubscribedTopics.CONSUMER_PROTOCOL_TYPE.equals(protocolType());
  }

  /** A consumer group with unreadable subscriptions counts as subscribed to every topic. */
  @Override
  public boolean isSubscribedTo(String topic) {
    return generation
        .subscribedTopics()
        .map(topics -> topics.contains(topic))
        .orElse(usesConsumerProtocol());
  }

  @Override
  public boolean allowsOffsetDeletion() {
    return isEmpty() || usesConsumerProtocol();
  }

  @Override
  public Optional<ToLongFunction<CommittedOffset>> retentionStart() {
    if (protocolType() != null && isEmpty()) {
      // An administrator may have committed an offset since the group became empty.
      long emptySinceMs = rebalance.stateSinceMs();
      return Optional.of(offset -> Math.max(emptySinceMs, offset.commitTimestampMs()));
    }
    boolean knowsSubscriptions =
        state() == ClassicState.STABLE
            && usesConsumerProtocol()
            && generation.subscribedTopics().isPresent();
    return protocolType() == null || knowsSubscriptions
        ? Optional.of(CommittedOffset::commitTimestampMs)
        : Optional.empty();
  }

  @Override
  public long nextDeadlineMs() {
    long next = rebalance.nextDeadlineMs();
    for (Member<A> member : members.all()) {
      next = Math.min(next, member.sessionDeadlineMs);
    }
    return next;
  }

  // Requests --------------------------------------------------------------------------------

  @Override
  public void decide(GroupRequest request, A from, GroupTurn<A> turn) {
    if (request instanceof Heartbeat heartbeat) {
      turn.reply(from, new HeartbeatAccepted(heartbeat(heartbeat, turn.nowMs())));
    } else if (request instanceof Join join) {
      admission.join(join, from, turn);
    } else if (request instanceof Sync sync) {
      sync(sync, from, turn);
    } else if (request instanceof Leave leave) {
      departures.leave(leave, from, turn);
    } else if (request instanceof Describe describe && describe.type() == type()) {
      turn.reply(from, new ClassicDescription<>(members, generation, state()).describe());
    } else {
      turn.reply(from, new Rejected(Errors.GROUP_ID_NOT_FOUND));
    }
  }

  private void sync(Sync sync, A from, GroupTurn<A> turn) {
    Errors error = check(sync.memberId(), sync.instanceId(), sync.generation());
    if (error != Errors.NONE) {
      turn.reply(from, Synced.failed(error));
    } else if (differ(sync.protocolType(), protocolType())
        || differ(sync.protocolName(), generation.protocolName())) {
      turn.reply(from, Synced.failed(Errors.INCONSISTENT_GROUP_PROTOCOL));
    } else {
      Member<A> member = members.find(sync.memberId());
      switch (state()) {
        case PREPARING_REBALANCE -> turn.reply(from, Synced.failed(Errors.REBALANCE_IN_PROGRESS));
        case COMPLETING_REBALANCE -> rebalance.sync(member, sync.assignments(), from, turn);
        case STABLE -> {
          rebalance.synced(member);
          turn.reply(from, generation.synced(member.assignment()));
        }
        case EMPTY -> throw new IllegalStateException("An empty group has a member");
      }
    }
  }

  private Errors heartbeat(Heartbeat heartbeat, long nowMs) {
    Errors error = check(heartbeat.memberId(), heartbeat.instanceId(), heartbeat.generation());
    if (error != Errors.NONE) {
      return error;
    }
    members.find(heartbeat.memberId()).extendSession(nowMs);
    return state() == ClassicState.PREPARING_REBALANCE ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
  }

  @Override
  public Errors checkCommit(CommitOffsets commit, boolean inTransaction, GroupTurn<A> turn) {
    if (commit.generation() < 0 && state() == ClassicState.EMPTY) {
      return Errors.NONE;
    }
    boolean isMember =
        commit.generation() >= 0 || !commit.memberId().isEmpty() || commit.instanceId() != null;
    if (!isMember) {
      // Older producers can't say for which member they commit.
      return inTransaction ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }
    Errors error = check(commit.memberId(), commit.instanceId(), commit.generation());
    if (error != Errors.NONE || inTransaction) {
      return error;
    }
    if (state() == ClassicState.COMPLETING_REBALANCE) {
      // The member has no assignment yet: it commits offsets of the previous generation.
      return Errors.REBALANCE_IN_PROGRESS;
    }
    members.find(commit.memberId()).extendSession(turn.nowMs());
    return Errors.NONE;
  }

  /** Any client may read the offsets of a classic group. */
  @Override
  public Errors checkFetch(FetchOffsets fetch) {
    return Errors.NONE;
  }

  // Time ------------------------------------------------------------------------------------

  @Override
  public void tick(GroupTurn<A> turn) {
    rebalance.expirePending(turn);
    boolean anyDied = false;
    for (Member<A> member : members.snapshot()) {
      if (member.sessionDeadlineMs <= turn.nowMs()) {
        if (member.isExcusedFromHeartbeats()) {
          member.sessionDeadlineMs = Member.NEVER;
        } else {
          rebalance.remove(member.id(), Member::expired, turn);
          anyDied = true;
        }
      }
    }
    if (anyDied) {
      rebalance.startOrComplete(turn);
    }
    rebalance.tick(turn);
  }

  @Override
  public void prolongSessions(long byMs) {
    for (Member<A> member : members.all()) {
      if (member.sessionDeadlineMs != Member.NEVER) {
        member.sessionDeadlineMs += byMs;
      }
    }
  }

  // Stored state ----------------------------------------------------------------------------

  @Override
  public List<GroupEvent> removal() {
    return isStored() ? List.of(new GroupRemoved()) : List.of();
  }

  @Override
  public void apply(GroupEvent event) {
    if (event instanceof MembershipStored membership) {
      apply(membership.metadata());
    } else if (event instanceof GroupRemoved) {
      members.retain(Set.of());
      rebalance.applyRemoved();
    }
  }

  private void apply(GroupMetadata group) {
    Set<String> ids = new HashSet<>();
    group.members().forEach(metadata -> ids.add(metadata.memberId()));
    members.retain(ids);
    for (MemberMetadata metadata : group.members()) {
      Member<A> member = members.find(metadata.memberId());
      if (member != null && member.isAsStored(metadata, group.protocolName())) {
        member.assign(metadata.assignment());
      } else {
        members.remove(metadata.memberId());
        members.add(new Member<>(metadata, group.protocolName()));
      }
    }
    members.lead(group.leader());
    rebalance.apply(group);
  }

  /**
   * A group above a lowered size limit also rebalances, which removes the excess members. So does
   * one without a leader: its members come from a consumer group.
   */
  @Override
  public void recovered(GroupTurn<A> turn) {
    members.all().forEach(m -> m.extendSession(turn.nowMs()));
    generation.readSubscriptions();
    boolean hasNoLeader = !members.isEmpty() && members.leader() == null;
    if (hasNoLeader) {
      members.lead(members.all().iterator().next().id());
    }
    if (hasNoLeader || admission.isOverfull()) {
      turn.note(new MemberChange(ChangeCause.RELOADED, null, null));
      rebalance.startOrComplete(turn);
    }
  }

  // Upgrade ---------------------------------------------------------------------------------

  /** The members and what they have, also between two generations. */
  public GroupMetadata current() {
    return rebalance.current();
  }

  /** Responds to all parked requests, so that the members join the group that takes over. */
  public void interrupt(GroupTurn<A> turn) {
    members.all().forEach(m -> m.rejectParked(Errors.REBALANCE_IN_PROGRESS, m.id(), turn));
  }

  private Errors check(String memberId, String instanceId, int itsGeneration) {
    Errors error = members.check(memberId, instanceId);
    return error == Errors.NONE && itsGeneration != generation.number()
        ? Errors.ILLEGAL_GENERATION
        : error;
  }

  private static boolean differ(String requested, String known) {
    return requested != null && known != null && !requested.equals(known);
  }
}
