package milena.group.consumer;

import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupResponse;
import milena.group.modern.ModernDescription;

/**
 * Defines the responses to {@link ConsumerRequest}s. Errors are a {@link GroupResponse.Rejected}.
 */
public sealed interface ConsumerResponse extends GroupResponse {

  /**
   * @param epoch the member's epoch; as in the request when it leaves
   * @param assignment what the member may read; null for no change
   * @param unmatched patterns that must be matched against the topics now; the group gets the
   *     result as {@link ConsumerRequest.PatternsMatched}
   */
  record Heartbeat(
      String memberId,
      int epoch,
      int heartbeatIntervalMs,
      Set<TopicIdPartition> assignment,
      Set<String> unmatched)
      implements ConsumerResponse {
    public Heartbeat {
      assignment = assignment == null ? null : Set.copyOf(assignment);
      unmatched = Set.copyOf(unmatched);
    }
  }

  /**
   * @param assignor the one in use
   */
  record Described(ModernDescription<ConsumerMember, TopicIdPartition> description, String assignor)
      implements ConsumerResponse {}
}
