package milena.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import milena.group.message.Assignment;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupMembers;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.OffsetAccess;
import milena.group.streams.StreamsEvent.MemberStored;
import milena.group.streams.StreamsEvent.TopologyStored;
import milena.group.streams.StreamsRequest.Describe;
import milena.group.streams.StreamsRequest.Heartbeat;
import milena.group.streams.StreamsRequest.Leave;
import milena.group.streams.StreamsResponse.Described;
import milena.group.streams.StreamsResponse.DescribedMember;
import milena.group.streams.StreamsResponse.Left;
import milena.group.streams.TopologyView.Endpoints;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * The members of a streams group. Nearly everything happens in their heartbeats: a member that has
 * changed, or topics that have, begin a new group epoch; that needs a new target assignment; and
 * each member moves towards its target in its own heartbeats.
 *
 * @param <A> how the caller addresses a reply
 */
public final class StreamsGroup<A> implements GroupMembers<A> {
  private final StreamsConfig config;
  private final StreamsState state = new StreamsState();
  private final OffsetAccess<StreamsMember, Task> offsets = new OffsetAccess<>(state, m -> false);
  private final TopologyView view = new TopologyView(state);
  private final StreamsDeadlines deadlines = new StreamsDeadlines();

  /** The member that has asked to end the application; null if none has. */
  private String endedBy;

  public StreamsGroup(StreamsConfig config) {
    this.config = config;
  }

  @Override
  public GroupType type() {
    return GroupType.STREAMS;
  }

  @Override
  public String protocolType() {
    return "streams";
  }

  @Override
  public String stateName() {
    return state.stateName();
  }

  @Override
  public boolean isEmpty() {
    return state.members().isEmpty();
  }

  @Override
  public boolean isVacant() {
    return isEmpty();
  }

  @Override
  public boolean isStored() {
    return state.isStored();
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return !isEmpty() && state.topology() != null && state.topology().readerOf(topic) != null;
  }

  @Override
  public void decide(GroupRequest request, A from, GroupTurn<A> turn) {
    turn.reply(from, answer(request, turn));
  }

  private GroupResponse answer(GroupRequest request, GroupTurn<A> turn) {
    if (request instanceof Heartbeat heartbeat) {
      // An application that was stopped may come back with another topology.
      Topology topology = isEmpty() ? heartbeat.topology() : state.topology();
      if (topology == null) {
        return new Refused(Errors.UNKNOWN_MEMBER_ID); // it joins again, and brings its topology
      }
      Refused refusal = refusal(heartbeat, topology, turn.topics());
      return refusal == null ? heartbeat(heartbeat, topology, turn) : refusal;
    } else if (request instanceof Leave leave) {
      return leave(leave, turn);
    } else if (request instanceof Describe && state.topology() != null) {
      return describe(turn.topics());
    }
    return Refused.by(GroupType.STREAMS, request);
  }

  /** Why a heartbeat changes nothing; null if it is right. */
  private Refused refusal(Heartbeat request, Topology topology, GroupTopics topics) {
    if (state.member(request.memberId()) == null) {
      if (!request.isJoining()) {
        return new Refused(Errors.UNKNOWN_MEMBER_ID);
      } else if (state.members().size() >= config.maxSize()) {
        return new Refused(
            Errors.GROUP_MAX_SIZE_REACHED,
            "The group has " + config.maxSize() + " members already.");
      }
    }
    if (!state.assignment(request.memberId()).accepts(request.epoch(), request.owned())) {
      return new Refused(Errors.FENCED_MEMBER_EPOCH);
    }
    Topology its = request.topology();
    if (its != null && its.epoch() >= topology.epoch() && !its.equals(topology)) {
      return new Refused(
          Errors.INVALID_REQUEST,
          "The members of the group have another topology. To change it, stop all of them first.");
    }
    ConfiguredTopology now = view.configured(topology, topics);
    return request.owned() == null || !now.isReady() || request.owned().stream().allMatch(now::has)
        ? null
        : new Refused(Errors.INVALID_REQUEST, "The member has a task that isn't in the topology.");
  }

