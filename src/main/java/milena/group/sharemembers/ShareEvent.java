package milena.group.sharemembers;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.Assignment;
import milena.group.message.ConsumerEvent.GroupEpoch;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;
import org.apache.kafka.common.Uuid;

/** Stored facts about a share group. A null value removes what was stored under the same key. */
public sealed interface ShareEvent extends GroupEvent {

  @Override
  default GroupType type() {
    return GroupType.SHARE;
  }

  /** Null for a removal. */
  Object value();

  @Override
  default boolean isRemoval() {
    return value() == null;
  }

  /** The group exists. */
  record EpochStored(GroupEpoch value) implements ShareEvent {}

  /** A member's subscription. */
  record MemberStored(String memberId, ShareMember value) implements ShareEvent {}

  /**
   * What a member has said about itself.
   *
   * @param rackId null when unknown
   * @param topics by name
   */
  record ShareMember(String rackId, String clientId, String clientHost, List<String> topics) {
    public ShareMember {
      topics = List.copyOf(topics);
    }
  }

  /** A target assignment was computed. */
  record TargetEpochStored(TargetEpoch value) implements ShareEvent {}

  /** A member's part of the target assignment. */
  record TargetStored(String memberId, Set<TopicIdPartition> value) implements ShareEvent {
    public TargetStored {
      value = value == null ? null : Set.copyOf(value);
    }
  }

  /** What a member has. */
  record AssignedStored(String memberId, Assignment<TopicIdPartition> value)
      implements ShareEvent {}

  /** The topics with states at the share coordinator, by id. */
  record TopicsStored(Map<Uuid, ShareTopic> value) implements ShareEvent {
    public TopicsStored {
      value = value == null ? null : Map.copyOf(value);
    }
  }

  /**
   * A topic with states at the share coordinator.
   *
   * @param initializing the partitions whose state may exist or not
   * @param initialized the partitions whose state exists
   * @param isDeleting whether an administrator has deleted the states, some of which may still
   *     exist
   */
  record ShareTopic(
      String name, Set<Integer> initializing, Set<Integer> initialized, boolean isDeleting) {
    public ShareTopic {
      initializing = Set.copyOf(initializing);
      initialized = Set.copyOf(initialized);
    }
  }
}
