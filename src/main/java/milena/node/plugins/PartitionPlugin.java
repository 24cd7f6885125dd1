package milena.node.plugins;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.common.threads.GuardedCalls;
import milena.group.consumer.assignor.Assignor;
import milena.group.consumer.assignor.Assignor.Subscriber;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.sharemembers.ShareAssignor;
import milena.group.sharemembers.ShareAssignor.Reader;
import milena.node.plugins.GroupPluginLoader.Loaded;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.MemberSubscription;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;

/** Lets a plugin with Kafka's interface assign the partitions of consumer or share groups. */
record PartitionPlugin(PartitionAssignor plugin, GuardedCalls calls) {

  static Loaded<Assignor> forConsumers(GroupPluginLoader loader, String className) {
    PartitionPlugin its = load(loader, className, ConsumerGroupPartitionAssignor.class);
    return new Loaded<>(its.plugin.name(), its::assignConsumers);
  }

  static Loaded<ShareAssignor> forShareGroups(GroupPluginLoader loader, String className) {
    PartitionPlugin its = load(loader, className, ShareGroupPartitionAssignor.class);
    return new Loaded<>(its.plugin.name(), its::assignReaders);
  }

  private static PartitionPlugin load(
      GroupPluginLoader loader, String className, Class<? extends PartitionAssignor> type) {
    PartitionAssignor plugin = loader.load(className, type);
    return new PartitionPlugin(plugin, loader.guard(plugin));
  }

  private Map<String, Set<TopicIdPartition>> assignConsumers(
      List<Subscriber> subscribers, GroupTopics topics) {
    Map<String, Member> members = new LinkedHashMap<>();
    for (Subscriber each : subscribers) {
      members.put(
          each.memberId(),
          Member.of(
              each.rackId(),
              each.instanceId(),
              each.topics().stream().map(GroupTopic::id),
              each.previous()));
    }
    Spec spec = Spec.of(members, topics, partition -> true);
    return GroupPluginLoader.awaitAssignment(
        plugin, calls.call(() -> withOneReaderEach(assign(spec))));
  }

  private Map<String, Set<TopicIdPartition>> assignReaders(
      List<Reader> readers, GroupTopics topics) {
    Map<String, Member> members = new LinkedHashMap<>();
    Set<TopicIdPartition> readable = new HashSet<>();
    for (Reader each : readers) {
      readable.addAll(each.partitions());
      members.put(
          each.memberId(),
          Member.of(
              each.rackId(),
              null,
              each.partitions().stream().map(TopicIdPartition::topicId),
              each.previous()));
    }
    Spec spec = Spec.of(members, topics, readable::contains);
    return GroupPluginLoader.awaitAssignment(plugin, calls.call(() -> assign(spec)));
  }

  /** Partitions that a member may not read, or not yet, are left out. */
  private Map<String, Set<TopicIdPartition>> assign(Spec spec) {
    Map<String, Set<TopicIdPartition>> target = new HashMap<>();
    for (var its : plugin.assign(spec, spec).members().entrySet()) {
      Set<Uuid> subscribed = spec.memberSubscription(its.getKey()).subscribedTopicIds();
      Set<TopicIdPartition> partitions = new HashSet<>();
      if (its.getValue() != null) {
        its.getValue()
            .partitions()
            .forEach(
                (topic, numbers) -> {
                  if (subscribed.contains(topic)) { // others may be deleted by now
                    numbers.forEach(number -> partitions.add(spec.existing(topic, number)));
                  }
                });
      }
      partitions.removeIf(spec.assignable.negate());
      target.put(its.getKey(), partitions);
    }
    return target;
  }

  private static Map<String, Set<TopicIdPartition>> withOneReaderEach(
      Map<String, Set<TopicIdPartition>> target) {
    Set<TopicIdPartition> taken = new HashSet<>();
    for (Set<TopicIdPartition> its : target.values()) {
      for (TopicIdPartition partition : its) {
        if (!taken.add(partition)) {
          throw new IllegalArgumentException("Two members got " + partition + ".");
        }
      }
    }
    return target;
  }

  /**
   * A member as the plugin sees it.
   *
   * @param partitions its part of the last target; Kafka's assignors insist on an unmodifiable map
   */
  private record Member(
      Optional<String> rackId,
      Optional<String> instanceId,
      Set<Uuid> subscribedTopicIds,
      Map<Uuid, Set<Integer>> partitions)
      implements MemberSubscription, MemberAssignment {

    static Member of(
        String rackId, String instanceId, Stream<Uuid> topics, Set<TopicIdPartition> previous) {
      return new Member(
          Optional.ofNullable(rackId),
          Optional.ofNullable(instanceId),
          topics.collect(toUnmodifiableSet()),
          Collections.unmodifiableMap(
              previous.stream()
                  .collect(
                      groupingBy(
                          TopicIdPartition::topicId,
                          mapping(TopicIdPartition::partition, toSet())))));
    }
  }

  /** A group as the plugin sees it. It shares nothing that changes with the group itself. */
  private record Spec(
      Map<String, Member> members,
      SubscriptionType subscriptionType,
      Set<TopicIdPartition> assigned,
      Predicate<TopicIdPartition> assignable,
      GroupTopics topics)
      implements GroupSpec, SubscribedTopicDescriber {

    static Spec of(
        Map<String, Member> members, GroupTopics topics, Predicate<TopicIdPartition> assignable) {
      Set<TopicIdPartition> assigned = new HashSet<>();
      for (Member member : members.values()) {
        member.partitions.forEach(
            (topic, numbers) ->
                numbers.forEach(number -> assigned.add(new TopicIdPartition(topic, number))));
      }
      boolean isAlike =
          members.values().stream().map(Member::subscribedTopicIds).distinct().count() <= 1;
      return new Spec(
          Collections.unmodifiableMap(members),
          isAlike ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS,
          assigned,
          assignable,
          topics);
    }

    TopicIdPartition existing(Uuid topicId, int partition) {
      if (partition < 0 || partition >= numPartitions(topicId)) {
        throw new IllegalArgumentException(
            "Topic " + topicId + " has no partition " + partition + ".");
      }
      return new TopicIdPartition(topicId, partition);
    }

    @Override
    public Collection<String> memberIds() {
      return members.keySet();
    }

    @Override
    public boolean isPartitionAssigned(Uuid topicId, int partition) {
      return assigned.contains(new TopicIdPartition(topicId, partition));
    }

    @Override
    public boolean isPartitionAssignable(Uuid topicId, int partition) {
      return assignable.test(new TopicIdPartition(topicId, partition));
    }

    @Override
    public MemberSubscription memberSubscription(String memberId) {
      if (!members.containsKey(memberId)) {
        throw new IllegalArgumentException("The group has no member " + memberId + ".");
      }
      return members.get(memberId);
    }

    @Override
    public MemberAssignment memberAssignment(String memberId) {
      return members.containsKey(memberId) ? members.get(memberId) : Map::of;
    }

    /** -1 for a topic that doesn't exist, as Kafka's interface says. */
    @Override
    public int numPartitions(Uuid topicId) {
      GroupTopic topic = topics.find(topicId);
      return topic == null ? -1 : topic.partitions();
    }

    @Override
    public Set<String> racksForPartition(Uuid topicId, int partition) {
      return topics.racks(topicId, partition);
    }
  }
}
