package milena.broker.coordinator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.broker.coordinator.PartitionWriter.Marker;
import milena.common.ProducerIdAndEpoch;
import milena.record.ControlRecord;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the open transactions in one partition of an internal topic. It writes their markers, and
 * notifies the coordinators that have records in them. Thread-safe.
 */
final class OpenTransactions {
  private final CoordinatorEnvironment environment;
  private final Function<String, CoordinatorHandle<?, ?, ?>> handles;

  /** The coordinators with committed records in a producer's open transaction, by producer id. */
  private final Map<Long, Set<String>> members = new HashMap<>();

  private final Set<CompletableFuture<Errors>> pending = new LinkedHashSet<>();
  private boolean isClosed;

  /**
   * @param handles finds a coordinator by its id; null if nothing is left of it
   */
  OpenTransactions(
      CoordinatorEnvironment environment, Function<String, CoordinatorHandle<?, ?, ?>> handles) {
    this.environment = environment;
    this.handles = handles;
  }

  /** The coordinator with this id has records in the producer's open transaction. */
  synchronized void join(long producerId, String id) {
    members.computeIfAbsent(producerId, absent -> new HashSet<>()).add(id);
  }

  /** See {@link Coordinators#writeMarker}. */
  CompletionStage<Errors> end(
      PartitionWriter writer, ControlRecord marker, ProducerIdAndEpoch producer, int version) {
    CompletableFuture<Errors> done = new CompletableFuture<>();
    synchronized (this) {
      if (isClosed) {
        return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
      }
      pending.add(done);
    }
    Runnable cancelTimer =
        environment.schedule(
            environment.writeTimeoutMs(), () -> done.complete(Errors.REQUEST_TIMED_OUT));
    done.thenRun(() -> forget(done, cancelTimer));
    writer.write(
        new Marker(
            marker.toBatch(producer.producerId(), producer.producerEpoch(), environment.wallMs()),
            version,
            new PartitionWriter.Outcome() {
              @Override
              public void committed(long offset) {
                tell(producer.producerId(), marker.committed(), offset, done);
              }

              @Override
              public void rejected(Errors error) {
                done.complete(error);
              }
            }));
    return done;
  }

  private synchronized void forget(CompletableFuture<Errors> marker, Runnable cancelTimer) {
    pending.remove(marker);
    cancelTimer.run();
  }

  private synchronized Set<String> remove(long producerId) {
    return Objects.requireNonNullElse(members.remove(producerId), Set.of());
  }

  /** Tells the coordinators that the transaction has ended, and waits for them. */
  private void tell(
      long producerId, boolean committed, long offset, CompletableFuture<Errors> done) {
    CompletableFuture<?>[] noted =
        remove(producerId).stream()
            .map(handles)
            .filter(Objects::nonNull)
            .map(handle -> handle.transactionEnded(producerId, committed, offset))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(noted).thenRun(() -> done.complete(Errors.NONE));
  }

  /** Rejects all unanswered and later markers. */
  void close() {
    List<CompletableFuture<Errors>> left;
    synchronized (this) {
      isClosed = true;
      left = List.copyOf(pending);
    }
    left.forEach(marker -> marker.complete(Errors.NOT_LEADER_OR_FOLLOWER));
  }
}
