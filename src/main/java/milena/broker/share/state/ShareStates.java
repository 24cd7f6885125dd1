package milena.broker.share.state;

import java.util.concurrent.CompletionStage;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateResponse;

/** Sends requests to the cluster's share coordinators. Implementations are thread-safe. */
@FunctionalInterface
public interface ShareStates {
  /**
   * Asks the coordinator of this group and partition, on whichever broker it is. Repeats the
   * request for a while if the coordinator can't be reached. Then the response is
   * COORDINATOR_NOT_AVAILABLE, and what was to be written may be stored or not. The stage never
   * fails, and may complete on any thread.
   */
  CompletionStage<ShareStateResponse> ask(SharePartitionKey key, ShareStateRequest request);
}
