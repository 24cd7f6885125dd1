package milena.broker.partition;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import milena.common.FileErrors;
import milena.common.RateLimiter;
import milena.common.config.BrokerConfig.Upkeep;
import milena.common.config.LogConfig;
import milena.log.DeletedSegments;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionLimits;
import milena.log.disk.DiskWork;
import milena.metadata.DeletionPermit;
import milena.metrics.ReplicaCounters;
import milena.record.BatchValidator;
import milena.record.KeySource;
import milena.tiering.runtime.TierWork;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the services that all replicas of one node share.
 *
 * @param brokerId this node's broker id
 * @param registry the replicas on this node
 * @param clock wall-clock milliseconds
 * @param threads runs a directory's blocking work: flushes, deletions, compactions
 * @param readThreads runs a directory's reads that consumers wait for
 * @param directoryFailed called once for each directory that goes offline, on any thread
 * @param upkeep the current log maintenance settings
 * @param compactions limits concurrent compactions
 * @param pace limits the speed of compactions
 * @param retention counts deleted segments for the log line
 * @param replication connects replicas to the fetchers and the controller
 * @param keys for encrypted topics
 * @param tier empty on a node without remote storage
 * @param settings says at once when a topic names a key
 * @param nonces gives each encryption its own random bytes
 * @param counters what the replicas count
 * @param validators one per thread, since each keeps its codecs' buffers
 */
public record ReplicaHost(
    int brokerId,
    PartitionRegistry registry,
    LongSupplier clock,
    Function<ReplicaDirectory, Executor> threads,
    Function<ReplicaDirectory, Executor> readThreads,
    UpkeepSettings upkeep,
    Consumer<ReplicaDirectory> directoryFailed,
    CompactionSlots compactions,
    RateLimiter pace,
    ReplicationServices replication,
    KeySource keys,
    Optional<TierWork> tier,
    NewestSettings settings,
    SecureRandom nonces,
    ReplicaCounters counters,
    ThreadLocal<BatchValidator> validators) {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

  /** The keys of all compactions may take a quarter of the heap. */
  private static final long KEY_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  /** One of at least four blocking threads must stay free for flushes and checkpoints. */
  private static final int COMPACTIONS_MAX = 3;

  public ReplicaHost(
      int brokerId,
      PartitionRegistry registry,
      LongSupplier clock,
      Function<ReplicaDirectory, Executor> threads,
      Function<ReplicaDirectory, Executor> readThreads,
      UpkeepSettings upkeep,
      Consumer<ReplicaDirectory> directoryFailed,
      ReplicationServices replication,
      KeySource keys,
      Optional<TierWork> tier) {
    this(
        brokerId,
        registry,
        clock,
        threads,
        readThreads,
        upkeep,
        directoryFailed,
        new CompactionSlots(() -> compactionsAtOnce(upkeep.current())),
        new RateLimiter(
            () -> upkeep.current().cleaner().bytesPerSecond(),
            System::nanoTime,
            LockSupport::parkNanos),
        replication,
        keys,
        tier,
        new NewestSettings(),
        new SecureRandom(),
        new ReplicaCounters(),
        ThreadLocal.withInitial(BatchValidator::new));
  }

  public Executor blocking(ReplicaDirectory directory) {
    return threads.apply(directory);
  }

  /**
   * Runs disk work that can be repeated later, at the next start at the latest.
   *
   * @return false after an I/O error, which is logged
   */
  public boolean onDisk(ReplicaDirectory directory, DiskWork work) {
    try {
      work.run();
      return true;
    } catch (IOException e) {
      if (!failIfDisk(directory, e)) {
        LOG.warn("Could not change files in {}: {}.", directory, FileErrors.describe(e));
      }
      return false;
    }
  }

  /**
   * Takes the directory offline if the error means that its disk has failed, and reports that the
   * first time.
   *
   * @return whether the directory is offline
   */
  boolean failIfDisk(ReplicaDirectory directory, IOException error) {
    if (directory.failIfDisk(error)) {
      directoryFailed.accept(directory);
    }
    return !directory.isOnline();
  }

  /** As {@link #erase}, for a replica that the metadata has removed. */
  public boolean delete(ReplicaDirectory directory, TopicPartition name, DeletionPermit permit) {
    return erase(directory, name, permit.topicId());
  }

  /**
   * Deletes the partition's directory if it is this topic's: frees its name now, and erases it
   * later.
   *
   * @return false after an I/O error, which is logged
   */
  boolean erase(ReplicaDirectory directory, TopicPartition name, Uuid topicId) {
    return onDisk(
        directory,
        () ->
            directory
                .markDeleted(name, topicId, nowMs())
                .ifPresent(
                    marked ->
                        blocking(directory)
                            .execute(() -> onDisk(directory, () -> directory.erase(marked)))));
  }

  /** Erases segments later, since readers of older views may still open the files. */
  void eraseLater(ReplicaHandle replica, DeletedSegments segments, LogConfig config) {
    ReplicaDirectory directory = replica.directory();
    directory.newlyDeletedSegments().add(segments);
    replica
        .replica()
        .schedule(
            ReplicaTimers.delay(config.segments().deleteDelayMs()),
            () -> blocking(directory).execute(() -> onDisk(directory, segments::erase)));
  }

  /**
   * Runs work on a blocking thread.
   *
   * @param took is told the nanoseconds of work that succeeds
   * @param ended is told the failure, or null
   */
  void runBlocking(
      ReplicaDirectory directory, DiskWork work, LongConsumer took, Consumer<Throwable> ended) {
    blocking(directory).execute(() -> ended.accept(attempt(work, took)));
  }

  /** The same on this thread; returns the failure, or null. */
  Throwable attempt(DiskWork work, LongConsumer took) {
    long beganNanos = System.nanoTime();
    try {
      work.run();
      took.accept(System.nanoTime() - beganNanos);
      return null;
    } catch (IOException | RuntimeException | Error e) {
      return e;
    }
  }

  int producerIdExpirationMs() {
    return upkeep.current().producerExpiryMs();
  }

  private static int compactionsAtOnce(Upkeep settings) {
    return Math.min(COMPACTIONS_MAX, settings.cleaner().threads());
  }

  /** The limits of a compaction's next step. */
  CompactionLimits compactionLimits(Compaction compaction, ReplicaHandle replica) {
    Upkeep now = upkeep.current();
    double bytes =
        Math.min(KEY_BYTES_MAX, now.cleaner().bufferBytes()) * now.cleaner().loadFactor();
    double keys = bytes / Math.max(1, compactionsAtOnce(now)) / CompactionLimits.KEY_BYTES;
    // An interrupt means that the node is stopping, so the limit no longer matters.
    BooleanSupplier cancelled =
        () -> compaction.isCancelled() || Thread.currentThread().isInterrupted();
    return new CompactionLimits(
        (int) Math.max(1, keys),
        moved -> pace.await(moved, cancelled),
        replica.directory().space().roomForCompaction());
  }

  long nowMs() {
    return clock.getAsLong();
  }
}
