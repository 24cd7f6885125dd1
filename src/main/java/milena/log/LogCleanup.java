package milena.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.compaction.Compaction;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.LogCipher;
import milena.log.segment.Segment;

/**
 * Applies {@code cleanup.policy} to a log's old segments: retention deletes them, compaction
 * rewrites them. The log's writer owns this object; the returned objects may be used on other
 * threads.
 *
 * <p>A compaction is cancelled before anything else changes the segments that it reads: a deletion,
 * a truncation, or the closing of the log. It is also cancelled when the topic's key changes.
 */
public final class LogCleanup {
  private final Path directory;
  private final Supplier<LogConfig> config;
  private final Supplier<LogCipher> cipher;
  private final LogSegments segments;
  private final LogTail tail;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final LogStatus status;
  private final LeaderEpochCheckpoint epochs;
  private final TierMark mark;
  private long cleanedUpTo;

  /** The last compaction's {@link Compaction#nextDueFrom}. */
  private long dueFrom;

  /** The compaction that is planned and not finished; null if there is none. */
  private Compaction compaction;

  LogCleanup(
      Path directory,
      Supplier<LogConfig> config,
      Supplier<LogCipher> cipher,
      LogSegments segments,
      LogTail tail,
      ProducerStates producers,
      ProducerSnapshots snapshots,
      LogStatus status,
      LeaderEpochCheckpoint epochs,
      TierMark mark,
      long cleanedUpTo) {
    this.directory = directory;
    this.config = config;
    this.cipher = cipher;
    this.segments = segments;
    this.tail = tail;
    this.producers = producers;
    this.snapshots = snapshots;
    this.status = status;
    this.epochs = epochs;
    this.mark = mark;
    this.cleanedUpTo = cleanedUpTo;
  }

  public long cleanedUpTo() {
    return cleanedUpTo;
  }

  void truncatedTo(long endOffset) {
    cleanedUpTo = Math.min(cleanedUpTo, endOffset);
    dueFrom = Math.min(dueFrom, endOffset);
  }

  /**
   * Selects the segments to delete by time, by size and by log start offset.
   *
   * @param tieredEnd remote storage has the records below this offset; -1 if that is unknown
   */
  public RetentionPlan planRetention(long nowMs, long highWatermark, long tieredEnd)
      throws IOException {
    // A prepared deletion comes first. Else a log that grows fast would prepare forever.
    long prepared = mark.wantedLocalStart();
    long end = prepared > segments.first().baseOffset() ? Math.min(prepared, tieredEnd) : tieredEnd;
    var offsets =
        new RetentionPlan.Offsets(status.startOffset(), tail.writtenEnd(), highWatermark, end);
    RetentionPlan plan = RetentionPlan.of(segments.all(), config.get(), offsets, nowMs);
    return plan.reason() == RetentionPlan.Reason.TIME && rebuildOutdatedIndexes(plan)
        ? RetentionPlan.of(segments.all(), config.get(), offsets, nowMs)
        : plan;
  }

  /** A segment's age comes from its time index, so the index is checked against the batches. */
  private boolean rebuildOutdatedIndexes(RetentionPlan plan) throws IOException {
    boolean rebuilt = false;
    for (Segment segment : segments.all().subList(0, plan.segmentCount())) {
      rebuilt |= segment.isSealed() && segment.indexes().rebuildIfOutdated(segment.size());
    }
    return rebuilt;
  }

  /** The offsets of the segments that the plan would delete. */
  public OffsetRange offsetsOf(RetentionPlan plan) {
    return new OffsetRange(segments.first().baseOffset(), endOf(plan));
  }

  private long endOf(RetentionPlan plan) {
    List<Segment> all = segments.all();
    int count = plan.segmentCount();
    return count < all.size() ? all.get(count).baseOffset() : tail.writtenEnd();
  }

  /** Whether the plan's records stay in the log, since remote storage has them. */
  private boolean leavesToStore(RetentionPlan plan) {
    return config.get().tiering().enabled() && endOf(plan) > status.startOffset();
  }

  /**
   * Prepares a plan that isn't empty. Segments that stay in remote storage may be deleted only when
   * their epochs and producers' states are safely on disk, since nothing could rebuild those.
   *
   * @return true if {@link #delete} may follow; else flush the log, and plan again
   */
  public boolean prepare(RetentionPlan plan, long nowMs) throws IOException {
    status.ensureOpen();
    long end = endOf(plan);
    if (leavesToStore(plan) && mark.wantedLocalStart() != end) {
      status.changes();
      if (end > segments.active().baseOffset()) {
        tail.roll(nowMs);
      }
      if (snapshots.newest(end) < end) {
        snapshots.write(end, producers.rebuildSnapshot(end, segments.all()));
      }
      mark.want(new TierMark.Version(status.startOffset(), end, epochs.current().truncatedTo(end)));
    }
    return !leavesToStore(plan) || mark.allows(end);
  }

  /**
   * Removes the planned segments from the log and renames their files. {@link
   * DeletedSegments#erase} deletes them on any thread. Wait {@code file.delete.delay.ms} before
   * that, since readers of older views may still use them.
   */
  public DeletedSegments delete(RetentionPlan plan, long nowMs) throws IOException {
    status.ensureOpen();
    if (plan.isEmpty()) {
      return new DeletedSegments();
    }
    boolean keepsStart = leavesToStore(plan);
    if (!keepsStart) {
      mark.remove();
    } else if (!mark.allows(endOf(plan))) {
      throw new IllegalStateException("The deletion of tiered segments is not prepared");
    }
    cancelCompaction();
    if (plan.segmentCount() >= segments.all().size()) {
      tail.roll(nowMs);
    }
    long firstOffset = endOf(plan);
    long logStart = keepsStart ? mark.logStart() : firstOffset;
    DeletedSegments gone =
        segments.takeOldest(plan.segmentCount(), logStart, config.get().flush().messages() == 1);
    snapshots.deleteBelow(firstOffset);
    status.deletedBelow(logStart);
    return gone;
  }

  /**
   * Plans a compaction; empty if {@code cleanup.policy} doesn't ask for it or too little is dirty.
   * Run the result on any thread, then pass it to {@link #finishCompaction}. Run one at a time.
   *
   * @param stableOffset the last stable offset; later segments are left alone
   */
  public Optional<Compaction> planCompaction(long nowMs, long stableOffset) throws IOException {
    status.ensureOpen();
    Optional<Compaction> planned =
        Compaction.plan(
            directory,
            config.get(),
            cipher.get(),
            segments.all(),
            producers,
            cleanedUpTo,
            dueFrom,
            stableOffset,
            nowMs);
    compaction = planned.orElse(null);
    return planned;
  }

  /** Makes a running compaction end soon and without a result. */
  public void cancelCompaction() {
    if (compaction != null) {
      compaction.cancel();
    }
  }

  /**
   * Replaces the sources of a compaction by its new segments, unless it failed or was cancelled.
   *
   * @return the sources, to be deleted as after {@link #delete}
   */
  public DeletedSegments finishCompaction(Compaction done) throws IOException {
    status.ensureOpen();
    compaction = null;
    if (done.groups().isEmpty() || done.isCancelled()) {
      done.discard();
      return new DeletedSegments();
    }
    status.changes();
    DeletedSegments sources = segments.replace(done.groups());
    cleanedUpTo = Math.max(cleanedUpTo, done.cleanedUpTo());
    dueFrom = done.nextDueFrom();
    snapshots.deleteStray(segments.all().stream().map(Segment::baseOffset).toList());
    return sources;
  }
}
