package milena.group.sharemembers;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupTopics;

/** Computes the target assignment of a share group. One object serves all groups. */
public interface ShareAssignor {
  /** Kafka's assignor {@code simple}. */
  ShareAssignor SIMPLE = (members, topics) -> SimpleAssignor.assign(members);

  /**
   * A member of the group.
   *
   * @param rackId null when unknown
   * @param partitions all that it may read
   * @param previous what it should have read until now
   */
  record Reader(
      String memberId,
      String rackId,
      Set<TopicIdPartition> partitions,
      Set<TopicIdPartition> previous) {}

  /** The partitions of each member, by member id. Several may get the same one. */
  Map<String, Set<TopicIdPartition>> assign(List<Reader> members, GroupTopics topics);
}
