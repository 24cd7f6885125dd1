package milena.kafka.api.admin.topic;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.data.OpeningReplicas;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;

/**
 * Waits until new partitions can be used through this node: its image has them, and it has opened
 * those that it leads.
 *
 * <p>For very many partitions it waits for the image only, as Kafka does, since opening a thousand
 * logs would keep the client waiting too long. Appends to a log that is still opening wait ({@link
 * OpeningReplicas}); other requests get NOT_LEADER_OR_FOLLOWER, and clients retry.
 */
public record TopicReadiness(int nodeId, ImageWaits images, PartitionRegistry registry) {
  /** Maximum number of partitions whose opening is awaited. */
  private static final int OPENED_MAX = 200;

  /**
   * Completes normally when all partitions are ready or time is up: they are committed either way.
   *
   * @param partitions number of partitions by topic
   */
  public CompletableFuture<Void> await(Map<Uuid, Integer> partitions, long timeoutMs) {
    if (partitions.isEmpty() || timeoutMs <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> over =
        new CompletableFuture<Void>().completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS);
    CompletableFuture<ClusterImage> seen = images.until(image -> shows(image, partitions));
    boolean few = partitions.values().stream().mapToInt(count -> count).sum() <= OPENED_MAX;
    seen.thenAccept(
        image -> {
          if (few) {
            new OpenReplicas(image, partitions.keySet(), over).start();
          } else {
            over.complete(null);
          }
        });
    over.whenComplete((done, failure) -> seen.cancel(false));
    return over;
  }

  private static boolean shows(ClusterImage image, Map<Uuid, Integer> partitions) {
    for (Map.Entry<Uuid, Integer> wanted : partitions.entrySet()) {
      TopicImage topic = image.topic(wanted.getKey());
      if (topic == null || topic.partitions().size() < wanted.getValue()) {
        return false;
      }
    }
    return true;
  }

  /** Partitions that this node leads but has not opened yet. */
  private final class OpenReplicas {
    private final Set<TopicIdPartition> missing = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> done;

    OpenReplicas(ClusterImage image, Set<Uuid> topics, CompletableFuture<Void> done) {
      this.done = done;
      for (Uuid id : topics) {
        TopicImage topic = image.topic(id);
        for (int i = 0; i < topic.partitions().size(); i++) {
          if (topic.partition(i).leader() == nodeId) {
            missing.add(new TopicIdPartition(id, i));
          }
        }
      }
    }

    void start() {
      Runnable end = registry.onEnter(this::check);
      done.whenComplete((ready, failure) -> end.run());
      for (TopicIdPartition id : missing) {
        PartitionHandle handle = registry.find(id);
        if (handle != null) {
          check(handle);
        }
      }
      completeWhenAllOpen();
    }

    private void check(PartitionHandle handle) {
      if (!missing.contains(handle.id())) {
        return;
      }
      if (handle.view().leading() || handle.isOffline()) {
        opened(handle.id());
        return;
      }
      PartitionHandle.Watcher watcher =
          new PartitionHandle.Watcher() {
            @Override
            public void published(PartitionView view) {
              if (view.leading()) {
                handle.unwatch(this);
                opened(view.id());
              } else if (done.isDone()) {
                handle.unwatch(this);
              }
            }

            @Override
            public void stopped() {
              opened(handle.id());
            }
          };
      handle.watch(watcher);
      if (handle.view().leading()) {
        watcher.published(handle.view());
      }
    }

    private void opened(TopicIdPartition id) {
      missing.remove(id);
      completeWhenAllOpen();
    }

    private void completeWhenAllOpen() {
      if (missing.isEmpty()) {
        done.complete(null);
      }
    }
  }
}
