package milena.group.consumer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.group.consumer.PatternStored.MatchedTopics;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupType;
import milena.group.modern.GroupState;
import milena.group.modern.ModernEvent;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.TargetEpochStored;

/**
 * Holds the stored state of a consumer group's members, with the topics that match their patterns.
 */
final class ConsumerState extends GroupState<ConsumerMember, TopicIdPartition> {
  private final Map<String, MatchedTopics> patterns = new HashMap<>();

  /** How many members name each pattern. */
  private final Map<String, Integer> patternReaders = new TreeMap<>();

  ConsumerState() {
    super(GroupType.CONSUMER);
  }

  /** The topics that match the pattern; null until it was matched. */
  MatchedTopics matched(String pattern) {
    return patterns.get(pattern);
  }

  /** The patterns that members are subscribed to. */
  Set<String> subscribedPatterns() {
    return patternReaders.keySet();
  }

  /** The events that remove the matches of some of the patterns. */
  List<PatternStored> patternRemoval(Predicate<String> isRemoved) {
    return patterns.keySet().stream()
        .filter(isRemoved)
        .sorted()
        .map(pattern -> new PatternStored(pattern, null))
        .toList();
  }

  /** The names of the topics that the member wants to read. */
  Set<String> topicsOf(ConsumerMember member) {
    Set<String> all = new HashSet<>(member.topics());
    MatchedTopics matched = patterns.get(member.pattern());
    if (matched != null) {
      all.addAll(matched.topics());
    }
    return all;
  }

  /**
   * As in Kafka, a new group has epoch 1 and an empty target, so the first rebalance has epoch 2.
   */
  @Override
  public int epoch() {
    return Math.max(super.epoch(), 1);
  }

  @Override
  public int targetEpoch() {
    return Math.max(super.targetEpoch(), 1);
  }

  @Override
  public Set<String> subscribedTopics() {
    Set<String> all = super.subscribedTopics();
    matchesInUse().forEach(matched -> all.addAll(matched.topics()));
    return all;
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return super.isSubscribedTo(topic)
        || matchesInUse().anyMatch(matched -> matched.topics().contains(topic));
  }

  private Stream<MatchedTopics> matchesInUse() {
    return subscribedPatterns().stream().map(patterns::get).filter(Objects::nonNull);
  }

  /**
   * The given protocols that all classic members support, in case only classic members remain.
   *
   * @param exceptId a member that doesn't count; null for none
   */
  List<Protocol> agreed(List<Protocol> protocols, String exceptId) {
    List<Protocol> common = new ArrayList<>(protocols);
    members()
        .forEach(
            (id, member) -> {
              if (member.isClassic() && !id.equals(exceptId)) {
                common.removeIf(
                    protocol ->
                        Protocol.find(member.classic().protocols(), protocol.name()) == null);
              }
            });
    return common;
  }

  @Override
  public boolean isStored() {
    return super.isStored() || !patterns.isEmpty();
  }

  @Override
  protected void apply(ModernEvent event) {
    if (event instanceof PatternStored stored) {
      set(patterns, stored.pattern(), stored.value());
    } else {
      super.apply(event);
    }
  }

  @Override
  protected void index(String id, ConsumerMember member, int by) {
    super.index(id, member, by);
    if (member.pattern() != null) {
      count(patternReaders, member.pattern(), by);
    }
  }

  @Override
  protected List<ModernEvent> groupRemoval(TargetEpochStored target, EpochStored group) {
    List<ModernEvent> events = new ArrayList<>(patternRemoval(any -> true));
    events.addAll(super.groupRemoval(target, group));
    return events;
  }
}
