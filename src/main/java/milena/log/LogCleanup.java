package milena.log;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionBacklog;
import milena.log.compaction.CompactionProgress;
import milena.log.disk.DiskWork;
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
  /** Limits the time for which a deletion keeps the writer from appending. */
  public static final int DELETED_SEGMENTS_MAX = 16;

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
  private final CompactionCheckpoint checkpoint;
  private long cleanedUpTo;

  /** The last compaction's {@link Compaction#nextDueFrom}. */
  private long dueFrom;

  /** The compaction that is planned and not finished; null if there is none. */
  private Compaction compaction;

  /** That compaction no longer reads the segments below this offset. */
  private long compactionOffset;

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
      CompactionCheckpoint checkpoint,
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
    this.checkpoint = checkpoint;
    this.cleanedUpTo = cleanedUpTo;
  }

  public long cleanedUpTo() {
    return cleanedUpTo;
  }

  /** Compaction has rewritten no segment that begins at this offset or later. */
  long rewrittenUpTo() {
    return Math.max(cleanedUpTo, dueFrom);
  }

  public CompactionProgress progress() {
    return checkpoint.current();
  }

  void truncatedTo(long endOffset) throws IOException {
    checkpoint.store(progress().endingAt(endOffset));
    cleanedUpTo = Math.min(cleanedUpTo, endOffset);
    dueFrom = Math.min(dueFrom, endOffset);
  }

  /**
   * Selects the segments to delete by time, by size and by log start offset, at most {@link
   * #DELETED_SEGMENTS_MAX}.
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
    RetentionPlan plan =
        RetentionPlan.of(segments.all(), config.get(), offsets, nowMs, DELETED_SEGMENTS_MAX);
    return plan.reason() == RetentionPlan.Reason.TIME && rebuildOutdatedIndexes(plan)
        ? RetentionPlan.of(segments.all(), config.get(), offsets, nowMs, DELETED_SEGMENTS_MAX)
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

  /**
   * Returns the reads that {@link #planRetention} would have to do, if any. They concern only
   * segments from before the log was opened. Any thread may run them.
   */
  public Optional<DiskWork> retentionReads(long nowMs) throws IOException {
    LogConfig.Tiering tiering = config.get().tiering();
    LogConfig.Retention limits = tiering.enabled() ? tiering.local() : config.get().retention();
    int count = Math.min(DELETED_SEGMENTS_MAX, segments.all().size() - 1);
    List<Segment> oldest = List.copyOf(segments.all().subList(0, count));
    long expiredMs = nowMs - limits.ms();
    if (!limits.enabled() || limits.ms() < 0 || firstOfUnknownAge(oldest, expiredMs) == null) {
      return Optional.empty();
    }
    return Optional.of(
        () -> {
          for (Segment next; (next = firstOfUnknownAge(oldest, expiredMs)) != null; ) {
            next.indexes().rebuildIfOutdated(next.size());
          }
        });
  }

  /** Returns null if a segment that has not expired comes first. */
  private static Segment firstOfUnknownAge(List<Segment> oldest, long expiredMs)
      throws IOException {
    for (Segment segment : oldest) {
      if (!segment.indexes().isLargestVerified()) {
        return segment;
      }
      if (segment.size() > 0 && segment.lastUsedMs() >= expiredMs) {
        break;
      }
    }
    return null;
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
    if (interruptsCompaction(plan)) {
      cancelCompaction();
    }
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
   * Whether the plan should wait, because a running compaction has yet to read its segments. That
   * compaction is cancelled if nothing of its result would stay.
   */
  public boolean awaitsCompaction(RetentionPlan plan) {
    if (compaction != null && !plan.isEmpty() && endOf(plan) >= compaction.upTo()) {
      compaction.cancel();
    }
    return interruptsCompaction(plan);
  }

  private boolean interruptsCompaction(RetentionPlan plan) {
    return compaction != null && !plan.isEmpty() && endOf(plan) > compactionOffset;
  }

  /**
   * Plans a compaction; empty if {@code cleanup.policy} doesn't ask for it or too little is dirty.
   * Run each of its steps on any thread, and then call {@link #finishStep}. Run one at a time.
   *
   * @param stableOffset the last stable offset; later segments are left alone
   */
  public Optional<Compaction> planCompaction(long nowMs, long stableOffset) throws IOException {
    status.ensureOpen();
    long dirtyFrom = Math.max(cleanedUpTo, segments.first().baseOffset());
    CompactionBacklog backlog =
        config.get().compaction().enabled()
            ? CompactionBacklog.of(
                segments.all(), config.get(), Math.max(dirtyFrom, dueFrom), stableOffset, nowMs)
            : CompactionBacklog.NONE;
    Optional<Compaction> planned =
        Compaction.plan(
            directory,
            config.get(),
            cipher.get(),
            segments.all(),
            producers,
            dirtyFrom,
            progress().compactedTo(),
            backlog,
            nowMs);
    compaction = planned.orElse(null);
    compactionOffset = 0;
    return planned;
  }

  /** Ends a compaction between two steps. */
  public void dropCompaction() {
    compaction = null;
  }

  /** Makes a running compaction end soon and without a result. */
  public void cancelCompaction() {
    if (compaction != null) {
      compaction.cancel();
    }
  }

  /**
   * Replaces the sources of a compaction's last step by its new segment, unless the step failed or
   * was cancelled.
   *
   * @return the sources, to be deleted as after {@link #delete}
   */
  public DeletedSegments finishStep(Compaction running) throws IOException {
    status.ensureOpen();
    compaction = running.isFinished() ? null : running;
    if (running.isCancelled()) {
      running.discard();
      return new DeletedSegments();
    }
    DeletedSegments sources = new DeletedSegments();
    Optional<Compaction.Group> result = running.takeResult();
    if (result.isPresent()) {
      status.changes();
      if (result.get().removedTo() > 0) {
        checkpoint.store(progress().removed(result.get().removedTo()));
      }
      sources = segments.replace(result.get());
      snapshots.deleteStray(segments.all().stream().map(Segment::baseOffset).collect(toSet()));
    }
    compactionOffset = running.nextOffset();
    cleanedUpTo = Math.max(cleanedUpTo, running.cleanedUpTo());
    dueFrom = running.nextDueFrom();
    checkpoint.store(progress().compacted(compactionOffset, cleanedUpTo));
    return sources;
  }
}
