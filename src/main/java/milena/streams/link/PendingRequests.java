package milena.streams.link;

import akka.util.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import milena.streams.link.StreamMessage.Response;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Tracks requests in flight, and brokers that are suspected to have failed. It belongs to one
 * {@link StreamLink}; times are from {@link System#nanoTime}.
 *
 * <p>Silence is no proof of failure, since a leader may wait for its followers. So a silent broker
 * is only suspected: requests that any broker can serve go to others, and another broker is asked
 * whether it is still in the cluster.
 */
final class PendingRequests {
  /** Silence after a request's expected time before a broker is suspected. */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  private record Pending(
      int broker,
      long expectedNanos,
      long deadlineNanos,
      CompletableFuture<ByteString> done,
      MessageAssembler parts) {}

  private final Map<Long, Pending> pending = new HashMap<>();
  private final Map<Integer, Long> heardNanos = new HashMap<>();
  private final Set<Integer> suspects = new HashSet<>();
  private long lastId;

  /**
   * @param grace expected time of the broker's work
   * @param timeout timeout of the response
   * @return the id for the response
   */
  long add(
      int broker,
      long nowNanos,
      Duration grace,
      Duration timeout,
      CompletableFuture<ByteString> done) {
    long expected = nowNanos + grace.toNanos() + TIMEOUT.toNanos();
    pending.put(
        ++lastId,
        new Pending(broker, expected, nowNanos + timeout.toNanos(), done, new MessageAssembler()));
    return lastId;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Handles a part of a response; ignores late ones. */
  void arrived(Response response, long nowNanos) {
    Pending requested = pending.get(response.id());
    if (requested == null) {
      return;
    }
    heardNanos.put(requested.broker, nowNanos);
    suspects.remove(requested.broker);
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

  /** Fails all requests to a broker that is gone or was restarted. */
  void failAllOf(int broker) {
    take(each -> each.broker == broker)
        .forEach(each -> each.done.completeExceptionally(lost(broker)));
  }

  /** Forgets a suspicion, since the broker was restarted or has left the cluster. */
  void forget(int broker) {
    suspects.remove(broker);
    heardNanos.remove(broker);
  }

  static DisconnectException lost(int broker) {
    return new DisconnectException(
        broker == BrokerLink.ANY
            ? "No broker is reachable"
            : "Broker " + broker + " is unreachable");
  }

  private List<Pending> take(Predicate<Pending> which) {
    List<Pending> taken = pending.values().stream().filter(which).toList();
    pending.values().removeIf(which);
    return taken;
  }

  /** Returns newly suspected brokers: they owe a response and have been silent for too long. */
  Set<Integer> quiet(long nowNanos) {
    Set<Integer> quiet = new HashSet<>();
    for (Pending each : pending.values()) {
      if (each.expectedNanos - nowNanos < 0) {
        Long heard = heardNanos.get(each.broker);
        if (heard == null || nowNanos - heard > TIMEOUT.toNanos()) {
          quiet.add(each.broker);
        }
      }
    }
    suspects.addAll(quiet);
    return quiet;
  }

  /** Whether the broker is suspected and has not responded since. */
  boolean isSuspect(int broker) {
    return suspects.contains(broker);
  }
}
