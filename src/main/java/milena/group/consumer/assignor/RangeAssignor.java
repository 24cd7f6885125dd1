package milena.group.consumer.assignor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;

/**
 * Gives each member a range of each topic. If the topics have the same partition count, partitions
 * with the same number go to the same member, as stream joins require.
 */
public final class RangeAssignor implements Assignor {

  /** Static members come first, so that dynamic ones don't move their ranges. */
  private static final Comparator<Subscriber> ORDER =
      Comparator.comparing(
              Subscriber::instanceId, Comparator.nullsLast(Comparator.<String>naturalOrder()))
          .thenComparing(Subscriber::memberId);

  @Override
  public Map<String, Set<TopicIdPartition>> assign(List<Subscriber> members, GroupTopics topics) {
    Map<GroupTopic, List<Subscriber>> subscribers = new LinkedHashMap<>();
    Map<String, Set<TopicIdPartition>> target = new HashMap<>();
    for (Subscriber member : members.stream().sorted(ORDER).toList()) {
      target.put(member.memberId(), new HashSet<>());
      for (GroupTopic topic : member.topics()) {
        subscribers.computeIfAbsent(topic, t -> new ArrayList<>()).add(member);
      }
    }
    subscribers.forEach(
        (topic, readers) -> {
          int share = topic.partitions() / readers.size();
          int more = topic.partitions() % readers.size();
          int next = 0;
          for (int i = 0; i < readers.size(); i++) {
            int end = next + share + (i < more ? 1 : 0);
            for (; next < end; next++) {
              target.get(readers.get(i).memberId()).add(new TopicIdPartition(topic.id(), next));
            }
          }
        });
    return target;
  }
}
