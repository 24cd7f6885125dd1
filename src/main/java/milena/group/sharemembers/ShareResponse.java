package milena.group.sharemembers;

import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupResponse;
import milena.group.modern.ModernDescription;

/** Defines the responses to {@link ShareRequest}s. Errors are a {@link GroupResponse.Rejected}. */
public sealed interface ShareResponse extends GroupResponse {

  /**
   * @param epoch the member's epoch; as in the request when it leaves
   * @param assignment what the member may read; null for no change
   * @param initialization the states to be created now
   */
  record Heartbeat(
      int epoch,
      int heartbeatIntervalMs,
      Set<TopicIdPartition> assignment,
      Initialization initialization)
      implements ShareResponse {
    public Heartbeat {
      assignment = assignment == null ? null : Set.copyOf(assignment);
    }
  }

  /**
   * States that the share coordinator must create. The group gets the result as {@link
   * ShareRequest.StatesCreated}.
   *
   * @param added the partitions that their topic got while the group was reading it
   */
  record Initialization(
      int stateEpoch, Set<TopicIdPartition> partitions, Set<TopicIdPartition> added)
      implements ShareResponse {
    public Initialization {
      partitions = Set.copyOf(partitions);
      added = Set.copyOf(added);
    }
  }

  /**
   * States that the share coordinator must delete. The group gets the result as {@link
   * ShareRequest.StatesDeleted}. Topics without states are missing.
   */
  record Deletion(Set<TopicIdPartition> partitions) implements ShareResponse {
    public Deletion {
      partitions = Set.copyOf(partitions);
    }
  }

  /**
   * @param initialized the partitions with a state
   */
  record Described(
      ModernDescription<ShareMember, TopicIdPartition> description,
      Set<TopicIdPartition> initialized,
      String assignor)
      implements ShareResponse {

    public Described {
      initialized = Set.copyOf(initialized);
    }
  }
}
