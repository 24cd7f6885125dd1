package milena.broker.coordinator;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import milena.common.ProducerIdAndEpoch;
import milena.record.ControlRecord;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the coordinators of one partition of an internal topic, for as long as this node leads it
 * without interruption. A new leader epoch of the same leader is not an interruption, since the log
 * stays as it is. This is a plain object: its threads, time and log come from a {@link
 * CoordinatorEnvironment}. Thread-safe.
 *
 * <pre>
 *   waiting for the replica --> loading --> serving --> closed
 *     (leads, and all that earlier leaders wrote is committed)
 * </pre>
 */
final class ServedPartition<Q, R, V> {
  private static final Logger LOG = LoggerFactory.getLogger(ServedPartition.class);

  /** The pause before a rejected request of this node is repeated, and before a reload. */
  private static final long RETRY_MS = 1_000;

  private final String name;
  private final Coordinators<Q, R, V> kind;
  private final CoordinatorEnvironment environment;
  private final Supplier<Set<String>> topicNames;
  private final Map<String, CoordinatorHandle<Q, R, V>> handles = new ConcurrentHashMap<>();
  private final OpenTransactions transactions;

  /** Topics that were deleted while the partition was being loaded. */
  private final Set<String> deletedMeanwhile = new HashSet<>();

  /** The epoch in which this node began to lead. Transactions' markers carry it. */
  private int firstEpoch;

  private int leaderEpoch;

  /** Where the log ended when this node began to lead; -1 before. */
  private long loadTo = -1;

  private boolean isLoading;
  private volatile PartitionWriter writer;
  private volatile boolean isServing;
  private volatile boolean isClosed;

  /**
   * @param leaderEpoch in which the metadata has made this node the leader
   * @param topicNames all topics that exist now
   */
  ServedPartition(
      int partition,
      int leaderEpoch,
      Coordinators<Q, R, V> kind,
      CoordinatorEnvironment environment,
      Supplier<Set<String>> topicNames) {
    this.name = kind.topic() + "-" + partition;
    this.firstEpoch = leaderEpoch;
    this.kind = kind;
    this.environment = environment;
    this.topicNames = topicNames;
    this.transactions = new OpenTransactions(environment, handles::get);
  }

  // The replica -----------------------------------------------------------------------------

  /** Must be called with every view that the replica publishes, in order. */
  void published(boolean leads, int epoch, long highWatermark, long logEndOffset) {
    if (!follow(leads, epoch, highWatermark, logEndOffset)) {
      close();
    }
  }

  /** False after a break. */
  private synchronized boolean follow(
      boolean leads, int epoch, long highWatermark, long logEndOffset) {
    if (loadTo < 0) {
      if (!leads || epoch < firstEpoch) {
        return true;
      }
      firstEpoch = epoch;
      loadTo = logEndOffset;
    } else if (!leads || epoch > leaderEpoch + 1) {
      return false; // another node may have coordinated in an epoch that the replica has missed
    }
    leaderEpoch = epoch;
    if (writer != null) {
      writer.advance(epoch, highWatermark);
    } else if (!isLoading && highWatermark >= loadTo) {
      isLoading = true;
      environment.load(loadTo, kind.load(firstEpoch), this::loaded);
    }
    return true;
  }

  /** Whether a write waits for the followers. */
  boolean awaitsCommits() {
    return writer != null && writer.awaitsCommits();
  }

