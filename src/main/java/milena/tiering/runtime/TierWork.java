package milena.tiering.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import milena.broker.logging.DecisionLog;
import milena.common.OffsetRange;
import milena.common.Problems;
import milena.common.RateLimiter;
import milena.common.config.TierConfig;
import milena.common.threads.Threads;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.metadata.VerifiedImage;
import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import milena.metrics.Samples;
import milena.tiering.core.Listing;
import milena.tiering.core.LocalLog;
import milena.tiering.core.Resumption;
import milena.tiering.core.StoredLog;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TierResult;
import milena.tiering.core.TierTask;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.TransferThrottle;

/**
 * Runs the remote storage tasks of a broker's leaders on the {@link TierThreads}. A leader has one
 * task at a time and then queues again, which limits the queues and lets partitions take turns.
 * This class is thread-safe.
 */
public final class TierWork implements Metrics.Source {
  private static final Family IDLE =
      Family.gauge(
          "kafka.log.remote",
          "RemoteLogManager",
          "RemoteLogManagerTasksAvgIdlePercent",
          "Idle fraction of the upload threads, 0 to 1.");
  private static final Family THROTTLE_AVG = throttle("avg", "Average");
  private static final Family THROTTLE_MAX = throttle("max", "Longest");

  private final SegmentStore store;
  private final BooleanSupplier isConfirmed;
  private final TierConfig config;
  private final int nodeId;
  private final TierThreads threads;
  private volatile long copyBytesPerSecond = Long.MAX_VALUE;
  private final RateLimiter quota =
      new RateLimiter(() -> copyBytesPerSecond, System::nanoTime, LockSupport::parkNanos);
  private final Distribution throttledMs = new Distribution();
  private final RecentQuantiles recentlyThrottled = new RecentQuantiles(1, throttledMs);
  private final TierAlerts.Boards boards;

  public TierWork(
      SegmentStore store,
      BooleanSupplier isConfirmed,
      TierConfig config,
      TierThreads threads,
      Problems problems) {
    this.store = store;
    this.isConfirmed = isConfirmed;
    this.config = config;
    this.nodeId = problems.nodeId();
    this.threads = threads;
    this.boards = TierAlerts.Boards.on(problems);
    change(config.copying());
  }

  private static Family throttle(String end, String which) {
    return Family.attribute(
        Family.Kind.GAUGE,
        "kafka_server_remotelogmanager_remote_copy_throttle_time_" + end,
        "kafka.server",
        "RemoteLogManager",
        "remote-copy-throttle-time-" + end,
        which + " time in ms that a recent segment upload has waited for the quota.");
  }

  /** Applies the settings that may change while the node runs. */
  public synchronized void change(TierConfig.Copying copying) {
    Threads.resize(threads.uploads(), copying.threads());
    Threads.resize(threads.listings(), copying.expiryThreads());
    copyBytesPerSecond = copying.bytesPerSecond();
  }

  /** Whether this node has yet to see that it has the same store as the others. */
  public boolean doubtsStore() {
    return !isConfirmed.getAsBoolean();
  }

  /** Whether a reader has found a damaged remote segment that no listing has shown yet. */
  public boolean hasNewDamage(TieredPartition partition) {
    return store.hasNewDamage(partition);
  }

  public long tickMs() {
    return config.tickMs();
  }

  public long settleMs() {
    return config.settleMs();
  }

  /**
   * Starts a segment upload.
   *
   * @param ended receives the result once, on any thread
   */
  public StoreCall copy(
      TieredPartition partition,
      ClosedSegment segment,
      int leaderEpoch,
      BiConsumer<StoreCall, TierResult> ended) {
    return new StoreCall(
            threads.uploads(), call -> copy(partition, segment, leaderEpoch, call), ended)
        .start();
  }

  private TierResult copy(
      TieredPartition partition, ClosedSegment segment, int leaderEpoch, StoreCall call)
      throws IOException {
    AtomicLong waitedNanos = new AtomicLong();
    TransferThrottle pace =
        bytes -> {
          waitedNanos.addAndGet(quota.await(bytes, call::isCancelled));
          if (call.isCancelled()) {
            throw new IOException("The upload was cancelled");
          }
        };
    TierResult copied = new TierResult.Copied(store.copy(partition, segment, leaderEpoch, pace));
    throttledMs.record(TimeUnit.NANOSECONDS.toMillis(waitedNanos.get()));
    return copied;
  }

