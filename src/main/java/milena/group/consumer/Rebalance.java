package milena.group.consumer;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import milena.common.TopicIdPartition;
import milena.group.consumer.assignor.Assignor;
import milena.group.message.Assignment;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.GroupTurn;

/**
 * One member's part in a rebalance. It happens within a single request, and nobody waits for it:
 *
 * <pre>
 *   subscription or topics changed  ->  the group epoch grows
 *   group epoch above target epoch  ->  a new target assignment is computed
 *   member not at its target        ->  the member takes its next step
 * </pre>
 */
final class Rebalance {

  /** The metadata may change much faster than topics do, and large groups have many topics. */
  private static final int TOPIC_CHECK_MS = 1000;

  private final ConsumerConfig config;
  private final Timers timers;

  /** The version of the topics as of which the group epoch is known to be right. */
  private long checkedVersion = -1;

  private long checkedMs;

  Rebalance(ConsumerConfig config, Timers timers) {
    this.config = config;
    this.timers = timers;
  }

  /**
   * @param said what the member says about itself
   * @param owned what it says it has; null if it doesn't say
   */
  Assignment<TopicIdPartition> advance(
      String id, ConsumerMember said, Set<TopicIdPartition> owned, Draft draft, GroupTurn<?> turn) {
    boolean isChanged = draft.describe(id, said);
    if (isChanged || mayTopicsHaveChanged(turn)) {
      draft.raiseEpoch(isChanged);
      checkedVersion = turn.topics().version();
      checkedMs = turn.nowMs();
    }
    int intervalMs = turn.setting("consumer.assignment.interval.ms");
    if (draft.state().needsTarget(turn.wallMs(), intervalMs)) {
      draft.computeTarget(Assignor.named(assignor(draft.state())));
    }
    return isChanged || !draft.state().isReconciled(id)
        ? draft.step(id, owned)
        : draft.state().assignment(id);
  }

  private boolean mayTopicsHaveChanged(GroupTurn<?> turn) {
    return turn.topics().version() != checkedVersion
        && (checkedVersion < 0 || turn.nowMs() - checkedMs >= TOPIC_CHECK_MS);
  }

  /** Members have left, or have died. */
  void remove(Collection<String> ids, Draft draft, GroupTurn<?> turn) {
    ids.forEach(timers::remove);
    draft.remove(ids);
    if (Downgrade.isDue(draft.state(), config)) {
      Downgrade.write(draft.state(), turn);
    }
  }

  /** The assignor that most members name; the broker's default if none does. */
  String assignor(ConsumerState state) {
    Map<String, Integer> votes = new TreeMap<>();
    for (ConsumerMember member : state.members().values()) {
      if (member.assignor() != null && config.assignors().contains(member.assignor())) {
        votes.merge(member.assignor(), 1, Integer::sum);
      }
    }
    return votes.entrySet().stream()
        .max(Comparator.comparingInt(Map.Entry::getValue))
        .map(Map.Entry::getKey)
        .orElse(config.assignors().get(0));
  }

  /** Forgets what was checked, because the result may not have been stored. */
  void reset() {
    checkedVersion = -1;
  }
}
