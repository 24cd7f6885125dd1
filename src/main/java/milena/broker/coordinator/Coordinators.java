package milena.broker.coordinator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.common.ProducerIdAndEpoch;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Routes requests to the groups, transactional ids or share partitions that this node coordinates.
 * A subclass defines how its kind is stored. Thread-safe.
 *
 * @param <Q> requests
 * @param <R> responses
 * @param <V> the immutable view for other threads
 */
public abstract class Coordinators<Q, R, V> {
  private final Map<Integer, CoordinatorPartitionHandle<Q, R, V>> partitions =
      new ConcurrentHashMap<>();
  private final List<Consumer<V>> listeners = new CopyOnWriteArrayList<>();
  private volatile int partitionCount;
  private volatile boolean isStartingPartitions;

  /** The partition of the internal topic that an id belongs to, by Kafka's rule. */
  public static int partitionFor(String id, int count) {
    return Utils.abs(id.hashCode()) % count;
  }

  /**
   * The broker that coordinates an id; {@link PartitionImage#NO_LEADER} for none.
   *
   * @param topic the internal topic; null while it doesn't exist
   */
  public static int brokerFor(String id, TopicImage topic) {
    return topic == null
        ? PartitionImage.NO_LEADER
        : topic.partition(partitionFor(id, topic.partitions().size())).leader();
  }

  /**
   * Sends a request to one coordinator. The response may take minutes when it depends on other
   * members of a group. It is a rejection when this node can't respond.
   */
  public CompletionStage<R> ask(String id, Q request) {
    int count = partitionCount;
    CoordinatorPartitionHandle<Q, R, V> facade =
        count == 0 ? null : partitions.get(partitionFor(id, count));
    return facade == null
        ? CompletableFuture.completedFuture(rejected(Errors.NOT_COORDINATOR))
        : facade.ask(id, request);
  }

  /** The committed state of one id; null if this node doesn't have it, or not yet. */
  public V view(String id) {
    int count = partitionCount;
    CoordinatorPartitionHandle<Q, R, V> facade =
        count == 0 ? null : partitions.get(partitionFor(id, count));
    CoordinatorHandle<Q, R, V> handle = facade == null ? null : facade.handles.get(id);
    return handle == null ? null : handle.view;
  }

  /** All that exist on this node. */
  public List<V> list() {
    List<V> views = new ArrayList<>();
    partitions.values().forEach(facade -> views.addAll(facade.readableViews()));
    return views;
  }

  /** All that exist in one partition; null if this node doesn't serve it, or not yet. */
  public Collection<V> list(int partition) {
    CoordinatorPartitionHandle<Q, R, V> facade = partitions.get(partition);
    return facade == null || !facade.isServing() ? null : facade.views();
  }

  /** Whether this node is still loading a partition. */
  public boolean isLoading() {
    return isStartingPartitions
        || partitions.values().stream().anyMatch(facade -> !facade.isReadable());
  }

  /**
   * Calls the listener with all that exist, and then after each change. It may be called on several
   * threads, and must not block.
   */
  public void follow(Consumer<V> listener) {
    listeners.add(listener);
    partitions.values().forEach(facade -> facade.views().forEach(listener));
  }

  /**
   * Ends a producer's transaction in a partition of the internal topic.
   *
   * @param transactionVersion decides which epochs the log accepts
   * @return NONE when the marker is committed and all coordinators have taken note of it
   */
  public CompletionStage<Errors> writeMarker(
      int partition, ControlRecord marker, ProducerIdAndEpoch producer, int transactionVersion) {
    CoordinatorPartitionHandle<Q, R, V> facade = partitions.get(partition);
    return facade == null
        ? CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER)
        : facade.writeMarker(marker, producer, transactionVersion);
  }

  // How the kind is stored ------------------------------------------------------------------

  public abstract String topic();

  /**
   * A group or transactional id of which nothing is stored.
   *
   * @param leaderEpoch the epoch in which this node leads the partition
   */
  public abstract CoordinatorState<Q, R, V> create(String id, int leaderEpoch);

  /**
   * @param leaderEpoch the epoch in which this node leads the partition
   */
  public abstract Loading<Q, R, V> load(int partition, int leaderEpoch);

  public abstract R rejected(Errors error);

  /** Whether the request changes nothing, and may see records that are not committed yet. */
  public boolean isRead(Q request) {
    return false;
  }

  /**
   * The request that removes what is stored about deleted topics; null if there is nothing to do.
   *
   * @param isDeleted by topic name, for what is stored without the topic's id
   */
  public Q topicsDeleted(Predicate<String> isDeleted) {
    return null;
  }

  /** Whether this response to {@link #topicsDeleted} means that the request must be repeated. */
  public boolean isRejected(R response) {
    return false;
  }

  /** Builds the state of a partition from its records, which come in log order. */
  public interface Loading<Q, R, V> {
    /**
     * @throws RuntimeException when the record is damaged; loading continues with the next
     */
    void record(RecordBatch batch, RecordCursor record);

    /** The end of a transaction, for topics that producers write to in transactions. */
    default void marker(RecordBatch batch, ControlRecord marker) {}

    /** All that exist, by id. */
    Map<String, CoordinatorState<Q, R, V>> loaded();
  }

  // Called by the host ----------------------------------------------------------------------

  void partitionCount(int count) {
    partitionCount = count;
  }

  /** Whether this node leads a partition that has no facade yet. */
  void startingPartitions(boolean isStarting) {
    isStartingPartitions = isStarting;
  }

  void serve(int partition, CoordinatorPartitionHandle<Q, R, V> facade) {
    CoordinatorPartitionHandle<Q, R, V> before = partitions.put(partition, facade);
    if (before != null) {
      before.close(); // its actor is still stopping
    }
  }

  /** Closes a partition. Waiting clients are told to look for the new coordinator. */
  void resign(int partition, CoordinatorPartitionHandle<Q, R, V> facade) {
    partitions.remove(partition, facade);
    facade.close();
  }

  void changed(V view) {
    listeners.forEach(listener -> listener.accept(view));
  }
}
