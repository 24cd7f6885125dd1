package milena.streams.engine;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.client.Calls;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * Combines lookups of topics into few Metadata requests. One request is in flight, and later
 * lookups share the next, so no response is older than its lookup. It is thread-safe.
 */
final class MetadataBatches {
  private record Batch(Set<String> names, CompletableFuture<MetadataResponseData> response) {}

  private final Function<Set<String>, CompletionStage<MetadataResponseData>> send;
  private Batch waiting;
  private boolean isInFlight;

  MetadataBatches(Function<Set<String>, CompletionStage<MetadataResponseData>> send) {
    this.send = send;
  }

  CompletionStage<MetadataResponseData> request(Collection<String> names) {
    if (names.isEmpty()) {
      return CompletableFuture.completedFuture(new MetadataResponseData());
    }
    Batch batch;
    synchronized (this) {
      if (waiting == null) {
        waiting = new Batch(new HashSet<>(), new CompletableFuture<>());
      }
      batch = waiting;
      batch.names.addAll(names);
      if (isInFlight) {
        return batch.response;
      }
      isInFlight = true;
    }
    sendNext();
    return batch.response;
  }

  private void sendNext() {
    Batch batch;
    synchronized (this) {
      batch = waiting;
      waiting = null;
      isInFlight = batch != null;
    }
    if (batch != null) {
      CompletableFuture.completedFuture(batch.names)
          .thenCompose(send)
          .whenComplete(
              (response, failure) -> {
                if (failure == null) {
                  batch.response.complete(response);
                } else {
                  batch.response.completeExceptionally(Calls.unwrapped(failure));
                }
                sendNext();
              });
    }
  }
}
