package milena.kafka.api.data;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.TopicIdPartition;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queues appends to replicas that this node leads but has not opened yet, as after the creation of
 * a thousand partitions, so that producers need not retry. The queue is bounded by the memory for
 * requests.
 */
public final class OpeningReplicas {
  /** The longest wait; then the producer gets NOT_LEADER_OR_FOLLOWER, as in Kafka. */
  static final long OPENING_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final int nodeId;
  private final PartitionRegistry registry;
  private final ConcurrentHashMap<TopicIdPartition, List<Queued>> queued =
      new ConcurrentHashMap<>();

  /** A queued append, which either reaches its replica or expires. */
  private record Queued(Append append, AtomicBoolean settled) {}

  OpeningReplicas(int nodeId, PartitionRegistry registry) {
    this.nodeId = nodeId;
    this.registry = registry;
    registry.onEnter(this::opened);
  }

  /** Whether this node is about to open the partition's replica as its leader. */
  boolean expects(TopicImage topic, int partition) {
    PartitionImage image = topic == null ? null : topic.partition(partition);
    return image != null && image.leader() == nodeId;
  }

  /** Whether appends are queued, which later ones must not overtake. */
  boolean isQueueing() {
    return !queued.isEmpty();
  }

  /**
   * Sends the append when the replica is open, after earlier ones, or rejects it on the executor.
   */
  void append(TopicIdPartition id, Append append, ScheduledExecutorService executor) {
    Queued one = new Queued(append, new AtomicBoolean());
    queued.compute(
        id,
        (key, others) -> {
          PartitionHandle handle = others == null ? registry.find(id) : null;
          if (handle != null) {
            one.settled.set(true);
            handle.replica().tell(append);
            return null;
          }
          List<Queued> all = others == null ? new ArrayList<>(1) : others;
          all.add(one);
          return all;
        });
    if (!one.settled.get()) {
      executor.schedule(
          () -> {
            if (one.settled.compareAndSet(false, true)) {
              drop(id, one);
              append.reject(Errors.NOT_LEADER_OR_FOLLOWER);
            }
          },
          Math.min(append.deadlineNanos() - System.nanoTime(), OPENING_MAX_NANOS),
          TimeUnit.NANOSECONDS);
    }
  }

  private void drop(TopicIdPartition id, Queued one) {
    queued.computeIfPresent(
        id,
        (key, all) -> {
          all.removeIf(each -> each == one);
          return all.isEmpty() ? null : all;
        });
  }

  /** Runs on the replica's thread. */
  private void opened(PartitionHandle handle) {
    queued.computeIfPresent(
        handle.id(),
        (key, all) -> {
          for (Queued one : all) {
            if (one.settled.compareAndSet(false, true)) {
              handle.replica().tell(one.append);
            }
          }
          return null;
        });
  }
}