  private StreamsResponse.Heartbeat heartbeat(
      Heartbeat request, Topology topology, GroupTurn<A> turn) {
    String memberId = request.memberId();
    ConfiguredTopology now = view.configured(topology, turn.topics());
    StreamsMember known = state.member(memberId);
    StreamsMember member = request.member(known);
    Endpoints endpoints = view.endpoints(turn.topics());
    if (isEmpty()) {
      deadlines.delayFirstTarget(turn);
    }

    StreamsChange change = new StreamsChange(state, turn);
    if (!topology.equals(state.topology())) {
      change.write(new TopologyStored(topology));
    }
    if (!member.equals(known)) {
      change.write(new MemberStored(memberId, member));
    }
    change.updateEpoch(now, !member.equals(known));
    List<GroupStatus> statuses = new ArrayList<>();
    if (member.topologyEpoch() < topology.epoch()) {
      statuses.add(
          new GroupStatus(
              Status.STALE_TOPOLOGY,
              "The member has topology epoch %d, and the group has %d."
                  .formatted(member.topologyEpoch(), topology.epoch())));
    }
    updateTarget(change, now, turn, statuses);
    Assignment<Task> before = state.assignment(memberId);
    Assignment<Task> after = change.reconcile(memberId, request.owned());
    deadlines.heard(memberId, member, before, after, turn);
    if (request.endsApplication() && endedBy == null) {
      endedBy = memberId;
    }
    addObstacles(now, statuses);
    Set<Task> assigned = after.assigned().keySet();
    boolean knowsTasks =
        !request.isJoining()
            && assigned.equals(before.assigned().keySet())
            && (request.owned() == null || request.owned().equals(assigned));
    return new StreamsResponse.Heartbeat(
        after.epoch(),
        turn.setting("streams.heartbeat.interval.ms"),
        statuses,
        knowsTasks ? null : assigned,
        endpoints.epoch(),
        endpoints.epoch() == request.endpointEpoch() ? null : endpoints.all(),
        now.missing());
  }

  private void updateTarget(
      StreamsChange change, ConfiguredTopology now, GroupTurn<A> turn, List<GroupStatus> statuses) {
    if (deadlines.isFirstTargetDelayed()) {
      statuses.add(
          new GroupStatus(Status.ASSIGNMENT_DELAYED, "The group waits for more members first."));
    } else if (state.targetEpoch() < state.epoch()) {
      int intervalMs = turn.setting("streams.assignment.interval.ms");
      if (state.needsTarget(turn.wallMs(), intervalMs)) {
        change.computeTarget(now);
      } else {
        statuses.add(
            new GroupStatus(
                Status.ASSIGNMENT_DELAYED,
                "The last assignment is younger than " + intervalMs + " ms."));
      }
    }
  }

  private void addObstacles(ConfiguredTopology now, List<GroupStatus> statuses) {
    if (!now.isReady()) {
      statuses.add(now.obstacle());
    }
    if (endedBy != null) {
      statuses.add(
          new GroupStatus(
              Status.SHUTDOWN_APPLICATION,
              "Member " + endedBy + " has failed and asked to end the whole application."));
    }
  }

  private GroupResponse leave(Leave leave, GroupTurn<A> turn) {
    if (state.member(leave.memberId()) == null) {
      return new Refused(Errors.UNKNOWN_MEMBER_ID);
    }
    if (leave.endsApplication() && endedBy == null) {
      endedBy = leave.memberId();
    }
    remove(List.of(leave.memberId()), turn);
    return new Left();
  }

  private void remove(Collection<String> memberIds, GroupTurn<A> turn) {
    new StreamsChange(state, turn).remove(memberIds);
    deadlines.forget(memberIds);
  }

  private GroupResponse describe(GroupTopics topics) {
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
                        state.assignment(id).assigned().keySet(),
                        state.target(id))));
    return new Described(
        stateName(),
        state.epoch(),
        state.targetEpoch(),
        view.configured(state.topology(), topics).topology(),
        members);
  }

  @Override
  public Errors checkCommit(CommitOffsets commit, boolean inTransaction, GroupTurn<A> turn) {
    return offsets.checkCommit(
        commit, inTransaction, offset -> state.taskOf(offset.topic(), offset.partition()));
  }

  @Override
  public Errors checkFetch(FetchOffsets fetch) {
    return offsets.checkFetch(fetch);
  }

  @Override
  public boolean allowsOffsetDeletion() {
    return true;
  }

  @Override
  public Optional<ToLongFunction<CommittedOffset>> retentionStart() {
    return Optional.of(CommittedOffset::commitTimestampMs);
  }

  @Override
  public long nextDeadlineMs() {
    return deadlines.nextMs();
  }

  @Override
  public void tick(GroupTurn<A> turn) {
    Set<String> silent = deadlines.expire(turn.nowMs());
    if (!silent.isEmpty()) {
      remove(silent, turn); // the first target, if due, follows in the next tick
    } else if (deadlines.endDelay(turn.nowMs()) && !isEmpty() && state.topology() != null) {
      StreamsChange change = new StreamsChange(state, turn);
      ConfiguredTopology now = view.configured(state.topology(), turn.topics());
      change.updateEpoch(now, false);
      change.computeTarget(now);
    }
  }

  @Override
  public void prolongSessions(long byMs) {
    deadlines.prolong(byMs);
  }

  @Override
  public List<GroupEvent> removal() {
    return state.removal();
  }

  @Override
  public void apply(GroupEvent event) {
    if (event instanceof StreamsEvent stored) {
      state.apply(stored);
      view.membersChanged();
      endedBy = isEmpty() ? null : endedBy;
    }
  }

  @Override
  public void recovered(GroupTurn<A> turn) {
    deadlines.restart(state, turn);
  }
}