  /**
   * As {@link #copy}, for any other task.
   *
   * @param verified called right before a deletion, which may have waited long for a thread
   */
  public StoreCall start(
      TieredPartition partition,
      TierTask task,
      Supplier<Optional<VerifiedImage>> verified,
      BiConsumer<StoreCall, TierResult> ended) {
    if (task instanceof TierTask.Verify verify && verify.isFinal()) {
      // A download takes as long as an upload, and must not delay the listings of new leaders.
      return new StoreCall(
              threads.uploads(), call -> verifyBatches(partition, verify.segment(), call), ended)
          .start();
    }
    StoreCall.Action action =
        call -> {
          if (task instanceof TierTask.Delete delete) {
            Optional<VerifiedImage> image = verified.get();
            return image.isPresent()
                ? delete(partition, delete.segment(), image.get())
                : new TierResult.Failed(false);
          }
          return run(partition, task);
        };
    return new StoreCall(threads.listings(), action, ended).start();
  }

  /**
   * Prepares the {@link Resumption} of a log. The result is {@link TierResult.Resumed}, or {@link
   * TierResult.Done} if the remote data don't continue the log.
   *
   * @param mayResume false to get {@link TierResult.Ahead} instead of a resumption
   */
  public StoreCall resume(
      TieredPartition partition,
      Listing listing,
      LocalLog log,
      long logEnd,
      boolean mayResume,
      boolean isMirror,
      long nowMs,
      BiConsumer<StoreCall, TierResult> ended) {
    StoreCall.Action action =
        call -> {
          StoredLog.Trailers trailers = segment -> store.trailer(partition, segment).epochs();
          Resumption plan =
              Resumption.of(listing, trailers, log, logEnd, log.epochs().latest()).orElse(null);
          if (plan == null) {
            return new TierResult.Done();
          }
          if (!mayResume) {
            return new TierResult.Ahead(plan.remoteEnd());
          }

          // A mirror copies the lost records again, so it must not skip their offsets.
          boolean isBridged =
              !isMirror
                  && store.bridge(
                      partition, plan.remoteEnd(), plan.bridgeEnd(), plan.epochs(), nowMs);
          return new TierResult.Resumed(plan.history(isBridged), plan.remoteEnd());
        };
    return new StoreCall(threads.listings(), action, ended).start();
  }

  /** Bridges a gap. The result is false if remote storage can't hold bridges. */
  public CompletableFuture<Boolean> bridge(
      TieredPartition partition, OffsetRange gap, LeaderEpochs epochs, long newestMs) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return store.bridge(partition, gap.from(), gap.to(), epochs, newestMs);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        threads.listings());
  }

  private TierResult verifyBatches(TieredPartition partition, StoredSegment segment, StoreCall call)
      throws IOException {
    store.verifyBatches(
        partition,
        segment,
        bytes -> {
          if (call.isCancelled()) {
            throw new IOException("The verification was cancelled");
          }
        });
    return new TierResult.Done();
  }

  private TierResult run(TieredPartition partition, TierTask task) throws IOException {
    if (task instanceof TierTask.ListAll list) {
      return list.digest().apply(store.list(partition));
    } else if (task instanceof TierTask.ReadEpochs read) {
      return new TierResult.EpochsRead(store.trailer(partition, read.segment()).epochs());
    } else if (task instanceof TierTask.Verify verify) {
      store.verify(partition, verify.segment());
    } else if (task instanceof TierTask.Note made) {
      store.noteLogStart(partition, made.note());
    } else {
      store.forgetLogStart(partition, ((TierTask.Forget) task).note());
    }
    return new TierResult.Done();
  }

  private TierResult delete(
      TieredPartition partition, StoredSegment segment, VerifiedImage verified) throws IOException {
    store.delete(partition, segment);
    DecisionLog.DELETED_REMOTE_SEGMENTS.log(
        "Deleted the remote segment of {} with offsets {} to {}: it is below the log start offset, which follows retention.ms and retention.bytes, or it was replaced.",
        partition,
        segment.baseOffset(),
        segment.nextOffset() - 1);
    return new TierResult.Done();
  }

  public SegmentStore store() {
    return store;
  }

  @Override
  public void read(Samples samples) {
    ThreadPoolExecutor uploads = threads.uploads();
    samples.add(
        IDLE, Math.max(0, 1 - uploads.getActiveCount() / (double) uploads.getCorePoolSize()));
    RecentQuantiles.Values throttled = recentlyThrottled.read(System.currentTimeMillis());
    samples.add(THROTTLE_AVG, throttled.mean());
    samples.add(THROTTLE_MAX, throttled.quantile(1));
  }

  /** Creates the object through which a leader alerts the operator. */
  public TierAlerts troublesOf(TieredPartition partition) {
    return new TierAlerts(partition, nodeId, store.toString(), boards);
  }
}
