package milena.group.sharemembers;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.Assignment;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.modern.Deadlines;
import milena.group.sharemembers.ShareEvent.ShareMember;
import milena.group.sharemembers.ShareEvent.ShareTopic;
import milena.group.sharemembers.ShareRequest.Heartbeat;
import milena.group.sharemembers.ShareResponse.Initialization;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides heartbeats. All that happens in a share group happens in them: a heartbeat notes what the
 * member says, computes a new target if one is due, gives the member its part, and asks for the
 * states that subscribed partitions still lack.
 */
final class Heartbeats {
  private final ShareConfig config;
  private final Deadlines sessions;

  /** When the share coordinator was last asked to create states, by topic. */
  private final Map<Uuid, Long> askedMs = new HashMap<>();

  /** The topics' version for which all states and the target are in order; -1 for none. */
  private long settledVersion = -1;

  Heartbeats(ShareConfig config, Deadlines sessions) {
    this.config = config;
    this.sessions = sessions;
  }

  /** The stored state has changed. */
  void changed() {
    settledVersion = -1;
  }

  /** Nobody knows what the share coordinator was asked for. */
  void forget() {
    askedMs.clear();
    settledVersion = -1;
  }

  /** Notes that the share coordinator is asked to create the states of these partitions. */
  Initialization ask(Set<TopicIdPartition> partitions, Draft draft, GroupTurn<?> turn) {
    if (!partitions.isEmpty()) {
      partitions.forEach(each -> askedMs.put(each.topicId(), turn.nowMs()));
      draft.initialize(partitions);
    }
    return new Initialization(draft.state().epoch(), partitions);
  }

  GroupResponse decide(Heartbeat request, Draft draft, GroupTurn<?> turn) {
    Errors error = check(request, draft.state());
    if (error != Errors.NONE) {
      return new Refused(error);
    }
    return request.epoch() == Heartbeat.LEAVES
        ? leave(request, draft, turn)
        : live(request, draft, turn);
  }

  private Errors check(Heartbeat request, ShareGroupState state) {
    boolean joins = request.epoch() == Heartbeat.JOINS;
    if (!joins && state.epoch() == 0) {
      return Errors.GROUP_ID_NOT_FOUND;
    }
    if (state.member(request.memberId()) == null) {
      if (!joins) {
        return Errors.UNKNOWN_MEMBER_ID;
      }
      return state.members().size() < config.maxSize()
          ? Errors.NONE
          : Errors.GROUP_MAX_SIZE_REACHED;
    }
    boolean isKnown =
        request.epoch() == Heartbeat.LEAVES
            || state.assignment(request.memberId()).accepts(request.epoch(), Set.of());
    return isKnown ? Errors.NONE : Errors.FENCED_MEMBER_EPOCH;
  }

  private GroupResponse leave(Heartbeat request, Draft draft, GroupTurn<?> turn) {
    sessions.remove(request.memberId());
    draft.remove(List.of(request.memberId()));
    return new ShareResponse.Heartbeat(
        Heartbeat.LEAVES, intervalMs(turn), null, new Initialization(0, Set.of()));
  }

  private GroupResponse live(Heartbeat request, Draft draft, GroupTurn<?> turn) {
    String id = request.memberId();
    Assignment<TopicIdPartition> before = draft.state().assignment(id);
    boolean isChanged = draft.describe(id, said(request, draft.state().member(id)));
    Set<TopicIdPartition> stateless = Set.of();
    if (isChanged || settledVersion != turn.topics().version()) {
      boolean isOutdated =
          draft.state().targetEpoch() == draft.state().epoch() && draft.isTargetOutdated();
      draft.raiseEpoch(isChanged || isOutdated);
      stateless = stateless(draft.state(), turn);
    }
    if (draft.state().needsTarget(turn.wallMs(), turn.setting("share.assignment.interval.ms"))) {
      draft.computeTarget();
    }
    Assignment<TopicIdPartition> after = draft.assign(id);
    Initialization initialization = ask(stateless, draft, turn);
    if (turn.events().isEmpty() && !isInitializing(draft.state())) {
      settledVersion = turn.topics().version();
    }
    sessions.set(id, turn.nowMs() + turn.setting("share.session.timeout.ms"));
    boolean isFull = request.epoch() == Heartbeat.JOINS || request.topics() != null;
    return new ShareResponse.Heartbeat(
        after.epoch(),
        intervalMs(turn),
        isFull || !after.assigned().keySet().equals(before.assigned().keySet())
            ? after.assigned().keySet()
            : null,
        initialization);
  }

  private static ShareMember said(Heartbeat request, ShareMember known) {
    return new ShareMember(
        request.rackId() == null && known != null ? known.rackId() : request.rackId(),
        request.clientId(),
        request.clientHost(),
        request.topics() == null && known != null
            ? known.topics()
            : request.topics().stream().distinct().sorted().toList());
  }

  private static int intervalMs(GroupTurn<?> turn) {
    return turn.setting("share.heartbeat.interval.ms");
  }

  /** The subscribed partitions without a state, unless the share coordinator is creating it. */
  private Set<TopicIdPartition> stateless(ShareGroupState state, GroupTurn<?> turn) {
    Set<TopicIdPartition> found = new HashSet<>();
    for (String name : state.subscribedTopics()) {
      GroupTopic topic = turn.topics().find(name);
      if (topic == null) {
        continue;
      }
      ShareTopic known = state.topics().get(topic.id());
      for (int k = 0; k < topic.partitions(); k++) {
        boolean isCared =
            known != null
                && (known.initialized().contains(k)
                    || known.initializing().contains(k) && isAsked(topic.id(), turn.nowMs()));
        if (!isCared) {
          found.add(new TopicIdPartition(topic.id(), k));
        }
      }
    }
    return found;
  }

  private boolean isAsked(Uuid topicId, long nowMs) {
    Long ms = askedMs.get(topicId);
    return ms != null && nowMs - ms < config.initializeRetryMs();
  }

  private static boolean isInitializing(ShareGroupState state) {
    return state.topics().values().stream()
        .anyMatch(topic -> !topic.initialized().containsAll(topic.initializing()));
  }
}
