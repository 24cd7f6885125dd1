package milena.group.consumer.assignor;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;

/** Computes the target assignment of a consumer group. One object serves all groups. */
public interface Assignor {

  /**
   * A member, as assignors see it.
   *
   * @param instanceId null for a dynamic member
   * @param rackId null when unknown
   * @param topics that exist, by name
   * @param previous its part of the last target
   */
  record Subscriber(
      String memberId,
      String instanceId,
      String rackId,
      List<GroupTopic> topics,
      Set<TopicIdPartition> previous) {}

  /**
   * Gives each partition of the subscribed topics to one member.
   *
   * @param members by member id
   * @return the partitions of each member, by member id
   */
  Map<String, Set<TopicIdPartition>> assign(List<Subscriber> members, GroupTopics topics);
}
