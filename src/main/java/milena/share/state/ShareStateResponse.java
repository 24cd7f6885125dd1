package milena.share.state;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** Defines the responses to a {@link ShareStateRequest}. Any request may get {@link Rejected}. */
public sealed interface ShareStateResponse {

  /** NONE unless the request was rejected. */
  default Errors error() {
    return Errors.NONE;
  }

  record Rejected(Errors error) implements ShareStateResponse {}

  record Done() implements ShareStateResponse {}

  /**
   * The stored state.
   *
   * @param startOffset {@link ShareStateRequest#NO_START_OFFSET} if it isn't chosen yet
   * @param batches in the order of their offsets, without overlaps. Records between them were never
   *     delivered, or were acquired and never acknowledged
   */
  record State(int stateEpoch, long startOffset, List<StateBatch> batches)
      implements ShareStateResponse {

    public State {
      batches = List.copyOf(batches);
    }
  }

  /**
   * The state without its batches.
   *
   * @param startOffset {@link ShareStateRequest#NO_START_OFFSET} if it isn't chosen yet, or if
   *     there is no state
   * @param finalCount how many records from the start offset on are in a final state; -1 without
   *     start offset
   */
  record Summary(int stateEpoch, int leaderEpoch, long startOffset, int finalCount)
      implements ShareStateResponse {}
}
