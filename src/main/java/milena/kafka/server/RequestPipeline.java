package milena.kafka.server;

import java.util.ArrayDeque;
import java.util.function.Predicate;

/**
 * Queues a connection's in-flight requests. A request starts when all earlier requests have
 * completed, or at once if their APIs may overlap. Responses are sent in request order.
 *
 * <p>Runs on the connection's event loop.
 */
final class RequestPipeline {
  private final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();
  private final ArrayDeque<PendingRequest> started = new ArrayDeque<>();

  void add(PendingRequest request) {
    waiting.add(request);
  }

  int size() {
    return waiting.size() + started.size();
  }

  boolean isAnyStarted() {
    return !started.isEmpty();
  }

  /** The next request that may start, or null; it counts as started. */
  PendingRequest startNext() {
    PendingRequest next = waiting.peek();
    PendingRequest last = started.peekLast();
    if (next == null || last != null && !(last.overlaps() && next.overlaps())) {
      return null;
    }
    waiting.poll();
    started.add(next);
    return next;
  }

  /** The request of the last {@link #startNext} couldn't start after all. */
  void putBack() {
    waiting.addFirst(started.removeLast());
  }

  /** Removes the next request whose response may be written; null when there is none. */
  PendingRequest takeCompleted() {
    PendingRequest head = started.peek();
    return head != null && head.done() ? started.poll() : null;
  }

  /** Drops the requests without side effects, after the client has disconnected. */
  void abandonResponses() {
    abandon(started, request -> request.done() || request.endsWithClient());
    abandon(waiting, PendingRequest::endsWithClient);
  }

  void abandonAll() {
    abandon(started, request -> true);
    abandon(waiting, request -> true);
  }

  private static void abandon(
      ArrayDeque<PendingRequest> requests, Predicate<PendingRequest> which) {
    requests.removeIf(
        request -> {
          boolean ends = which.test(request);
          if (ends) {
            request.abandon();
          }
          return ends;
        });
  }
}
