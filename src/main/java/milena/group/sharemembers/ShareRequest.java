package milena.group.sharemembers;

import java.util.List;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest;
import milena.group.message.GroupType;
import org.apache.kafka.common.Uuid;

/** Requests that only share groups know (KIP-932). Others answer GROUP_ID_NOT_FOUND. */
public sealed interface ShareRequest extends GroupRequest {

  /**
   * ShareGroupHeartbeat: a member joins, shows that it lives, or leaves.
   *
   * @param epoch the member's, or one of those below
   * @param rackId null for no change
   * @param topics by name; null for no change
   */
  record Heartbeat(
      String memberId,
      int epoch,
      String rackId,
      String clientId,
      String clientHost,
      List<String> topics)
      implements ShareRequest {
    public static final int JOINS = 0;
    public static final int LEAVES = -1;

    public Heartbeat {
      topics = topics == null ? null : List.copyOf(topics);
    }

    @Override
    public GroupType joins() {
      return epoch == JOINS ? GroupType.SHARE : null;
    }
  }

  /** The share coordinator has created the states of these partitions. */
  record StatesCreated(Set<TopicIdPartition> partitions) implements ShareRequest {
    public StatesCreated {
      partitions = Set.copyOf(partitions);
    }
  }

  /** ShareGroupDescribe. */
  record Describe() implements ShareRequest {}

  /**
   * AlterShareGroupOffsets: prepares an empty or new group for other start offsets. Answered with
   * {@link ShareResponse.Initialization}.
   */
  record ResetOffsets(Set<TopicIdPartition> partitions) implements ShareRequest {
    public ResetOffsets {
      partitions = Set.copyOf(partitions);
    }

    @Override
    public GroupType joins() {
      return GroupType.SHARE;
    }
  }

  /**
   * DeleteShareGroupOffsets and DeleteGroups: notes that the states of these topics will be
   * deleted, if the group is empty. Answered with {@link ShareResponse.Deletion}.
   *
   * @param topics null for all
   */
  record DeleteStates(Set<Uuid> topics) implements ShareRequest {
    public DeleteStates {
      topics = topics == null ? null : Set.copyOf(topics);
    }
  }

  /** The share coordinator has deleted all states of these topics. */
  record StatesDeleted(Set<Uuid> topics) implements ShareRequest {
    public StatesDeleted {
      topics = Set.copyOf(topics);
    }
  }
}
