package milena.node.tier;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.broker.controller.ClusterCommands.SealStore;
import milena.broker.controller.ClusterCommands.StoreSealed;
import milena.broker.tier.upkeep.OwnedObjects;
import milena.broker.tier.upkeep.StoredImage;
import milena.common.Problems;
import milena.common.StartFailure;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;
import milena.kafka.api.ControllerClient;
import milena.metadata.ClusterImage;
import milena.metrics.Metrics;
import milena.store.BucketSegments;
import milena.store.FolderObjects;
import milena.store.ObjectStore;
import milena.store.S3Objects;
import milena.store.SegmentStore;
import milena.store.StoreCounters;
import milena.store.StoreException;
import milena.store.StoreHealth;
import milena.store.WatchedSegments;
import milena.threads.Threads;
import milena.tier.TieredPartition;
import org.apache.kafka.common.Uuid;

/**
 * The tiered store of one run of a node. Opening and closing ask nothing of the store, so one that
 * is away delays neither the start nor the stop. Thread-safe.
 */
public final class NodeStore implements AutoCloseable {
  private static final long OWNER_CHECK_MS = 30_000;

  /** Its list is empty, and fails in a wrong store. */
  private static final TieredPartition NO_PARTITION =
      new TieredPartition("none", Uuid.ZERO_UUID, 0);

  private final Optional<ObjectStore> objects;
  private final SegmentStore segments;
  private final StoreCounters counters = new StoreCounters();
  private final StoreHealth health;
  private volatile boolean isConfirmed;

  /** The last try to confirm the store; only for the caller of {@link #look}. */
  private Thread probe;

  private NodeStore(Optional<ObjectStore> objects, SegmentStore plain, Problems problems) {
    this.objects = objects;
    this.isConfirmed = objects.isEmpty();
    this.health =
        new StoreHealth(
            plain.toString(), problems, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    this.segments = new WatchedSegments(plain, counters, health);
  }

  /**
   * @param config has a folder or a bucket
   * @param image is asked at each call to the store, and not before
   * @param controller likewise; it may wait until the node is up
   * @throws StartFailure if a library is missing
   */
  public static NodeStore open(
      TierConfig config,
      Supplier<ClusterImage> image,
      Supplier<ControllerClient> controller,
      Problems problems) {
    ObjectStore objects =
        new OwnedObjects(
            objectsOf(config.store().orElseThrow()),
            image,
            seal -> offer(seal, controller),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
            Math.min(OWNER_CHECK_MS, config.chores().intervalMs()));
    Supplier<String> clusterId = () -> image.get().clusterId().orElseThrow();
    return new NodeStore(Optional.of(objects), new BucketSegments(objects, clusterId), problems);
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

  /** The store of Kafka's plug-ins, which it closes. That waits a few seconds at most. */
  public static NodeStore of(SegmentStore plugins, Problems problems) {
    return new NodeStore(Optional.empty(), plugins, problems);
  }

  /**
   * The objects of a folder or a bucket, which the caller closes.
   *
   * @throws StartFailure if a library is missing, or the store is one of plug-ins
   */
  public static ObjectStore objectsOf(TierStore store) {
    if (store instanceof TierStore.Folder folder) {
      return new FolderObjects(folder.path());
    }
    if (store instanceof TierStore.Bucket bucket) {
      requireSdk(bucket, NodeStore.class.getClassLoader());
      return new S3Objects(bucket);
    }
    throw new StartFailure(
        "The plug-in %s keeps only segments: this needs a folder or a bucket in %s."
            .formatted(store, TierConfig.STORE));
  }

  /** Looks for the classes, and doesn't load them. */
  static void requireSdk(TierStore.Bucket bucket, ClassLoader loader) {
    if (Stream.of(
            "services/s3/S3Client",
            "http/urlconnection/UrlConnectionHttpClient",
            "core/checksums/RequestChecksumCalculation")
        .anyMatch(
            name -> loader.getResource("software/amazon/awssdk/" + name + ".class") == null)) {
      throw new StartFailure(
          "The store "
              + bucket
              + " needs the AWS SDK 2.30 or later: add the artifacts s3, sts and"
              + " url-connection-client of software.amazon.awssdk to this program.");
    }
  }

  /** Its calls are counted, and their failures become the node's problem. */
  public SegmentStore segments() {
    return segments;
  }

  /** Whether this run has seen that its store is the cluster's; always for plug-ins. */
  public boolean isConfirmed() {
    return isConfirmed;
  }

  /** What lies below {@link #segments}; empty for plug-ins. */
  public Optional<ObjectStore> objects() {
    return objects;
  }

  public void addTo(Metrics metrics) {
    metrics.add(counters);
    metrics.add(health);
  }

  /** Reports the store's problem or its end, and forgets the counts of deleted topics. */
  public void look(ClusterImage image) {
    health.look();
    counters.keepOnly(topic -> image.topic(topic) != null);
    if (!isConfirmed
        && (probe == null || !probe.isAlive())
        && StoredImage.seal(image).isPresent()) {
      probe = Threads.start("milena-tier-probe", this::confirm);
    }
  }

  /** So a node that only follows reports a wrong store, too. */
  private void confirm() {
    try {
      segments.list(NO_PARTITION);
      isConfirmed = true;
    } catch (IOException e) {
      // The store's health has it, and the next look tries again.
    }
  }

  @Override
  public void close() {
    segments.close();
  }
}
