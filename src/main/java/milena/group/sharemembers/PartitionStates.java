package milena.group.sharemembers;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.modern.GroupDelta;
import milena.group.sharemembers.ShareResponse.Deletion;
import milena.group.sharemembers.ShareResponse.Initialization;
import milena.group.sharemembers.TopicsStored.ShareTopic;
import org.apache.kafka.common.Uuid;

/**
 * Keeps track of the group's states at the share coordinator. The group stores that it will create
 * or delete states, a response tells the caller to do it, and the result comes back as a request.
 */
final class PartitionStates {
  private final ShareGroupState state;
  private final int retryMs;

  /** When the share coordinator was last asked to create states, by topic. */
  private final Map<Uuid, Long> requestedMs = new HashMap<>();

  /** How many partitions a topic had when the group first needed it. Not stored. */
  private final Map<Uuid, Integer> firstCounts = new HashMap<>();

  PartitionStates(ShareGroupState state, int retryMs) {
    this.state = state;
    this.retryMs = retryMs;
  }

  /** Forgets what was asked, because the response may be lost. */
  void reset() {
    requestedMs.clear();
  }

  /** The subscribed partitions without a state, unless the share coordinator is creating it. */
  Set<TopicIdPartition> missing(GroupTurn<?> turn) {
    Set<TopicIdPartition> found = new HashSet<>();
    for (GroupTopic topic : turn.topics().existing(state.subscribedTopics())) {
      ShareTopic known = state.topics().get(topic.id());
      for (int k = 0; k < topic.partitions(); k++) {
        boolean isCared =
            known != null
                && (known.initialized().contains(k)
                    || known.initializing().contains(k) && isRequested(topic.id(), turn.nowMs()));
        if (!isCared) {
          found.add(new TopicIdPartition(topic.id(), k));
        }
      }
    }
    return found;
  }

  private boolean isRequested(Uuid topicId, long nowMs) {
    Long ms = requestedMs.get(topicId);
    return ms != null && nowMs - ms < retryMs;
  }

  boolean isInitializing() {
    return state.topics().values().stream()
        .anyMatch(topic -> !topic.initialized().containsAll(topic.initializing()));
  }

  /** The time since the group last asked for states; Long.MAX_VALUE if it waits for none. */
  long waitedMs(long nowMs) {
    return requestedMs.isEmpty() || !isInitializing()
        ? Long.MAX_VALUE
        : nowMs - Collections.max(requestedMs.values());
  }

  /** Notes that states are being created. A partition keeps its former one until then. */
  Initialization initialize(Set<TopicIdPartition> partitions, GroupDelta<?, ?> delta) {
    Set<TopicIdPartition> added = new HashSet<>();
    for (TopicIdPartition each : partitions) {
      requestedMs.put(each.topicId(), delta.turn().nowMs());
      ShareTopic known = state.topics().get(each.topicId());
      GroupTopic topic = delta.topics().find(each.topicId());
      if (known != null && !known.isDeleting()) {
        if (isAdded(each, known)) {
          added.add(each);
        }
      } else if (topic != null) {
        firstCounts.put(topic.id(), topic.partitions());
      }
    }
    if (!partitions.isEmpty()) {
      change(partitions, true, delta);
    }
    return new Initialization(state.epoch(), partitions, added);
  }

  /** As in Kafka, the partitions that a reset of their topic omits later count as added. */
  Initialization initializeForReset(Set<TopicIdPartition> partitions, GroupDelta<?, ?> delta) {
    Initialization initialization = initialize(partitions, delta);
    partitions.forEach(partition -> firstCounts.remove(partition.topicId()));
    return initialization;
  }

  /**
   * A partition may also lack its state because the first try failed. A new coordinator can't tell,
   * and takes it as added: the group may then get old records, but misses none.
   */
  private boolean isAdded(TopicIdPartition partition, ShareTopic known) {
    Integer first = firstCounts.get(partition.topicId());
    return first == null ? !known.initialized().isEmpty() : partition.partition() >= first;
  }

  /** Notes that these states exist, except for those that were given up meanwhile. */
  void initialized(Set<TopicIdPartition> partitions, GroupDelta<?, ?> delta) {
    change(partitions, false, delta);
  }

  private void change(
      Set<TopicIdPartition> partitions, boolean isInitializing, GroupDelta<?, ?> delta) {
    Map<Uuid, ShareTopic> topics = existingTopics(delta);
    for (TopicIdPartition each : partitions) {
      GroupTopic topic = delta.topics().find(each.topicId());
      ShareTopic known = topics.get(each.topicId());
      Set<Integer> initializing = new HashSet<>(known == null ? Set.of() : known.initializing());
      Set<Integer> initialized = new HashSet<>(known == null ? Set.of() : known.initialized());
      boolean isAwaited = initializing.remove(each.partition());
      if (topic != null && (isInitializing || isAwaited)) {
        (isInitializing ? initializing : initialized).add(each.partition());
        topics.put(topic.id(), new ShareTopic(topic.name(), initializing, initialized, false));
      }
    }
    write(topics, delta);
  }

  /**
   * Notes that states are being deleted, also what may be left of an earlier deletion.
   *
   * @param ids of topics; null for all
   */
  Deletion delete(Set<Uuid> ids, GroupDelta<?, ?> delta) {
    Map<Uuid, ShareTopic> topics = existingTopics(delta);
    Set<TopicIdPartition> partitions = new HashSet<>();
    for (Map.Entry<Uuid, ShareTopic> topic : topics.entrySet()) {
      Uuid id = topic.getKey();
      if (ids == null || ids.contains(id)) {
        topic.setValue(new ShareTopic(topic.getValue().name(), Set.of(), Set.of(), true));
        for (int k = delta.topics().find(id).partitions() - 1; k >= 0; k--) {
          partitions.add(new TopicIdPartition(id, k));
        }
      }
    }
    write(topics, delta);
    return new Deletion(partitions);
  }

  /** Notes that these topics have no state any more, unless a member needs them again. */
  void deleted(Set<Uuid> ids, GroupDelta<?, ?> delta) {
    Map<Uuid, ShareTopic> topics = existingTopics(delta);
    topics.entrySet().removeIf(each -> ids.contains(each.getKey()) && each.getValue().isDeleting());
    write(topics, delta);
  }

  /** The share coordinator forgets deleted topics by itself. */
  private Map<Uuid, ShareTopic> existingTopics(GroupDelta<?, ?> delta) {
    Map<Uuid, ShareTopic> existing = new HashMap<>(state.topics());
    existing.keySet().removeIf(id -> delta.topics().find(id) == null);
    return existing;
  }

  private void write(Map<Uuid, ShareTopic> topics, GroupDelta<?, ?> delta) {
    if (!topics.equals(state.topics())) {
      delta.write(new TopicsStored(topics));
    }
  }
}
