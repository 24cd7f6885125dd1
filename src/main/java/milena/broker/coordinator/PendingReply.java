package milena.broker.coordinator;

import java.util.concurrent.CompletableFuture;

/** A pending answer. The coordinator completes it, or its handle when it closes. */
public final class PendingReply<R> extends CompletableFuture<R> {
  PendingReply() {}
}