  private void loaded(Map<String, CoordinatorState<Q, R, V>> found) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      writer = new PartitionWriter(environment, transactions, leaderEpoch, loadTo, this::reload);
    }
    found.forEach(this::add);
    Set<String> gone;
    synchronized (this) {
      isServing = true;
      gone = Set.copyOf(deletedMeanwhile);
    }
    LOG.debug("Loaded {}: {} coordinators", this, found.size());
    // Commits are accepted only for topics in the image, and the leader's image includes all events
    // before its epoch. So what the image lacks was deleted.
    Set<String> existing = topicNames.get();
    removeTopics(topic -> gone.contains(topic) || !existing.contains(topic));
    if (isClosed) {
      closeHandles();
    }
  }

  private void add(String id, CoordinatorState<Q, R, V> state) {
    CoordinatorHandle<Q, R, V> handle = new CoordinatorHandle<>(this, id, state);
    handles.put(id, handle);
    state.openTransactions().forEach(producer -> transactions.join(producer, id));
    handle.publish();
    if (state.nextDeadlineMs() != Long.MAX_VALUE) {
      handle.wake();
    }
  }

  // Requests --------------------------------------------------------------------------------

  /** Whether the partition is loaded, and not closed. */
  boolean isServing() {
    return isServing && !isClosed;
  }

  /** See {@link Coordinators#ask}. */
  CompletionStage<R> ask(String id, Q request) {
    if (isClosed || !isServing) {
      return CompletableFuture.completedFuture(
          rejected(isClosed ? Errors.NOT_COORDINATOR : Errors.COORDINATOR_LOAD_IN_PROGRESS));
    }
    CompletableFuture<R> reply = new CompletableFuture<>();
    CoordinatorHandle<Q, R, V> handle = findOrCreate(id);
    while (!handle.ask(request, reply)) {
      CoordinatorHandle<Q, R, V> next = findOrCreate(id); // nothing was left of the last one
      if (next == handle) {
        return CompletableFuture.completedFuture(
            rejected(isClosed ? Errors.NOT_COORDINATOR : Errors.COORDINATOR_NOT_AVAILABLE));
      }
      handle = next;
    }
    if (isClosed) {
      handle.close(Errors.NOT_COORDINATOR);
    }
    return reply;
  }

  private CoordinatorHandle<Q, R, V> findOrCreate(String id) {
    CoordinatorHandle<Q, R, V> known = handles.get(id);
    return known != null
        ? known
        : handles.computeIfAbsent(
            id, absent -> new CoordinatorHandle<>(this, id, kind.create(id, firstEpoch)));
  }

  List<V> views() {
    return handles.values().stream().map(CoordinatorHandle::view).filter(Objects::nonNull).toList();
  }

  /** See {@link Coordinators#writeMarker}. */
  CompletionStage<Errors> writeMarker(
      ControlRecord marker, ProducerIdAndEpoch producer, int transactionVersion) {
    return isServing
        ? transactions.end(writer, marker, producer, transactionVersion)
        : CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  /** Removes what is stored about these topics. */
  void topicsDeleted(Set<String> names) {
    synchronized (this) {
      if (!isServing) {
        deletedMeanwhile.addAll(names);
        return;
      }
    }
    removeTopics(names::contains);
  }

  private void removeTopics(Predicate<String> isDeleted) {
    Q request = kind.topicsDeleted(isDeleted);
    if (request != null) {
      handles.keySet().forEach(id -> askUntilAccepted(id, request));
    }
  }

  private void askUntilAccepted(String id, Q request) {
    ask(id, request)
        .thenAccept(
            response -> {
              if (kind.isRejected(response) && !isClosed) {
                environment.schedule(RETRY_MS, () -> askUntilAccepted(id, request));
              }
            });
  }

  // Called by the handles -------------------------------------------------------------------

  CoordinatorEnvironment environment() {
    return environment;
  }

  PartitionWriter writer() {
    return writer;
  }

  R rejected(Errors error) {
    return kind.rejected(error);
  }

  void changed(V view) {
    try {
      kind.changed(view);
    } catch (RuntimeException e) {
      LOG.error("A listener of {} has failed.", this, e);
    }
  }

  /** Nothing is left of this group or id. */
  void remove(CoordinatorHandle<Q, R, V> handle) {
    handles.remove(handle.id(), handle);
  }

  /** The last resort: a coordinator has failed to apply what is stored, or to return to it. */
  void failed(CoordinatorHandle<Q, R, V> handle, Throwable failure) {
    LOG.error("{} has lost its state.", handle, failure);
    environment.schedule(RETRY_MS, () -> reload("a coordinator has lost its state"));
  }

  // The end ---------------------------------------------------------------------------------

  private void reload(String why) {
    if (!isClosed) {
      LOG.warn("Reading {} again, since {}.", this, why);
      close();
    }
  }

  /** Tells all waiting and later clients to look for the new coordinator. */
  void close() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    if (writer != null) {
      writer.close();
    }
    transactions.close();
    closeHandles();
    environment.closed();
  }

  private void closeHandles() {
    handles.values().forEach(handle -> handle.close(Errors.NOT_COORDINATOR));
  }

  @Override
  public String toString() {
    return name;
  }
}
