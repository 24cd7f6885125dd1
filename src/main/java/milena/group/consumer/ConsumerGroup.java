package milena.group.consumer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Describe;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.consumer.ConsumerRequest.PatternsMatched;
import milena.group.consumer.ConsumerResponse.Described;
import milena.group.consumer.ConsumerResponse.DescribedMember;
import milena.group.message.Assignment;
import milena.group.message.Assignment.State;
import milena.group.message.CommittedOffset;
import milena.group.message.ConsumerEvent;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.GroupEvent;
import milena.group.message.GroupMembers;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse.Acknowledged;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.message.GroupType;
import milena.group.modern.OffsetAccess;
import org.apache.kafka.common.protocol.Errors;

/**
 * The members of a consumer group (KIP-848): a deterministic, single-threaded state machine.
 *
 * <p>Requests change the group through a {@link Draft}. The deadlines are lost with the
 * coordinator; {@link #recovered} sets them anew.
 *
 * @param <A> how the caller addresses a reply
 */
public final class ConsumerGroup<A> implements GroupMembers<A> {
  private final ConsumerState state = new ConsumerState();
  private final OffsetAccess<ConsumerMember, TopicIdPartition> offsets =
      new OffsetAccess<>(state, member -> member.classic() != null);
  private final Timers timers = new Timers();
  private final Rebalance rebalance;
  private final Patterns patterns;
  private final Heartbeats heartbeats;
  private final ClassicMembers classicMembers;

  public ConsumerGroup(ConsumerConfig config) {
    this.rebalance = new Rebalance(config, timers);
    this.patterns = new Patterns(config.patternRefreshMs());
    this.heartbeats = new Heartbeats(config, rebalance, patterns, timers);
    this.classicMembers = new ClassicMembers(config, rebalance, timers);
  }

  // State -----------------------------------------------------------------------------------

  @Override
  public GroupType type() {
    return GroupType.CONSUMER;
  }

  @Override
  public String protocolType() {
    return "consumer";
  }

  @Override
  public String stateName() {
    if (isEmpty()) {
      return "Empty";
    }
    if (state.epoch() > state.targetEpoch()) {
      return "Assigning";
    }
    return state.isSettled() ? "Stable" : "Reconciling";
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
    return state.isSubscribedTo(topic);
  }

  @Override
  public boolean allowsOffsetDeletion() {
    return true;
  }

  @Override
  public Optional<ToLongFunction<CommittedOffset>> retentionStart() {
    return Optional.of(CommittedOffset::commitTimestampMs);
  }

  // Requests --------------------------------------------------------------------------------

  @Override
  public void decide(GroupRequest request, A from, GroupTurn<A> turn) {
    if (request instanceof Heartbeat heartbeat) {
      heartbeats.decide(heartbeat, from, new Draft(state, turn), turn);
    } else if (request instanceof PatternsMatched result) {
      patterns.matched(result, new Draft(state, turn), turn);
      turn.reply(from, new Acknowledged());
    } else if (request instanceof Describe && isStored()) {
      turn.reply(from, describe());
    } else if (request instanceof Join join) {
      turn.reply(from, classicMembers.join(join, new Draft(state, turn), turn));
    } else if (request instanceof Sync sync) {
      turn.reply(from, classicMembers.sync(sync, state, turn));
    } else if (request instanceof GroupRequest.Heartbeat heartbeat) {
      turn.reply(from, classicMembers.heartbeat(heartbeat, state, turn));
    } else if (request instanceof Leave leave) {
      turn.reply(from, classicMembers.leave(leave, new Draft(state, turn), turn));
    } else {
      turn.reply(from, Refused.by(GroupType.CONSUMER, request));
    }
  }

  private Described describe() {
    List<DescribedMember> members = new ArrayList<>();
    state
        .members()
        .forEach(
            (id, member) -> {
              Assignment<TopicIdPartition> assignment = state.assignment(id);
              members.add(
                  new DescribedMember(
                      id, assignment.epoch(), member, assignment.held(), state.target(id)));
            });
    return new Described(
        stateName(), state.epoch(), state.targetEpoch(), rebalance.assignor(state), members);
  }

  @Override
  public Errors checkCommit(CommitOffsets commit, boolean inTransaction, GroupTurn<A> turn) {
    return offsets.checkCommit(
        commit,
        inTransaction,
        offset -> {
          GroupTopic topic = turn.topics().find(offset.topic());
          return topic == null ? null : new TopicIdPartition(topic.id(), offset.partition());
        });
  }

  @Override
  public Errors checkFetch(FetchOffsets fetch) {
    return offsets.checkFetch(fetch);
  }

  // Time ------------------------------------------------------------------------------------

  @Override
  public long nextDeadlineMs() {
    return timers.nextMs();
  }

  @Override
  public void tick(GroupTurn<A> turn) {
    List<String> expired =
        timers.expire(turn.nowMs()).stream().filter(id -> state.member(id) != null).toList();
    if (!expired.isEmpty()) {
      rebalance.remove(expired, new Draft(state, turn), turn);
    }
  }

  @Override
  public void prolongSessions(long byMs) {
    timers.prolong(byMs);
  }

  // Stored state ----------------------------------------------------------------------------

  @Override
  public void apply(GroupEvent event) {
    if (event instanceof ConsumerEvent stored) {
      state.apply(stored);
    }
  }

  @Override
  public List<GroupEvent> removal() {
    return state.removal();
  }

  /** All members have a full session, and those that must let go of something the full time. */
  @Override
  public void recovered(GroupTurn<A> turn) {
    timers.clear();
    rebalance.reset();
    patterns.reset();
    int sessionMs = turn.setting("consumer.session.timeout.ms");
    state
        .members()
        .forEach(
            (id, member) -> {
              int itsMs =
                  member.classic() == null ? sessionMs : member.classic().sessionTimeoutMs();
              timers.extendSession(id, turn.nowMs() + itsMs);
              if (state.assignment(id).state() == State.UNREVOKED) {
                timers.expectStep(id, turn.nowMs() + member.rebalanceTimeoutMs());
              }
            });
  }
}
