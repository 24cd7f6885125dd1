package milena.broker.partition;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.NewestSettings.Confirmed;
import milena.broker.partition.PartitionRegistry.Copy;
import milena.broker.partition.PartitionReplica.Compacted;
import milena.common.FileErrors;
import milena.log.DeletedSegments;
import milena.log.PartitionLog;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionLimits;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.segment.DamagedLogException;
import milena.log.segment.MissingKeyException;
import milena.log.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts a replica's log. Each step runs on a blocking thread while appends continue, and the
 * replica's actor then swaps the segments. This class is part of the {@link ReplicaLog}.
 */
final class ReplicaCompaction {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private final ReplicaHost host;
  private final ReplicaHandle handle;

  /** The open log; null while it is closed. */
  private PartitionLog log;

  /**
   * Whether a compaction runs in the log's directory, even one from before the log was reopened.
   */
  private boolean compacting;

  /** The compaction of the open log; null for none. */
  private Compaction compaction;

  /** Counts who holds the compaction's turn: this replica, and a running step. Null for none. */
  private AtomicInteger turnHolders;

  /** The log's entry in the cleaner's checkpoint. */
  private long notedEnd;

  private ReplacedSegments replaced = new ReplacedSegments();

  /** When the compaction began, and the size of the segments that it has replaced so far. */
  private long compactionStartNanos;

  private long bytesBefore;
  private long bytesAfter;

  ReplicaCompaction(ReplicaHost host, ReplicaHandle handle) {
    this.host = host;
    this.handle = handle;
  }

  /** Switches to this log, which may be null, and ignores compactions of earlier logs. */
  void use(PartitionLog opened) {
    log = opened;
    endCompaction();
    replaced = new ReplacedSegments();

    if (opened != null) {
      handle.publisher.uncompactable(false);
      notedEnd = opened.cleanup().cleanedUpTo();
    }
  }

  void onDamageTruncated() throws IOException {
    handle.publisher.uncompactable(false);
    lowerCheckpoint();
  }

  /** After a crash, the records that replace truncated ones must not count as compacted. */
  void lowerCheckpoint() throws IOException {
    if (log.cleanup().cleanedUpTo() < notedEnd) {
      notedEnd = log.cleanup().cleanedUpTo();
      handle.directory().lower(Checkpoint.CLEANED_UP_TO, log.name(), notedEnd);
    }
  }

  boolean isRunning() {
    return compacting;
  }

  /** Starts a compaction while none is running; false when there is too little to gain. */
  boolean start(ReplicaRole role, Confirmed settings) throws IOException {
    if (handle.status().uncompactable()) {
      return false;
    }
    host.compactions().began(host.nowMs());
    Optional<Compaction> plan =
        log.cleanup()
            .planCompaction(settings.asOfMs(), log.lastStableOffset(role.confirmedHighWatermark()));

    if (plan.isEmpty()) {
      return false;
    }
    compaction = plan.get();
    turnHolders = new AtomicInteger(1);
    compactionStartNanos = handle.replica().nanoTime();
    bytesBefore = 0;
    bytesAfter = 0;
    startStep(role);
    return true;
  }

  private void startStep(ReplicaRole role) {
    Compaction running = compaction;
    Copy moving = host.registry().copyOf(handle.id());
    running.holdFor(
        Math.min(role.replicatedTo(), moving == null ? Long.MAX_VALUE : moving.logEnd()));
    AtomicInteger holders = turnHolders;
    CompactionLimits limits = host.compactionLimits(running, handle);
    List<DeletedSegments> early = replaced.takeExcess(log.config().segments().bytes());
    holders.incrementAndGet();
    host.runBlocking(
        handle.directory(),
        () -> {
          for (DeletedSegments each : early) {
            each.erase();
          }
          running.step(limits);
        },
        nanos -> {},
        failure -> {
          release(holders);
          handle.replica().tell(new Compacted(running, failure));
        });
    compacting = true;
  }

