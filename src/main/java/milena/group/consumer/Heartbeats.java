package milena.group.consumer;

import java.util.List;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.message.Assignment;
import milena.group.message.Assignment.State;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.GroupResponse.Refused;
import milena.group.message.GroupTurn;

/**
 * Answers the heartbeats of the consumer protocol, with which members join, rebalance and leave.
 * Most of them write nothing.
 */
final class Heartbeats {
  private static final ConsumerMember NOTHING_SAID =
      new ConsumerMember(null, null, "", "", List.of(), null, 0, null, null);

  /** The smallest group whose waiting members are asked to come back early. */
  private static final int LARGE_GROUP = 100;

  private static final int EARLY_INTERVAL_MIN_MS = 1_000;

  /** Bounds the early heartbeats of one group. */
  private static final int EARLY_HEARTBEATS_PER_MS = 5;

  private final Admission admission;
  private final Rebalance rebalance;
  private final Patterns patterns;
  private final Timers timers;

  Heartbeats(ConsumerConfig config, Rebalance rebalance, Patterns patterns, Timers timers) {
    this.admission = new Admission(config);
    this.rebalance = rebalance;
    this.patterns = patterns;
    this.timers = timers;
  }

  <A> void decide(Heartbeat request, A from, Draft draft, GroupTurn<A> turn) {
    Refused refused = admission.check(request, draft.state());
    if (refused != null) {
      turn.reply(from, refused);
      return;
    }
    String id = request.memberId();
    switch (request.epoch()) {
      case Heartbeat.LEAVES -> {
        rebalance.remove(List.of(id), draft, turn);
        turn.reply(from, left(request));
      }
      case Heartbeat.LEAVES_FOR_A_WHILE -> {
        draft.pause(id);
        timers.stepDone(id);
        turn.reply(from, left(request));
      }
      default -> turn.reply(from, beat(request, draft, turn));
    }
  }

  private static ConsumerResponse.Heartbeat left(Heartbeat request) {
    return new ConsumerResponse.Heartbeat(request.memberId(), request.epoch(), 0, null, Set.of());
  }

  private ConsumerResponse.Heartbeat beat(Heartbeat request, Draft draft, GroupTurn<?> turn) {
    String id = request.memberId();
    if (draft.state().member(id) == null && request.instanceId() != null) {
      String former = draft.state().idOf(request.instanceId());
      if (former != null) {
        draft.replace(former, id);
      }
    }
    Assignment<TopicIdPartition> before = draft.state().assignment(id);
    ConsumerMember said = describe(request, draft.state().member(id));
    Assignment<TopicIdPartition> now = rebalance.advance(id, said, request.owned(), draft, turn);
    timers.extendSession(id, turn.nowMs() + turn.setting("consumer.session.timeout.ms"));
    if (now != before) {
      if (now.state() == State.UNREVOKED) {
        timers.expectStep(id, turn.nowMs() + said.rebalanceTimeoutMs());
      } else {
        timers.stepDone(id);
      }
    }
    boolean isNews =
        request.epoch() == Heartbeat.JOINS
            || request.epoch() < before.epoch()
            || isFull(request)
            || now != before && !now.assigned().keySet().equals(before.assigned().keySet());
    return new ConsumerResponse.Heartbeat(
        id,
        now.epoch(),
        intervalMs(now, draft.state(), turn),
        isNews ? now.assigned().keySet() : null,
        patterns.due(draft.state(), turn));
  }

  /**
   * In a large group, some member nearly always asks just before its partitions are free, and would
   * hold up the rebalance for a whole interval. So members that wait come back early.
   */
  private static int intervalMs(Assignment<?> its, ConsumerState state, GroupTurn<?> turn) {
    int configuredMs = turn.setting("consumer.heartbeat.interval.ms");
    int size = state.members().size();
    boolean waits = its.state() == State.UNRELEASED || state.targetEpoch() < state.epoch();
    return waits && size >= LARGE_GROUP
        ? Math.min(configuredMs, Math.max(EARLY_INTERVAL_MIN_MS, size / EARLY_HEARTBEATS_PER_MS))
        : configuredMs;
  }

  /** Clients say everything when they join, and after an answer was lost. */
  private static boolean isFull(Heartbeat request) {
    return request.rebalanceTimeoutMs() >= 0
        && (request.topics() != null || request.pattern() != null)
        && request.owned() != null;
  }

  /** What the member says about itself, with what it said before where it is silent now. */
  private static ConsumerMember describe(Heartbeat request, ConsumerMember known) {
    ConsumerMember before = known == null ? NOTHING_SAID : known;
    String pattern = request.pattern() == null ? before.pattern() : request.pattern();
    return new ConsumerMember(
        request.instanceId() == null ? before.instanceId() : request.instanceId(),
        request.rackId() == null ? before.rackId() : request.rackId(),
        request.clientId(),
        request.clientHost(),
        request.topics() == null
            ? before.topics()
            : request.topics().stream().distinct().sorted().toList(),
        "".equals(pattern) ? null : pattern,
        request.rebalanceTimeoutMs() < 0
            ? before.rebalanceTimeoutMs()
            : request.rebalanceTimeoutMs(),
        request.assignor() == null ? before.assignor() : request.assignor(),
        null);
  }
}
