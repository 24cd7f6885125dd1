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
 * Queues appends to replicas that this node leads, but that have not opened or taken that role yet,
 * so that producers need not back off and retry. The queue is bounded by the memory for requests.
 */
public final class OpeningReplicas {
  /** The longest wait; then the producer gets NOT_LEADER_OR_FOLLOWER, as in Kafka. */
  static final long OPENING_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final int nodeId;
  private final PartitionRegistry registry;
  private final ConcurrentHashMap<TopicIdPartition, List<Queued>> queued =
      new ConcurrentHashMap<>();

  /** A queued append, which either reaches its replica or expires. */
  private record Queued(Append append, int leaderEpoch, AtomicBoolean settled) {}

  OpeningReplicas(int nodeId, PartitionRegistry registry) {
    this.nodeId = nodeId;
    this.registry = registry;
    registry.onEnter(this::opened);
  }

  /** Whether the metadata names this node as the partition's leader. */
  boolean expects(TopicImage topic, int partition) {
    PartitionImage image = topic == null ? null : topic.partition(partition);
    return image != null && image.leader() == nodeId;
  }

  private static boolean isReady(PartitionHandle handle, int leaderEpoch) {
    return handle != null && (handle.view().leaderEpoch() >= leaderEpoch || handle.isOffline());
  }

  /**
   * Sends the append after earlier ones, once the replica has the role that this image of its topic
   * gives it. Rejects it on the executor if that takes too long.
   *
   * @param found null if the replica was not open
   */
  void append(
      TopicImage topic,
      int partition,
      PartitionHandle found,
      Append append,
      ScheduledExecutorService executor) {
    int leaderEpoch = expects(topic, partition) ? topic.partition(partition).leaderEpoch() : -1;
    if (isReady(found, leaderEpoch) && queued.isEmpty()) {
      found.replica().tell(append);
      return;
    }
    TopicIdPartition id = new TopicIdPartition(topic.id(), partition);
    Queued one = new Queued(append, leaderEpoch, new AtomicBoolean());
    queued.compute(
        id,
        (key, others) -> {
          PartitionHandle handle = others == null ? registry.find(id) : null;
          if (isReady(handle, leaderEpoch)) {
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
          if (!isReady(handle, all.get(0).leaderEpoch)) {
            return all;
          }
          for (Queued one : all) {
            if (one.settled.compareAndSet(false, true)) {
              handle.replica().tell(one.append);
            }
          }
          return null;
        });
  }
}