  private void release(AtomicInteger holders) {
    if (holders.decrementAndGet() == 0) {
      host.compactions().done(handle.replica());
    }
  }

  private void endCompaction() {
    compaction = null;
    if (turnHolders != null) {
      release(turnHolders);
      turnHolders = null;
    }
  }

  /** Makes a running compaction end soon and without a result. */
  void cancel() {
    if (log != null) {
      log.cleanup().cancelCompaction();
    }
  }

  /** Notes that a step no longer uses the directory. */
  void onStepEnded() {
    compacting = false;
  }

  /**
   * Replaces segments with their compacted one. False when the step failed, or belongs to an
   * earlier opening; then the next opening removes its files.
   */
  boolean finishStep(Compacted done) throws IOException {
    if (done.compaction() != compaction) {
      return false;
    }
    if (done.failure() != null) {
      compaction.cancel();
    }
    Optional<Compaction.Group> result = compaction.result();
    DeletedSegments sources = log.cleanup().finishStep(compaction);
    if (done.failure() != null) {
      endCompaction();
      onCompactionFailed(done.failure());
      return false;
    }
    notedEnd = log.cleanup().cleanedUpTo();
    handle.directory().note(Checkpoint.CLEANED_UP_TO, log.name(), notedEnd);
    if (!sources.isEmpty()) {
      Compaction.Group group = result.orElseThrow();
      bytesBefore += group.sources().stream().mapToLong(Segment::size).sum();
      bytesAfter += group.compacted().size();
      replaced.add(sources, group.compacted().size());
      host.eraseLater(handle, sources, log.config());
    }
    return true;
  }

  /**
   * Starts the next step of a compaction, or ends it.
   *
   * @param isAllowed whether records may still be deleted by the topic's settings
   */
  void continueIf(boolean isAllowed, ReplicaRole role) {
    if (compaction == null || compacting) {
      return;
    }
    if (!compaction.isFinished() && isAllowed && log.config().compaction().enabled()) {
      startStep(role);
      return;
    }
    boolean isWhole = compaction.isFinished() && !compaction.isCancelled();
    if (isWhole) {
      host.compactions()
          .took(handle.replica().nanoTime() - compactionStartNanos, compaction.bufferUtilization());
    }
    if (bytesBefore > 0) {
      DecisionLog.COMPACTIONS.log(
          "Compacted {} below offset {}, from {} to {} bytes: cleanup.policy is compact.",
          log.name(),
          log.cleanup().cleanedUpTo(),
          bytesBefore,
          bytesAfter);
    }
    boolean isPartial = isWhole && compaction.isOutOfMemory();
    log.cleanup().dropCompaction();
    endCompaction();
    if (isPartial) {
      DecisionLog.COMPACTIONS.log(
          "{} has more keys than fit into log.cleaner.dedupe.buffer.size, which can use at most a"
              + " quarter of the heap. It needs a further compaction.",
          log.name());
      host.compactions().ask(handle.replica());
    }
  }

  /** A step that fails has changed nothing, so the replica continues unless its disk failed. */
  private void onCompactionFailed(Throwable failure) throws IOException {
    if (failure instanceof MissingKeyException) {
      return; // the keys' source reports it, and the next turn retries
    }
    if (!(failure instanceof IOException error)) {
      handle.publisher.uncompactable(true);
      LOG.error("Stopped compacting {} after an unexpected error.", handle, failure);
      return;
    }
    if (host.failIfDisk(handle.directory(), error)) {
      throw error;
    }
    String why = FileErrors.describe(error);
    if (error instanceof DamagedLogException || error instanceof NoSuchFileException) {
      handle.publisher.uncompactable(true);
      handle.suspectDamage();
      LOG.error("Stopped compacting {}, which can't be read: {}", handle, why);
    } else {
      LOG.warn("Could not compact {}: {}. Compaction will be retried.", handle, why);
    }
  }
}
