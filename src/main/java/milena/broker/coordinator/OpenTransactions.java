package milena.broker.coordinator;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import milena.broker.coordinator.PartitionWriter.Marker;
import org.apache.kafka.common.protocol.Errors;

/** Tracks the open transactions in one partition of an internal topic, and their markers. */
final class OpenTransactions {
  /** The coordinators with committed records in a producer's open transaction, by producer id. */
  private final Map<Long, Set<String>> members = new HashMap<>();

  /** Oldest first. */
  private final Queue<Marker> markers = new ArrayDeque<>();

  /** The coordinator with this id has records in the producer's open transaction. */
  void join(long producerId, String id) {
    members.computeIfAbsent(producerId, absent -> new HashSet<>()).add(id);
  }

  /** Forgets a transaction, and returns the ids of its coordinators. */
  Set<String> end(long producerId) {
    return Objects.requireNonNullElse(members.remove(producerId), Set.of());
  }

  void await(Marker marker) {
    markers.add(marker);
  }

  /** Fails the markers that are overdue. They may still be committed. */
  void expire(long nowMs) {
    while (nextDeadlineMs() <= nowMs) {
      markers.remove().done().complete(Errors.REQUEST_TIMED_OUT);
    }
  }

  long nextDeadlineMs() {
    while (!markers.isEmpty() && markers.element().done().isDone()) {
      markers.remove();
    }
    return markers.isEmpty() ? DeadlineTimer.NEVER : markers.element().deadlineMs();
  }
}
