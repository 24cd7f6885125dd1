package milena.streams.link;

import akka.util.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import milena.streams.link.StreamMessage.Response;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Tracks requests in flight. It belongs to one {@link StreamLink}; times are from {@link
 * System#nanoTime}.
 */
final class PendingRequests {
  private record Pending(
      int broker, long deadlineNanos, CompletableFuture<ByteString> done, MessageAssembler parts) {}

  private final Map<Long, Pending> pending = new HashMap<>();
  private long lastId;

  /** Returns the id for the response. */
  long add(int broker, long deadlineNanos, CompletableFuture<ByteString> done) {
    pending.put(++lastId, new Pending(broker, deadlineNanos, done, new MessageAssembler()));
    return lastId;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Handles a part of a response; ignores late ones. */
  void arrived(Response response) {
    Pending requested = pending.get(response.id());
    if (requested == null) {
      return;
    }
    ByteString whole = requested.parts.add(response);
    if (whole != null) {
      pending.remove(response.id());
      requested.done.complete(whole);
    }
  }

  /** Fails requests that are past their timeout. */
  void failLate(long nowNanos) {
    take(each -> each.deadlineNanos - nowNanos < 0)
        .forEach(
            each ->
                each.done.completeExceptionally(
                    new TimeoutException("Broker " + each.broker + " did not respond in time")));
  }

  /** Fails all requests to brokers that are fenced, gone or restarted. */
  void failAllOf(IntPredicate isLost) {
    take(each -> isLost.test(each.broker))
        .forEach(each -> each.done.completeExceptionally(lost(each.broker)));
  }

  static DisconnectException lost(int broker) {
    return new DisconnectException("Broker " + broker + " is unreachable");
  }

  private List<Pending> take(Predicate<Pending> which) {
    List<Pending> taken = pending.values().stream().filter(which).toList();
    pending.values().removeIf(which);
    return taken;
  }
}
