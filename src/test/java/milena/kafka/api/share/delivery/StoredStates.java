package milena.kafka.api.share.delivery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.share.state.ShareStates;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Read;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.StateBatch;
import org.apache.kafka.common.protocol.Errors;

/** Share coordinators in memory. A test can have them refuse, or answer only later. */
final class StoredStates implements ShareStates {
  private static final class Stored {
    private int leaderEpoch = -1;
    private long startOffset = ShareStateRequest.NO_START_OFFSET;
    private final TreeMap<Long, StateBatch> batches = new TreeMap<>();
  }

  private final Map<SharePartitionKey, Stored> states = new HashMap<>();

  /** The answer to the next writes; null to store them. */
  volatile Errors rejection;

  /** The answers wait for this. */
  volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null);

  @Override
  public CompletionStage<ShareStateResponse> ask(SharePartitionKey key, ShareStateRequest request) {
    return open.thenApply(now -> respond(key, request));
  }

  private synchronized ShareStateResponse respond(
      SharePartitionKey key, ShareStateRequest request) {
    Stored stored = states.computeIfAbsent(key, absent -> new Stored());
    if (request instanceof Read read) {
      stored.leaderEpoch = read.leaderEpoch();
      return new ShareStateResponse.State(
          0, stored.startOffset, List.copyOf(stored.batches.values()));
    }
    Write write = (Write) request;
    if (write.leaderEpoch() < stored.leaderEpoch) {
      return new ShareStateResponse.Rejected(Errors.FENCED_LEADER_EPOCH);
    }
    if (rejection != null) {
      return new ShareStateResponse.Rejected(rejection);
    }
    stored.startOffset = write.startOffset();
    for (StateBatch batch : write.batches()) {
      for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
        stored.batches.put(
            offset, new StateBatch(offset, offset, batch.state(), batch.deliveryCount()));
      }
    }
    stored.batches.headMap(stored.startOffset).clear();
    return new ShareStateResponse.Done();
  }

  /** Another leader has read the state. */
  synchronized void fence() {
    states.values().forEach(stored -> stored.leaderEpoch++);
  }
}
