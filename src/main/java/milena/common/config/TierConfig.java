package milena.common.config;

import java.util.List;
import java.util.Optional;

/**
 * Holds a node's tiered storage settings. Topic settings are in {@link LogConfig.Tiering}. Dynamic
 * values can change at run time, so don't cache them.
 *
 * @param store empty if this node has no tiered storage
 * @param tickMs the interval between checks of a partition
 * @param settleMs how long a segment must be in remote storage before replicas may drop their own
 * @param followersSkipCopied whether an empty follower begins at the tiered end instead of the
 *     leader's local start. Dynamic
 */
public record TierConfig(
    Optional<TierStore> store,
    long tickMs,
    long settleMs,
    Copying copying,
    Reading reading,
    Chores chores,
    boolean followersSkipCopied) {

  /** Milena's own settings of tiered storage begin with this. */
  public static final String OWN = "milena.tier.";

  /** The setting that names a directory or a bucket. */
  public static final String STORE = OWN + "store";

  /** Kafka's switch for a node. {@link #STORE} turns it on, unless it is set. */
  public static final String ENABLE = "remote.log.storage.system.enable";

  /** The topic in which Kafka's metadata plugin lists the remote segments. */
  public static final String METADATA_TOPIC = "__remote_log_metadata";

  /** Some servers show a new object in their lists only after minutes. */
  private static final long BUCKET_SETTLE_MS = 600_000;

  /** Adds a line to {@code problems} if the settings name no remote storage that can be used. */
  static TierConfig parse(ConfigLayers layers, List<String> problems) {
    Optional<TierStore> store = new TierStoreParser(layers, problems).parse();
    long settleMs = layers.wide(OWN + "settle.ms");
    if (settleMs < 0) {
      settleMs = store.orElse(null) instanceof TierStore.Bucket ? BUCKET_SETTLE_MS : 0;
    }
    return new TierConfig(
        store,
        layers.wide("remote.log.manager.task.interval.ms"),
        settleMs,
        new Copying(
            layers.integer("remote.log.manager.copier.thread.pool.size"),
            layers.integer("remote.log.manager.expiration.thread.pool.size"),
            layers.wide("remote.log.manager.copy.max.bytes.per.second")),
        new Reading(
            layers.integer("remote.log.reader.threads"),
            layers.integer("remote.log.reader.max.pending.tasks"),
            layers.wide("remote.log.manager.fetch.max.bytes.per.second"),
            layers.integer("remote.fetch.max.wait.ms"),
            layers.wide("remote.list.offsets.request.timeout.ms"),
            layers.wide(OWN + "cache.bytes")),
        new Chores(layers.wide(OWN + "upkeep.interval.ms"), layers.wide(OWN + "deleted.topics.ms")),
        layers.flag("follower.fetch.last.tiered.offset.enable"));
  }

  public boolean isEnabled() {
    return store.isPresent();
  }

  /** Whether remote storage is a directory or a bucket, rather than one of Kafka's plugins. */
  public boolean hasOwnStore() {
    return store.isPresent() && !(store.get() instanceof TierStore.Plugins);
  }

  /**
   * The limits of uploads and remote deletions. All of it is dynamic.
   *
   * @param threads how many segments a broker copies at a time
   * @param expiryThreads for how many partitions it lists or deletes at a time
   * @param bytesPerSecond of all its copies together; {@link Long#MAX_VALUE} for no limit
   */
  public record Copying(int threads, int expiryThreads, long bytesPerSecond) {}

  /**
   * The limits of remote reads. All but {@code maxPending} and {@code cacheBytes} is dynamic.
   *
   * @param maxPending how many reads may wait for a thread
   * @param bytesPerSecond of all reads of a broker together; {@link Long#MAX_VALUE} for no limit
   * @param fetchWaitMs after this time a fetch returns without the pending remote data
   * @param searchTimeoutMs the limit of a search by time, if the client names none
   * @param cacheBytes how much disk the downloaded chunks may take
   */
  public record Reading(
      int threads,
      int maxPending,
      long bytesPerSecond,
      int fetchWaitMs,
      long searchTimeoutMs,
      long cacheBytes) {}

  /**
   * The settings for cleaning up remote storage and uploading what a restore needs.
   *
   * @param intervalMs the pause between two copies of the metadata and of internal topics
   * @param deletedTopicsMs how long the objects of a deleted topic stay
   */
  public record Chores(long intervalMs, long deletedTopicsMs) {}
}
