package milena.share.state;

import java.util.List;

/**
 * Defines the requests to the share coordinator about one share partition.
 *
 * <p>The state epoch grows when the group's start offset is reset, and the leader epoch with each
 * leader of the partition. A request with an older one is rejected with FENCED_STATE_EPOCH or
 * FENCED_LEADER_EPOCH. An epoch of -1 is not checked.
 */
public sealed interface ShareStateRequest {
  /** A start offset that isn't known yet: the leader chooses it by the group's settings. */
  long NO_START_OFFSET = -1;

  /**
   * Creates the state, or replaces it. The response is {@link ShareStateResponse.Done}.
   *
   * @param startOffset may be {@link #NO_START_OFFSET}
   */
  record Initialize(int stateEpoch, long startOffset) implements ShareStateRequest {}

  /**
   * Reads the state for a new leader, and fences earlier leaders. The response is {@link
   * ShareStateResponse.State}; rejected with INVALID_REQUEST if there is no state.
   */
  record Read(int leaderEpoch) implements ShareStateRequest {}

  /**
   * Stores changes. The response is {@link ShareStateResponse.Done}; rejected with INVALID_REQUEST
   * if there is no state. Writes may be repeated, and may take effect in any order: where batches
   * overlap, the larger delivery count wins, then the later {@link DeliveryState}.
   *
   * @param startOffset what is before it is forgotten; the largest counts
   * @param batches those that have changed
   */
  record Write(int stateEpoch, int leaderEpoch, long startOffset, List<StateBatch> batches)
      implements ShareStateRequest {

    public Write {
      batches = List.copyOf(batches);
    }
  }

  /** The response is always {@link ShareStateResponse.Summary}. */
  record ReadSummary() implements ShareStateRequest {}

  /** Forgets the state, if there is any. The response is {@link ShareStateResponse.Done}. */
  record Delete() implements ShareStateRequest {}

  /**
   * Stores the whole state again, so that older records can be removed from the log. The response
   * is {@link ShareStateResponse.Done}.
   */
  record StoreAgain() implements ShareStateRequest {}
}
