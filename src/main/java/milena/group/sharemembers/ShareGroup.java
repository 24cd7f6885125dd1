package milena.group.sharemembers;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import milena.common.TopicIdPartition;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupMembers;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Acknowledged;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.Deadlines;
import milena.group.sharemembers.ShareRequest.DeleteStates;
import milena.group.sharemembers.ShareRequest.Describe;
import milena.group.sharemembers.ShareRequest.Heartbeat;
import milena.group.sharemembers.ShareRequest.ResetOffsets;
import milena.group.sharemembers.ShareRequest.StatesCreated;
import milena.group.sharemembers.ShareRequest.StatesDeleted;
import milena.group.sharemembers.ShareResponse.Deletion;
import milena.group.sharemembers.ShareResponse.Described;
import milena.group.sharemembers.ShareResponse.DescribedMember;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The members of a share group: a deterministic, single-threaded state machine.
 *
 * <p>The deadlines are lost with the coordinator, and {@link #recovered} sets them anew.
 *
 * @param <A> how the caller addresses a reply
 */
public final class ShareGroup<A> implements GroupMembers<A> {
  private final ShareGroupState state = new ShareGroupState();
  private final Deadlines sessions = new Deadlines();
  private final Heartbeats heartbeats;

  public ShareGroup(ShareConfig config) {
    this.heartbeats = new Heartbeats(config, sessions);
  }

  // State -----------------------------------------------------------------------------------

  @Override
  public GroupType type() {
    return GroupType.SHARE;
  }

  @Override
  public String protocolType() {
    return "share";
  }

  @Override
  public String stateName() {
    return isEmpty() ? "Empty" : "Stable";
  }

  @Override
  public boolean isEmpty() {
    return state.members().isEmpty();
  }

  /** An empty group stays until somebody deletes it, since the share coordinator has its state. */
  @Override
  public boolean isVacant() {
    return isEmpty() && !isStored();
  }

  @Override
  public boolean isStored() {
    return state.isStored();
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return state.subscribedTopics().contains(topic);
  }

  // Requests --------------------------------------------------------------------------------

  @Override
  public void decide(GroupRequest request, A from, GroupTurn<A> turn) {
    turn.reply(from, answer(request, new Draft(state, turn), turn));
  }

  private GroupResponse answer(GroupRequest request, Draft draft, GroupTurn<A> turn) {
    if (request instanceof Heartbeat heartbeat) {
      return heartbeats.decide(heartbeat, draft, turn);
    }
    if (request instanceof Join join) {
      return Joined.failed(Errors.INCONSISTENT_GROUP_PROTOCOL, join.memberId());
    }
    if (request instanceof ResetOffsets reset && isEmpty()) {
      if (!reset.partitions().isEmpty()) {
        draft.create();
      }
      return heartbeats.ask(reset.partitions(), draft, turn);
    }
    if (!isStored()) {
      return new Refused(Errors.GROUP_ID_NOT_FOUND);
    }
    if (request instanceof Describe) {
      return describe();
    }
    if (request instanceof StatesCreated created) {
      draft.initialized(created.partitions());
      return new Acknowledged();
    }
    if (request instanceof StatesDeleted deleted) {
      draft.deleted(deleted.topics());
      return new Acknowledged();
    }
    if (request instanceof DeleteStates delete && isEmpty()) {
      return deleteStates(delete, draft, turn);
    }
    boolean isAboutStates = request instanceof ResetOffsets || request instanceof DeleteStates;
    return isAboutStates
        ? new Refused(Errors.NON_EMPTY_GROUP)
        : Refused.by(GroupType.SHARE, request);
  }

  private Described describe() {
    List<DescribedMember> members = new ArrayList<>();
    state
        .members()
        .forEach(
            (id, member) ->
                members.add(
                    new DescribedMember(
                        id,
                        state.assignment(id).epoch(),
                        member,
                        state.assignment(id).assigned().keySet())));
    return new Described(
        stateName(), state.epoch(), state.targetEpoch(), members, state.initialized());
  }

  /** Also deletes again what may be left of an earlier deletion. */
  private Deletion deleteStates(DeleteStates request, Draft draft, GroupTurn<A> turn) {
    Set<Uuid> topics = new HashSet<>(state.topics().keySet());
    topics.removeIf(id -> request.topics() != null && !request.topics().contains(id));
    Set<TopicIdPartition> partitions = new HashSet<>();
    for (Uuid id : topics) {
      GroupTopic topic = turn.topics().find(id);
      for (int k = 0; topic != null && k < topic.partitions(); k++) {
        partitions.add(new TopicIdPartition(id, k));
      }
    }
    draft.delete(topics);
    return new Deletion(partitions);
  }

  // Offsets are in the share coordinator's states ---------------------------------------------

  @Override
  public Errors checkCommit(CommitOffsets commit, boolean inTransaction, GroupTurn<A> turn) {
    return Errors.GROUP_ID_NOT_FOUND;
  }

  @Override
  public Errors checkFetch(FetchOffsets fetch) {
    return Errors.GROUP_ID_NOT_FOUND;
  }

  @Override
  public boolean allowsOffsetDeletion() {
    return false;
  }

  @Override
  public Optional<ToLongFunction<CommittedOffset>> retentionStart() {
    return Optional.empty();
  }

  // Time ------------------------------------------------------------------------------------

  @Override
  public long nextDeadlineMs() {
    return sessions.nextMs();
  }

  @Override
  public void tick(GroupTurn<A> turn) {
    List<String> silent = sessions.expire(turn.nowMs());
    if (!silent.isEmpty()) {
      new Draft(state, turn).remove(silent);
    }
  }

  @Override
  public void prolongSessions(long byMs) {
    sessions.prolong(byMs);
  }

  // Storage ---------------------------------------------------------------------------------

  @Override
  public List<GroupEvent> removal() {
    return state.removal();
  }

  @Override
  public void apply(GroupEvent event) {
    if (event instanceof ShareEvent changed) {
      state.apply(changed);
      heartbeats.changed();
    }
  }

  @Override
  public void recovered(GroupTurn<A> turn) {
    heartbeats.forget();
    sessions.clear();
    int sessionMs = turn.setting("share.session.timeout.ms");
    state.members().keySet().forEach(id -> sessions.set(id, turn.nowMs() + sessionMs));
  }
}
