package milena.streams.link;

import akka.util.ByteString;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.DisconnectException;

/**
 * Tracks the pending responses of a {@link StreamLink}. When the link ends, all of them fail,
 * including those of requests still in its mailbox and of later requests. It is thread-safe.
 */
public final class PendingResponses {
  private final Set<CompletableFuture<ByteString>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /** Adds a pending response. */
  CompletableFuture<ByteString> next() {
    CompletableFuture<ByteString> response = new CompletableFuture<>();
    open.add(response);
    response.whenComplete((bytes, failure) -> open.remove(response));
    // Check after adding, so that either this or {@link #close} fails the response.
    if (isClosed) {
      fail(response);
    }
    return response;
  }

  /** Fails all pending and future responses. */
  void close() {
    isClosed = true;
    open.forEach(PendingResponses::fail);
  }

  private static void fail(CompletableFuture<ByteString> response) {
    response.completeExceptionally(new DisconnectException("This link to the brokers is closed"));
  }
}
