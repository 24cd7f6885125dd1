package milena.streams.port;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.apache.kafka.common.errors.TimeoutException;

/** Queues requests until a connection is ready or their deadline passes. */
final class CallQueue {
  private final Deque<Request> calls = new ArrayDeque<>();

  void add(Request call) {
    calls.add(call);
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }

  /** As {@link Lane#send}. */
  boolean sendTo(PortConnection connection, long nowMs) {
    expire(nowMs);
    while (!calls.isEmpty() && connection.isReady(nowMs)) {
      connection.send(calls.poll(), nowMs);
    }
    return calls.isEmpty();
  }

  private void expire(long nowMs) {
    for (Iterator<Request> each = calls.iterator(); each.hasNext(); ) {
      Request call = each.next();
      if (call.deadlineMs() <= nowMs) {
        each.remove();
        call.response()
            .completeExceptionally(
                new TimeoutException("No broker was reachable in time for " + call.api().name));
      }
    }
  }

  void fail(RuntimeException cause) {
    while (!calls.isEmpty()) {
      calls.poll().response().completeExceptionally(cause);
    }
  }
}
