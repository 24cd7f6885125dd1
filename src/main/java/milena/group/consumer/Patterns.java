package milena.group.consumer;

import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeMap;
import milena.group.consumer.ConsumerRequest.PatternsMatched;
import milena.group.message.ConsumerEvent.MatchedTopics;
import milena.group.message.ConsumerEvent.PatternStored;
import milena.group.message.GroupTurn;

/**
 * Keeps the topics that match the members' patterns. Matching is too slow for the group's own
 * thread: a heartbeat's answer says which patterns are due, and the result comes back as a request.
 */
final class Patterns {
  private static final int MIN_INTERVAL_MS = 10_000;

  private final int refreshMs;
  private Set<String> asked = Set.of();

  /** The names of all topics then. */
  private Set<String> askedTopics = Set.of();

  private long askedMs;

  /** Whether the result has come. It is lost when the group has too many requests. */
  private boolean isAnswered;

  Patterns(int refreshMs) {
    this.refreshMs = refreshMs;
  }

  /** The patterns that must be matched now: all or none, so that they cause one rebalance. */
  Set<String> due(ConsumerState state, GroupTurn<?> turn) {
    Set<String> patterns = state.subscribedPatterns();
    if (patterns.isEmpty()) {
      return Set.of();
    }
    Set<String> topics = turn.topics().names();
    long sinceMs = turn.nowMs() - askedMs;
    if (asked.containsAll(patterns)
        && (sinceMs < MIN_INTERVAL_MS
            || isAnswered
                && sinceMs < refreshMs
                && topics.equals(askedTopics)
                && patterns.stream().allMatch(pattern -> state.matched(pattern) != null))) {
      return Set.of();
    }
    asked = Set.copyOf(patterns);
    askedTopics = topics;
    askedMs = turn.nowMs();
    isAnswered = false;
    return asked;
  }

  /** Stores new results. They change subscriptions, so the group epoch grows. */
  void matched(PatternsMatched result, Draft draft, GroupTurn<?> turn) {
    isAnswered = true;
    boolean isChanged = false;
    for (Entry<String, Set<String>> match : new TreeMap<>(result.matches()).entrySet()) {
      String pattern = match.getKey();
      MatchedTopics known = draft.state().matched(pattern);
      if (draft.state().subscribedPatterns().contains(pattern)
          && (known == null || !known.topics().equals(match.getValue()))) {
        draft.write(
            new PatternStored(
                pattern, new MatchedTopics(match.getValue(), result.version(), turn.wallMs())));
        isChanged |= known != null || !match.getValue().isEmpty();
      }
    }
    if (isChanged) {
      draft.raiseEpoch(true);
    }
  }

  /** Forgets what was asked, because the answer may be lost. */
  void reset() {
    asked = Set.of();
  }
}
