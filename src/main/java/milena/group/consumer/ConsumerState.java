package milena.group.consumer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.group.message.ConsumerEvent;
import milena.group.message.ConsumerEvent.AssignedStored;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.ConsumerEvent.EpochStored;
import milena.group.message.ConsumerEvent.GroupEpoch;
import milena.group.message.ConsumerEvent.MatchedTopics;
import milena.group.message.ConsumerEvent.MemberStored;
import milena.group.message.ConsumerEvent.PatternStored;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.ConsumerEvent.TargetEpochStored;
import milena.group.message.ConsumerEvent.TargetStored;
import milena.group.message.GroupEvent;
import milena.group.modern.GroupState;

/** What is stored of a consumer group's members, with the topics that match their patterns. */
final class ConsumerState extends GroupState<ConsumerMember, TopicIdPartition> {
  private final Map<String, MatchedTopics> patterns = new HashMap<>();

  /** How many members name each topic and each pattern, so that no heartbeat reads all members. */
  private final Map<String, Integer> topicReaders = new HashMap<>();

  private final Map<String, Integer> patternReaders = new TreeMap<>();
  private final Map<String, SortedSet<String>> idsByInstance = new HashMap<>();

  /** The topics that match the pattern; null until it was matched. */
  MatchedTopics matched(String pattern) {
    return patterns.get(pattern);
  }

  /** The patterns that members are subscribed to. */
  Set<String> subscribedPatterns() {
    return patternReaders.keySet();
  }

  /** The names of the topics that the member wants to read. */
  Set<String> subscription(ConsumerMember member) {
    Set<String> all = new HashSet<>(member.topics());
    MatchedTopics matched = patterns.get(member.pattern());
    if (matched != null) {
      all.addAll(matched.topics());
    }
    return all;
  }

  /** The names of the topics that any member wants to read. */
  Set<String> subscribedTopics() {
    Set<String> all = new HashSet<>(topicReaders.keySet());
    matchesInUse().forEach(matched -> all.addAll(matched.topics()));
    return all;
  }

  boolean isSubscribedTo(String topic) {
    return topicReaders.containsKey(topic)
        || matchesInUse().anyMatch(matched -> matched.topics().contains(topic));
  }

  private Stream<MatchedTopics> matchesInUse() {
    return subscribedPatterns().stream().map(patterns::get).filter(Objects::nonNull);
  }

  /** The id of the static member with this instance id; null if there is none. */
  String idOf(String instanceId) {
    SortedSet<String> ids = idsByInstance.get(instanceId);
    return ids == null ? null : ids.first();
  }

  @Override
  public boolean isStored() {
    return super.isStored() || !patterns.isEmpty();
  }

  /** The events that remove everything. */
  List<GroupEvent> removal() {
    List<GroupEvent> events = new ArrayList<>();
    for (String id : storedIds()) {
      events.addAll(removal(id));
    }
    patterns.keySet().stream().sorted().forEach(p -> events.add(new PatternStored(p, null)));
    events.add(new TargetEpochStored(null));
    events.add(new EpochStored(null));
    return events;
  }

  /** The events that remove a member, in Kafka's order. */
  static List<ConsumerEvent> removal(String id) {
    return List.of(
        new AssignedStored(id, null), new TargetStored(id, null), new MemberStored(id, null));
  }

  void apply(ConsumerEvent event) {
    if (event instanceof EpochStored stored) {
      GroupEpoch value = stored.value() == null ? new GroupEpoch(0, 0) : stored.value();
      setEpoch(value.epoch(), value.metadataHash());
    } else if (event instanceof TargetEpochStored stored) {
      TargetEpoch value = stored.value() == null ? new TargetEpoch(0, 0) : stored.value();
      setTargetEpoch(value.epoch(), value.computedMs());
    } else if (event instanceof MemberStored stored) {
      count(stored.memberId(), member(stored.memberId()), -1);
      count(stored.memberId(), stored.value(), 1);
      setMember(stored.memberId(), stored.value());
    } else if (event instanceof TargetStored stored) {
      setTarget(stored.memberId(), stored.value());
    } else if (event instanceof AssignedStored stored) {
      setAssignment(stored.memberId(), stored.value());
    } else if (event instanceof PatternStored stored) {
      if (stored.value() == null) {
        patterns.remove(stored.pattern());
      } else {
        patterns.put(stored.pattern(), stored.value());
      }
    }
  }

  /** Adds a member to the indexes with 1, and takes it out with -1. */
  private void count(String id, ConsumerMember member, int by) {
    if (member == null) {
      return;
    }
    member.topics().forEach(topic -> topicReaders.merge(topic, by, ConsumerState::sumOrNone));
    if (member.pattern() != null) {
      patternReaders.merge(member.pattern(), by, ConsumerState::sumOrNone);
    }
    if (member.instanceId() != null) {
      Set<String> ids = idsByInstance.computeIfAbsent(member.instanceId(), any -> new TreeSet<>());
      if (by > 0) {
        ids.add(id);
      } else if (ids.remove(id) && ids.isEmpty()) {
        idsByInstance.remove(member.instanceId());
      }
    }
  }

  private static Integer sumOrNone(Integer one, Integer other) {
    return one + other == 0 ? null : one + other;
  }
}
