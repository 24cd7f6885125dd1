package milena.tiering.store.plugin;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.common.threads.ThreadFactories;
import milena.log.LogView;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TieredTopics;
import milena.metadata.TopicImage;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreAction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster's metadata for the plugins. One thread tells the metadata plugin which
 * partitions this broker leads and follows, so that a new leader finds its list loaded. Another
 * runs the {@link PluginCleanup}, which may wait long for remote storage.
 */
final class PluginUpkeep implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PluginUpkeep.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  private final SegmentCatalog catalog;
  private final PluginCleanup cleanup;
  private final PluginSegments.Settings settings;
  private final ScheduledExecutorService teller = thread("milena-tier-roles");
  private final ScheduledExecutorService cleaner = thread("milena-tier-cleanup");

  // Only the teller's thread uses these.
  private ClusterImage seen = ClusterImage.EMPTY;
  private Map<TieredPartition, Boolean> roles = Map.of();

  PluginUpkeep(SegmentCatalog catalog, SegmentChanges changes, PluginSegments.Settings settings) {
    this.catalog = catalog;
    this.cleanup = new PluginCleanup(catalog, changes, settings);
    this.settings = settings;
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(ThreadFactories.numbered(name));
  }

  void start(Supplier<ClusterImage> images, Function<TieredPartition, Optional<LogView>> logs) {
    Runnable clean =
        new Chore("Deleting leftovers from remote storage", () -> cleanup.run(images.get(), logs));
    Runnable tell =
        new Chore("Notifying the plugin of leadership changes", () -> tell(images, clean));
    cleanup.resume(images.get());
    repeat(teller, tell, CHECK_INTERVAL);
    repeat(cleaner, clean, settings.cleanupInterval());
  }

  private static void repeat(ScheduledExecutorService thread, Runnable task, Duration pause) {
    thread.scheduleWithFixedDelay(task, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void tell(Supplier<ClusterImage> images, Runnable clean) throws IOException {
    // In this order: a partition that was wanted before is in the image, unless it is deleted.
    Set<TieredPartition> wanted = catalog.wanted();
    ClusterImage image = images.get();
    boolean hasDeleted = false;
    if (image != seen || !wanted.equals(roles.keySet())) {
      Map<TieredPartition, Boolean> now = tieredReplicas(image);
      now.keySet().forEach(catalog::want);
      for (TieredPartition partition : wanted) {
        TopicImage topic = image.topic(partition.topicId());
        PartitionImage its = topic == null ? null : topic.partition(partition.index());
        if (its == null) {
          now.put(partition, roles.getOrDefault(partition, false));
          hasDeleted |= cleanup.deleted(partition, now.get(partition));
          continue;
        }
        cleanup.exists(partition);
        if (its.replicas().contains(settings.brokerId())) {
          // After tiering was switched off, it stays until its segments are deleted.
          now.put(partition, its.leader() == settings.brokerId());
        } else {
          catalog.drop(partition);
        }
      }
      seen = image;
      roles = now;
      cleanup.save();
    }
    catalog.tell(roles);
    if (hasDeleted) {
      cleaner.execute(clean);
    }
  }

  /** Whether this broker leads, for each of its replicas of tiered topics. */
  private Map<TieredPartition, Boolean> tieredReplicas(ClusterImage image) {
    Map<TieredPartition, Boolean> replicas = new HashMap<>();
    for (TopicImage topic : image.topics().values()) {
      int count = TieredTopics.isTiered(image, topic.name()) ? topic.partitions().size() : 0;
      for (int index = 0; index < count; index++) {
        PartitionImage its = topic.partition(index);
        if (its.replicas().contains(settings.brokerId())) {
          replicas.put(
              new TieredPartition(topic.name(), topic.id(), index),
              its.leader() == settings.brokerId());
        }
      }
    }
    return replicas;
  }

  @Override
  public void close() {
    teller.shutdown();
    cleaner.shutdown();
  }

  /** Repeated work. A failure is logged when it is the first after a success. */
  private final class Chore implements Runnable {
    private final String name;
    private final StoreAction step;
    private boolean isFailing;

    Chore(String name, StoreAction step) {
      this.name = name;
      this.step = step;
    }

    @Override
    public void run() {
      try {
        step.run();
        isFailing = false;
      } catch (IOException | RuntimeException e) {
        if (!isFailing && !teller.isShutdown()) {
          LOG.warn("{} failed, and will be retried: {}.", name, e.getMessage());
        }
        isFailing = true;
      }
    }
  }
}
