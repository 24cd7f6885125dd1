package milena.client.network;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.apache.kafka.common.errors.TimeoutException;

/** Queues requests until a connection is ready or their deadline passes. */
public final class CallQueue {
  private final Deque<NetworkCall> calls = new ArrayDeque<>();

  public void add(NetworkCall call) {
    calls.add(call);
  }

  public boolean isEmpty() {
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
    for (Iterator<NetworkCall> each = calls.iterator(); each.hasNext(); ) {
      NetworkCall call = each.next();
      if (call.deadlineMs() <= nowMs) {
        each.remove();
        call.response()
            .completeExceptionally(
                new TimeoutException("No broker was reachable in time for " + call.api().name));
      }
    }
  }

  public void fail(RuntimeException cause) {
    while (!calls.isEmpty()) {
      calls.poll().response().completeExceptionally(cause);
    }
  }
}
