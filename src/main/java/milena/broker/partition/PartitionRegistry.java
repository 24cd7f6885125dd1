package milena.broker.partition;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import milena.common.TopicIdPartition;
import milena.tiering.runtime.cache.TierCache;

/**
 * Lists the replicas on this node. Replicas register themselves, and any thread may look them up.
 */
public final class PartitionRegistry {
  private final ConcurrentHashMap<TopicIdPartition, PartitionHandle> handles =
      new ConcurrentHashMap<>();
  private final ConcurrentHashMap<TopicIdPartition, Copy> copies = new ConcurrentHashMap<>();
  private final CopyOnWriteArrayList<Consumer<PartitionHandle>> arrivals =
      new CopyOnWriteArrayList<>();
  private final RejectedFirstBatches rejectedFirstBatches = new RejectedFirstBatches();
  private volatile Optional<TierCache> cache = Optional.empty();

  /**
   * Sets the cache through which readers reach remote storage. Call it before the first replica
   * opens.
   */
  public void readThrough(TierCache ofNode) {
    cache = Optional.of(ofNode);
  }

  Optional<TierCache> cache() {
    return cache;
  }

  public RejectedFirstBatches rejectedFirstBatches() {
    return rejectedFirstBatches;
  }

  /** The replica's handle; null when this node doesn't have it (yet). */
  public PartitionHandle find(TopicIdPartition id) {
    return handles.get(id);
  }

  public Collection<PartitionHandle> all() {
    return handles.values();
  }

  /**
   * Calls {@code listener} for each replica that registers from now on, on the replica's thread.
   * The listener must not block.
   *
   * @return removes the listener
   */
  public Runnable onEnter(Consumer<PartitionHandle> listener) {
    arrivals.add(listener);
    return () -> arrivals.remove(listener);
  }

  /**
   * A copy of a replica's log, made by a move to another directory.
   *
   * @param logEnd the copy's log end so far
   */
  public record Copy(ReplicaDirectory directory, long logEnd, long sizeInBytes) {}

  /** The copy of a replica that is being made; null for none. */
  public Copy copyOf(TopicIdPartition id) {
    return copies.get(id);
  }

  void showCopy(TopicIdPartition id, Copy copy) {
    copies.put(id, copy);
  }

  void dropCopy(TopicIdPartition id, ReplicaDirectory directory) {
    copies.computeIfPresent(id, (any, copy) -> copy.directory() == directory ? null : copy);
  }

  void enter(PartitionHandle handle) {
    handles.put(handle.id(), handle);
    arrivals.forEach(listener -> listener.accept(handle));
  }

  void leave(PartitionHandle handle) {
    handles.remove(handle.id(), handle);
  }
}
