package milena.group.consumer;

import static java.util.stream.Collectors.toSet;

import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeMap;
import milena.group.consumer.ConsumerRequest.PatternsMatched;
import milena.group.consumer.PatternStored.MatchedTopics;
import milena.group.message.GroupTurn;
import milena.group.modern.GroupDelta;

/**
 * Keeps the topics that match the members' patterns. Matching is too slow for the group's own
 * thread: a heartbeat's response says which patterns are due, and the result comes back as a
 * request.
 */
final class Patterns {
  private static final int MIN_INTERVAL_MS = 10_000;

  private final ConsumerState state;
  private final int refreshMs;
  private Set<String> requested = Set.of();

  /** The names of all topics then. */
  private Set<String> requestedTopics = Set.of();

  private long requestedMs;

  /** Whether the result has come. It is lost when the group has too many requests. */
  private boolean hasResponse;

  Patterns(ConsumerState state, int refreshMs) {
    this.state = state;
    this.refreshMs = refreshMs;
  }

  /** The patterns that must be matched now: all or none, so that they cause one rebalance. */
  Set<String> due(GroupTurn<?> turn) {
    Set<String> patterns = state.subscribedPatterns();
    if (patterns.isEmpty()) {
      return Set.of();
    }
    Set<String> topics = turn.topics().names();
    long sinceMs = turn.nowMs() - requestedMs;
    if (requested.containsAll(patterns)
        && (sinceMs < MIN_INTERVAL_MS
            || hasResponse
                && sinceMs < refreshMs
                && topics.equals(requestedTopics)
                && patterns.stream().allMatch(pattern -> state.matched(pattern) != null))) {
      return Set.of();
    }
    requested = Set.copyOf(patterns);
    requestedTopics = topics;
    requestedMs = turn.nowMs();
    hasResponse = false;
    return requested;
  }

  /** Stores new results. They change subscriptions, so the group epoch grows. */
  void matched(PatternsMatched result, GroupDelta<?, ?> delta) {
    hasResponse = true;
    boolean isChanged = false;
    for (Entry<String, Set<String>> match : new TreeMap<>(result.matches()).entrySet()) {
      String pattern = match.getKey();
      MatchedTopics known = state.matched(pattern);
      if (state.subscribedPatterns().contains(pattern)
          && (known == null || !known.topics().equals(match.getValue()))) {
        delta.write(
            new PatternStored(
                pattern,
                new MatchedTopics(match.getValue(), result.version(), delta.turn().wallMs())));
        isChanged |= known != null || !match.getValue().isEmpty();
      }
    }
    if (isChanged) {
      delta.raiseEpoch(true);
    }
  }

  /**
   * Removes the results for patterns that no member is subscribed to any more. Such a pattern is
   * due at once when a member subscribes to it again.
   */
  void forgetUnused(GroupDelta<?, ?> delta) {
    requested = requested.stream().filter(state.subscribedPatterns()::contains).collect(toSet());
    state.patternRemoval(each -> !state.subscribedPatterns().contains(each)).forEach(delta::write);
  }

  /** Forgets what was asked, because the response may be lost. */
  void reset() {
    requested = Set.of();
  }
}
