package milena.log;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.disk.DurableFiles;
import milena.log.disk.IncompleteMark;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerReplay;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.BatchHeaders;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.Segment;
import milena.log.segment.SegmentFile;
import milena.log.segment.SegmentRecovery;
import milena.log.segment.StrayBatches;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a log from its directory. After a clean close, only the end of the last segment is read and
 * nothing is truncated: damage stays, is logged, and readers get CORRUPT_MESSAGE. After a crash,
 * all batches past the recovery point are verified, and the log is truncated at the first invalid
 * one; valid batches behind it are kept as {@link StrayBatches}. Indexes and leader epochs are
 * rebuilt where they differ from the batches. Producer states come from the newest valid snapshot
 * and the batches after it.
 *
 * <p>{@link FoundLog#judge} decides where the log starts and whether it is complete.
 */
final class LogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Path directory;
  private final LogConfig config;
  private final PartitionLog.OpenOptions options;
  private final Optional<ReplicaFacts> replica;
  private final long nowMs;
  private final List<OffsetRange> damaged = new ArrayList<>();

  final List<Segment> segments = new ArrayList<>();
  final ProducerStates producers = new ProducerStates();
  ProducerSnapshots snapshots;
  TierMark mark;
  SegmentList list;
  CompactionCheckpoint compaction;
  LeaderEpochs epochs = LeaderEpochs.EMPTY;
  LeaderEpochs epochsOnDisk;
  LogVerdict verdict;
  long logEndOffset;
  long recoveryPoint;
  long cleanedUpTo;

  /** Start offset of the first damage that was kept, -1 if there is none. */
  long damagedFrom = -1;

  /** Whether the directory differs from what a clean close leaves. */
  boolean changed;

  LogRecovery(
      Path directory,
      LogConfig config,
      PartitionLog.OpenOptions options,
      Optional<ReplicaFacts> replica,
      long nowMs) {
    this.directory = directory;
    this.config = config;
    this.options = options;
    this.replica = replica;
    this.nowMs = nowMs;
  }

  void run(Uuid topicId) throws IOException {
    PartitionFiles files = PartitionFiles.find(directory);
    for (JournalMark earlier : files.journalMarks()) {
      earlier.revoke();
    }
    if (replica.isPresent() && replica.get().wasMissing()) {
      // This comes first, because a directory with a topic id no longer counts as missing.
      new IncompleteMark(0, replica.get().highWatermark(), 0, replica.get().leaderEpoch())
          .write(directory);
    }
    if (!files.has(LogFiles.PARTITION_METADATA)) {
      LogFiles.writeTopicId(directory, topicId);
    }
    try {
      run(files);
    } finally {
      segments.forEach(segment -> segment.file().closeUntilNeeded());
    }
  }

  private void run(PartitionFiles files) throws IOException {
    SegmentList.Content listed =
        files.has(LogFiles.SEGMENT_LIST) ? SegmentList.read(directory) : SegmentList.Content.NONE;
    snapshots = new ProducerSnapshots(directory, files.snapshots());
    mark = files.has(LogFiles.TIER_MARK) ? TierMark.read(directory) : TierMark.none(directory);
    compaction = new CompactionCheckpoint(directory, files.has(LogFiles.COMPACTION));
    FoundLog.Markers markers =
        new FoundLog.Markers(
            mark.exists() ? OptionalLong.of(mark.logStart()) : OptionalLong.empty(),
            listed.start(),
            Optional.ofNullable(
                files.has(LogFiles.LEADER_EPOCHS)
                    ? LeaderEpochs.read(directory.resolve(LogFiles.LEADER_EPOCHS))
                    : null),
            replica.isPresent() ? IncompleteMark.read(directory) : Optional.empty());
    epochsOnDisk = markers.epochs().orElse(LeaderEpochs.EMPTY);
    int firstInDoubt = files.segments().isEmpty() ? 0 : readSegments(files, markers.epochs());
    FoundLog.Segments found = describeSegments(listed, markers.incomplete());
    verdict =
        new FoundLog(options, replica, markers, found, config.tiering().enabled(), mayHaveGaps())
            .judge();

    // The later steps remove the traces of a loss.
    recordVerdict(markers);
    if (segments.isEmpty() || verdict.logStart() > found.expectedEnd()) {
      restart();
    } else {
      resume(firstInDoubt);
    }
    cleanedUpTo = compaction.reconcile(options.cleanedUpTo(), logEndOffset);
    list = SegmentList.open(directory, listed, verdict.logStart(), segments);
    if (markers.epochs().isEmpty() && found.bytes() > 0) {
      epochs.write(directory.resolve(LogFiles.LEADER_EPOCHS));
      epochsOnDisk = epochs;
    }
  }

  /** Returns the index of the first segment whose batches were read. */
  private int readSegments(PartitionFiles files, Optional<LeaderEpochs> found) throws IOException {
    epochs = found.orElse(mark.epochs().truncatedTo(files.segments().first()));
    changed = !epochs.equals(epochsOnDisk);
    for (long base : files.segments()) {
      segments.add(
          new Segment(
              directory,
              base,
              "",
              files.sizeOfLog(base),
              files.has(base, LogFiles.TRANSACTION_INDEX)));
    }
    if (found.isEmpty() && segments.stream().anyMatch(segment -> segment.size() > 0)) {
      LOG.warn(
          "{}: {} is missing or invalid; rebuilding it from the batches",
          directory,
          LogFiles.LEADER_EPOCHS);
      epochs = withEpochsOfBatches(epochs, Long.MAX_VALUE);
    }
    int firstInDoubt = recoverSegments();
    rebuildMissingIndexes(firstInDoubt, files);
    return firstInDoubt;
  }

  private FoundLog.Segments describeSegments(
      SegmentList.Content listed, Optional<IncompleteMark> earlier) throws IOException {
    List<OffsetRange> gaps = listed.missing(segments);
    if (!mayHaveGaps() && replica.isPresent() && replica.get().isReplicated()) {
      // The list was rewritten after the loss that an earlier start has marked.
      NavigableMap<Long, Integer> trusted =
          new TreeMap<>(earlier.isEmpty() ? listed.sizes() : Map.of());
      if (!options.cleanShutdown()) {
        trusted.pollLastEntry(); // the segment after it may have been sealed, but not listed yet
      }
      gaps.addAll(SegmentGaps.between(segments, trusted));
    }
    NavigableSet<Long> baseOffsets = new TreeSet<>();
    long bytes = 0;
    for (Segment segment : segments) {
      baseOffsets.add(segment.baseOffset());
      bytes += segment.size();
    }
    long markedEnd = earlier.map(IncompleteMark::intactEnd).orElse(logEndOffset);
    return new FoundLog.Segments(
        baseOffsets,
        logEndOffset,
        Math.max(logEndOffset, endIfClean()),
        bytes,
        damaged,
        gaps,
        epochs,
        markedEnd < logEndOffset && SegmentGaps.isIntactFrom(segments, markedEnd));
  }

  private void recordVerdict(FoundLog.Markers markers) throws IOException {
    if (verdict.isStartRefuted()) {
      LOG.warn(
          "{}: ignoring the saved start offset {}, which lies past the log's records; it starts at {}",
          directory,
          Math.max(options.logStartOffset(), mark.logStart()),
          verdict.logStart());
    }
    if (!verdict.missing().isEmpty()) {
      LOG.warn("{}: offsets {} are missing or damaged", directory, verdict.missing());
    }
    if (verdict.incomplete().isPresent()) {
      verdict.incomplete().get().write(directory);
    } else if (markers.incomplete().isPresent()) {
      IncompleteMark.remove(directory);
    }
    if (verdict.mayEndBeforeRemote()) {
      UncheckedEnd.mark(directory, verdict.logEnd());
    }
  }

  /** Starts an empty log, because no batch lies at or past the log start offset. */
  private void restart() throws IOException {
    if (!segments.isEmpty()) {
      cutFrom(0);
      // Below the new recovery point, a torn segment that came back would count as damaged.
      DurableFiles.forceDirectory(directory);
    }
    logEndOffset = verdict.logEnd();
    recoveryPoint = logEndOffset;
    epochs = verdict.startsRemotely() ? mark.epochs() : LeaderEpochs.EMPTY;
    for (OffsetRange lost : verdict.missing()) {
      reportDamage(lost.from(), lost.to(), "the segments are missing");
    }
    updateTierMark(logEndOffset);
    segments.add(Segment.create(directory, logEndOffset, ""));
    snapshots.deleteAbove(-1);
  }

  private void resume(int firstInDoubt) throws IOException {
    if (logEndOffset < verdict.logEnd()) {
      reportDamage(
          logEndOffset,
          verdict.logEnd(),
          "records are missing at the end of " + segments.get(segments.size() - 1));
      continueAt(verdict.logEnd());
    }
    if (!options.cleanShutdown()) {
      segments.get(segments.size() - 1).markCut();
    }
    long firstBase = segments.get(0).baseOffset();
    updateTierMark(firstBase);
    restoreEarlierEpochs(Math.max(firstBase, verdict.logStart()));
    epochs = epochs.truncatedTo(logEndOffset).startingAt(epochsStart());
    recoveryPoint =
        options.cleanShutdown() ? logEndOffset : Math.min(options.recoveryPoint(), logEndOffset);
    if (mark.exists()) {
      // The snapshot there was fsynced, and knows the transactions that began in remote storage.
      recoveryPoint = Math.max(recoveryPoint, firstBase);
    }
    recoverProducers(firstInDoubt);
  }

  /**
   * An older copy keeps the epoch of its record before the high watermark, even if that record is
   * deleted: only that epoch shows that the copy's later records were never committed.
   */
  private long epochsStart() {
    return replica
        .filter(facts -> verdict.incomplete().isPresent() && facts.committedEpoch() >= 0)
        .map(facts -> Math.min(verdict.logStart(), facts.highWatermark() - 1))
        .orElse(verdict.logStart());
  }

  private void updateTierMark(long firstBase) throws IOException {
    if (!verdict.startsRemotely()) {
      mark.remove();
    } else if (!mark.exists() || mark.logStart() > verdict.logStart()) {
      LOG.warn(
          "{}: recreating {}; offsets {} to {} are expected in remote storage",
          directory,
          LogFiles.TIER_MARK,
          verdict.logStart(),
          firstBase - 1);
      TierMark.write(directory, verdict.logStart(), epochs.truncatedTo(firstBase));
      mark = TierMark.read(directory);
    }
  }

  private boolean mayHaveGaps() {
    return config.compaction().enabled()
        || options.cleanedUpTo() > 0
        || compaction.current().hasBegun();
  }

  /**
   * Recovers the segments; returns the index of the first one that was read. All earlier ones were
   * sealed and trusted.
   */
  private int recoverSegments() throws IOException {
    int first = segments.size() - 1;
    if (!options.cleanShutdown()) {
      while (first > 0 && segments.get(first).baseOffset() >= options.recoveryPoint()) {
        first--;
      }
    }
    for (int i = 0; i < first; i++) {
      segments.get(i).sealedOnDisk();
    }
    for (int i = first; i < segments.size(); i++) {
      recover(i);
    }
    return first;
  }

  private void recover(int i) throws IOException {
    boolean clean = options.cleanShutdown();
    Segment segment = segments.get(i);
    SegmentRecovery resume =
        new SegmentRecovery(segment, epochs, config.segments().indexIntervalBytes(), !clean);
    long trusted = clean ? Long.MAX_VALUE : options.recoveryPoint();
    long kept = clean && endIfClean() > 0 ? endIfClean() : trusted;
    // Only the indexes of such a segment are in doubt. Its damage must not cost the later ones.
    boolean isForced = i < segments.size() - 1 && segments.get(i + 1).baseOffset() <= trusted;
    int cut = resume.recover(trusted, kept, clean || isForced);
    epochs = resume.epochs();
    logEndOffset = resume.endOffset();
    if (!isForced && (cut > 0 || isFollowedByHole(i))) {
      LOG.warn("{}: truncated {} invalid bytes after offset {}", directory, cut, logEndOffset);
      cutFrom(i + 1);
      changed = true;
    }
    if (resume.isDamagedToItsEnd()) {
      long end = kept < Long.MAX_VALUE ? kept : logEndOffset + 1;
      reportDamage(resume.damagedFrom(), end, "no valid batch follows in " + segment);
      if (!isForced) {
        continueAt(end);
      }
    } else if (resume.damagedFrom() >= 0) {
      reportDamage(resume.damagedFrom(), logEndOffset, "see " + segment);
    }
    if (i < segments.size() - 1 && !segment.isSealed()) {
      segment.seal();
    }
  }

  /** The log's end offset at its clean close; 0 if unknown. */
  private long endIfClean() {
    return options.cleanShutdown()
        ? Math.max(options.recoveryPoint(), snapshots.newest(Long.MAX_VALUE))
        : 0;
  }

  /** Starts a new segment after one that can't be appended to. */
  private void continueAt(long offset) throws IOException {
    segments.get(segments.size() - 1).seal();
    segments.add(Segment.create(directory, offset, ""));
    logEndOffset = offset;
    changed = true;
  }

  private void reportDamage(long from, long to, String where) {
    damaged.add(new OffsetRange(from, to));
    damagedFrom = damagedFrom < 0 ? from : damagedFrom;
    LOG.error(
        "{}: records between offsets {} and {} are damaged: {}. The files are kept, and"
            + " consumers get an error at these offsets. Restore the file from a copy, or delete"
            + " the records with kafka-delete-records.",
        directory,
        from,
        to - 1,
        where);
  }

  private LeaderEpochs withEpochsOfBatches(LeaderEpochs earlier, long end) throws IOException {
    LeaderEpochs all = earlier;
    for (Segment segment : segments.stream().filter(each -> each.baseOffset() < end).toList()) {
      try (SegmentFile file = segment.file().retain()) {
        BatchHeaders headers = new BatchHeaders(file.channel(), 0, segment.size());
        // A torn batch may have lost its offset.
        for (long next = segment.baseOffset();
            next < end && headers.next() && headers.header().baseOffset() >= next;
            next = headers.header().nextOffset()) {
          all = all.with(headers.header().partitionLeaderEpoch(), headers.header().baseOffset());
        }
      }
      segment.file().closeUntilNeeded();
    }
    return all;
  }

  /**
   * Deleted records reappear if the log start offset was lost. Without their epochs, a follower
   * could not tell whether it has the same ones.
   */
  private void restoreEarlierEpochs(long localStart) throws IOException {
    List<LeaderEpochs.Start> known = epochs.starts();
    if (!known.isEmpty() && localStart < known.get(0).offset()) {
      long end = known.get(0).offset();
      epochs = withEpochsOfBatches(LeaderEpochs.EMPTY, end).truncatedTo(end);
      for (LeaderEpochs.Start start : known) {
        epochs = epochs.with(start.epoch(), start.offset());
      }
    }
  }

  /**
   * Whether batches are missing between a segment and the next, for instance because the next one
   * reached the disk first. In compacted logs, gaps after fsynced segments are normal.
   */
  private boolean isFollowedByHole(int i) throws IOException {
    return i < segments.size() - 1
        && segments.get(i + 1).baseOffset() > Math.max(logEndOffset, options.recoveryPoint())
        && (!mayHaveGaps() || segments.get(i).mayHaveLostItsEnd());
  }

  private void cutFrom(int index) throws IOException {
    for (int i = segments.size() - 1; i >= index; i--) {
      LOG.warn("{}: removing {} from the log", directory, segments.get(i));
      StrayBatches.keep(segments.remove(i));
    }
  }

  private void rebuildMissingIndexes(int count, PartitionFiles files) throws IOException {
    int rebuilt = 0;
    for (int i = 0; i < count; i++) {
      Segment segment = segments.get(i);
      long base = segment.baseOffset();
      if (!files.has(base, LogFiles.OFFSET_INDEX) || !files.has(base, LogFiles.TIME_INDEX)) {
        segment.indexes().rebuild();
        rebuilt++;
      }
    }
    if (rebuilt > 0) {
      LOG.warn("{}: rebuilt the missing indexes of {} segments", directory, rebuilt);
    }
  }

  private void recoverProducers(int firstInDoubt) throws IOException {
    snapshots.deleteAbove(logEndOffset);
    snapshots.deleteStray(segments.stream().map(Segment::baseOffset).collect(toSet()));
    List<Segment> open =
        segments.subList(Math.min(firstInDoubt, segments.size() - 1), segments.size());
    long flushedEnd = recoveryPoint;
    for (Segment segment : open) {
      if (segment.aborted().hasDamagedEnd(flushedEnd)) {
        LOG.warn("Rebuilding the end of the damaged {}", segment.aborted().path());
        recoveryPoint = Math.min(recoveryPoint, segment.baseOffset());
      }
    }
    if (!options.cleanShutdown() || recoveryPoint < flushedEnd) {
      if (mark.exists()
          && verdict.logStart() < segments.get(0).baseOffset()
          && ProducerReplay.replaceLostSnapshot(producers, snapshots, segments, recoveryPoint)) {
        LOG.warn(
            "{}: rebuilt the lost producer snapshot of the remote records; their producers may be unknown",
            directory);
      }
      for (Segment segment : open) {
        segment.aborted().truncateTo(flushedEnd);
      }
    }
    ProducerReplay.bringUpToDate(producers, snapshots, segments, recoveryPoint, logEndOffset);
    if (snapshots.newest(logEndOffset) > snapshots.newest(recoveryPoint)) {
      // The first pass found aborted transactions. A newer snapshot may also have producers whose
      // batches were deleted.
      ProducerReplay.bringUpToDate(producers, snapshots, segments, logEndOffset, logEndOffset);
    }
    verdict.missing().forEach(producers::forget);
    producers.expire(nowMs, options.producerIdExpirationMs());
  }
}
