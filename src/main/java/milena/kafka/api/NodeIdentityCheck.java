package milena.kafka.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.metadata.ImageSource;

/** Checks that a client has reached the cluster and node that it intended (KIP-1242). */
@FunctionalInterface
public interface NodeIdentityCheck {
  /** Accepts any id. Kafka doesn't check on controller listeners or before authentication. */
  NodeIdentityCheck ANY = (clusterId, nodeId) -> CompletableFuture.completedFuture(true);

  /** Completes on any thread. */
  CompletionStage<Boolean> is(String clusterId, int nodeId);

  /** The broker with this id, in the cluster of these images. */
  static NodeIdentityCheck broker(int self, ImageSource images) {
    return (clusterId, nodeId) ->
        CompletableFuture.completedFuture(
            nodeId == self && images.current().clusterId().filter(clusterId::equals).isPresent());
  }
}
