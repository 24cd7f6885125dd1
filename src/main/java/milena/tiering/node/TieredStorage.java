package milena.tiering.node;

import akka.actor.typed.Behavior;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import milena.broker.controller.ClusterCommands.SealStore;
import milena.broker.controller.ClusterCommands.StoreSealed;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.TierGauges;
import milena.common.StartFailure;
import milena.common.config.TierConfig;
import milena.common.threads.Threads;
import milena.kafka.api.ControllerClient;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import milena.node.settings.NodeConfig;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.TierThreads;
import milena.tiering.runtime.TierWork;
import milena.tiering.runtime.cache.TierCache;
import milena.tiering.runtime.upkeep.OwnedObjects;
import milena.tiering.runtime.upkeep.StoredImage;
import milena.tiering.runtime.upkeep.TierUpkeep;
import milena.tiering.store.BucketSegments;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStores;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreCounters;
import milena.tiering.store.StoreException;
import milena.tiering.store.StoreHealth;
import milena.tiering.store.WatchedSegments;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/**
 * Runs tiered storage on a node: the remote storage client, its threads, the chunk cache and the
 * upkeep actor. Opening and closing send no request to a bucket or directory, so an outage delays
 * neither the node's start nor its shutdown. This class is thread-safe.
 */
public final class TieredStorage implements NodeFeature {
  private static final long OWNER_CHECK_MS = 30_000;

  /** Listing this partition returns nothing in the right bucket, and fails in any other. */
  private static final TieredPartition NO_PARTITION =
      new TieredPartition("none", Uuid.ZERO_UUID, 0);

  // Exactly one of these two is present.
  private final Optional<TierPlugins> plugins;
  private final Optional<ObjectStore> objects;

  private final SegmentStore segments;
  private final StoreCounters counters = new StoreCounters();
  private final StoreHealth health;
  private final TierThreads threads;
  private final TierWork work;
  private volatile TierConfig.Reading readLimits;

  /** True once this run has seen that the storage is its cluster's; always true with plugins. */
  private volatile boolean isConfirmed;

  /** The latest attempt to confirm the storage. Only {@link #check} uses it. */
  private Future<?> probe = CompletableFuture.completedFuture(null);

  /**
   * @param image called for each request to remote storage, and not before
   * @param controller called likewise; it may block until the node is up
   * @throws StartFailure if a library is missing or the storage plugin fails to start
   */
  public TieredStorage(
      NodeConfig config, Supplier<ClusterImage> image, Supplier<ControllerClient> controller) {
    TierConfig tier = config.broker().tier();
    this.plugins = TierPlugins.find(config.broker());
    this.isConfirmed = plugins.isPresent();
    SegmentStore unwatched;
    if (plugins.isPresent()) {
      this.objects = Optional.empty();
      unwatched = plugins.get().open();
    } else {
      ObjectStore owned =
          new OwnedObjects(
              ObjectStores.open(tier.store().orElseThrow()),
              image,
              seal -> offer(seal, controller),
              Time.SYSTEM::hiResClockMs,
              Math.min(OWNER_CHECK_MS, tier.chores().intervalMs()));
      this.objects = Optional.of(owned);
      unwatched = new BucketSegments(owned, () -> image.get().clusterId().orElseThrow());
    }
    this.health =
        new StoreHealth(unwatched.toString(), config.problems(), Time.SYSTEM::hiResClockMs);
    this.segments = new WatchedSegments(unwatched, counters, health);
    this.threads = new TierThreads(config.broker().nodeId());
    this.work = new TierWork(segments, () -> isConfirmed, tier, threads, config.problems());
    reconfigure(tier);
  }

  private static String offer(String seal, Supplier<ControllerClient> controller)
      throws StoreException {
    try {
      StoreSealed sealed =
          controller
              .get()
              .<StoreSealed>ask(ControllerClient.TIMEOUT_MS, to -> new SealStore(seal, to))
              .toCompletableFuture()
              .join();
      sealed.outcome().requireOk();
      return sealed.seal();
    } catch (RuntimeException e) {
      throw new StoreException("its first use waits for a controller", e);
    }
  }

  public TierWork work() {
    return work;
  }

  @Override
  public void prepare(
      NodeCore core,
      Optional<PartitionRegistry> replicas,
      List<ReplicaDirectory> directories,
      BiConsumer<Behavior<?>, String> spawn) {
    replicas.ifPresent(registry -> prepareBroker(core, registry, directories));
    if (objects.isPresent()) {
      TierUpkeep.Setup setup =
          new TierUpkeep.Setup(
              objects.get(),
              core.run(),
              core.settings(),
              core.log(),
              core.controller(),
              id -> replicas.map(registry -> committed(registry.find(id))).orElse(null),
              threads.upkeep(),
              core.problems());
      spawn.accept(TierUpkeep.create(setup), "tier-upkeep");
    }
  }

  private void prepareBroker(
      NodeCore core, PartitionRegistry registry, List<ReplicaDirectory> directories) {
    TierCache cache =
        new TierCache(
            new TierCache.Setup(
                segments,
                () -> readLimits,
                () ->
                    directories.stream()
                        .filter(ReplicaDirectory::isOnline)
                        .map(ReplicaDirectory::path)
                        .toList(),
                threads.downloads(),
                CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, threads.downloads()),
                Time.SYSTEM::hiResClockMs,
                core.problems()));
    core.onConfigChange(image -> reconfigure(core.settings().broker(image).tier()));
    registry.readThrough(cache);
    core.metrics().add(work);
    core.metrics().add(new TierGauges(registry));
    core.metrics().add(cache);
  }

  private synchronized void reconfigure(TierConfig tier) {
    work.change(tier.copying());
    readLimits = tier.reading();
    Threads.resize(threads.downloads(), tier.reading().threads());
  }

  /** Returns a replica's committed records; null unless it is the leader. */
  private static TierUpkeep.Committed committed(PartitionHandle replica) {
    PartitionView view = replica == null ? null : replica.view();
    return view == null || !view.leading()
        ? null
        : new TierUpkeep.Committed(view.log(), view.highWatermark());
  }

  @Override
  public void startBroker(BrokerParts broker, Map<String, Endpoint> advertised) {
    plugins.ifPresent(
        each -> each.start(broker.core().images()::current, broker.registry(), advertised));
  }

  @Override
  public void start(NodeCore core) {
    core.metrics().add(counters);
    core.metrics().add(health);
  }

  /** Updates the health report, and drops the counters of deleted topics. */
  @Override
  public void check(ClusterImage image) {
    health.check();
    counters.keepOnly(topic -> image.topic(topic) != null);
    if (!isConfirmed && probe.isDone() && StoredImage.seal(image).isPresent()) {
      probe = threads.probe().submit(this::confirm);
    }
  }

  /** Sends a request, so that even a node without leaders reports a wrong bucket. */
  private void confirm() {
    try {
      segments.list(NO_PARTITION);
      isConfirmed = true;
    } catch (IOException e) {
      // StoreHealth has recorded the failure, and the next check retries.
    }
  }

  @Override
  public void stop() {
    threads.stop();
  }

  /** Waits a few seconds at most for plugins to close. */
  @Override
  public void close() {
    segments.close();
  }
}
