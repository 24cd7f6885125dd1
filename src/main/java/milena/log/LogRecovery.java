package milena.log;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import milena.common.config.LogConfig;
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
 * <p>A log starts at or after its first segment, unless it has a {@link TierMark} or its first
 * segments are known to be missing.
 */
final class LogRecovery {

  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final Path directory;
  private final LogConfig config;
  private final PartitionLog.OpenOptions options;
  private final long nowMs;

  final List<Segment> segments = new ArrayList<>();
  final ProducerStates producers = new ProducerStates();
  ProducerSnapshots snapshots;
  TierMark mark;
  SegmentList list;
  LeaderEpochs epochs;
  LeaderEpochs epochsOnDisk;
  long logStartOffset;
  long logEndOffset;
  long recoveryPoint;

  /** Start offset of the first damage that was kept, -1 if there is none. */
  long damagedFrom = -1;

  /** The first offset of a listed segment that is gone or shorter, -1 if there is none. */
  long missingFrom = -1;

  private SegmentList.Content listed;

  /**
   * The end offset of the last segment that was found, without offsets that are skipped after it.
   */
  private long foundEnd;

  /** Whether the directory differs from what a clean close leaves. */
  boolean changed;

  LogRecovery(Path directory, LogConfig config, PartitionLog.OpenOptions options, long nowMs) {
    this.directory = directory;
    this.config = config;
    this.options = options;
    this.nowMs = nowMs;
  }

  void run(Uuid topicId) throws IOException {
    PartitionFiles files = PartitionFiles.find(directory);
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
    listed =
        files.has(LogFiles.SEGMENT_LIST) ? SegmentList.read(directory) : SegmentList.Content.NONE;
    recoverLog(files);
    missingFrom = listed.firstMissing(segments, logStartOffset);
    if (missingFrom >= 0) {
      LOG.warn("{}: the segment with offset {} was deleted or shortened", directory, missingFrom);
    }
    list = SegmentList.open(directory, listed, logStartOffset, segments);
  }

  private void recoverLog(PartitionFiles files) throws IOException {
    snapshots = new ProducerSnapshots(directory, files.snapshots());
    LeaderEpochs found =
        files.has(LogFiles.LEADER_EPOCHS)
            ? LeaderEpochs.read(directory.resolve(LogFiles.LEADER_EPOCHS))
            : null;
    mark = files.has(LogFiles.TIER_MARK) ? TierMark.read(directory) : TierMark.none(directory);
    epochsOnDisk = found == null ? LeaderEpochs.EMPTY : found;
    long savedStart = Math.max(options.logStartOffset(), mark.logStart());
    if (files.segments().isEmpty()) {
      recoverWithoutSegments(savedStart);
      return;
    }
    long firstBase = files.segments().first();
    epochs = found == null ? mark.epochs().truncatedTo(firstBase) : found;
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
    if (found == null && segments.stream().anyMatch(segment -> segment.size() > 0)) {
      rebuildEpochs();
    }
    int firstInDoubt = recoverSegments();
    checkSealed(firstInDoubt, files);
    if (isContradicted(savedStart)) {
      savedStart = keepRecordsBelow(savedStart);
    } else if (logEndOffset < savedStart) {
      LOG.warn(
          "{}: the log ends at {}, below its start offset {}; starting an empty log there",
          directory,
          logEndOffset,
          savedStart);
      cutFrom(0);
      mark.remove();
      startAt(savedStart);
      return;
    }
    if (!options.cleanShutdown()) {
      segments.get(segments.size() - 1).markCut();
    }
    logStartOffset = mark.exists() ? savedStart : startWithoutMark(savedStart, firstBase);
    epochs = epochs.truncatedTo(logEndOffset).startingAt(logStartOffset);
    recoveryPoint =
        options.cleanShutdown() ? logEndOffset : Math.min(options.recoveryPoint(), logEndOffset);
    if (mark.exists()) {
      // The snapshot there was fsynced, and knows the transactions that began in remote storage.
      recoveryPoint = Math.max(recoveryPoint, firstBase);
    }
    recoverProducers(firstInDoubt);
  }

  /**
   * Whether the saved log start belongs to another copy of the log. Only a power loss can leave
   * records that all lie below the start, and then the recovery point doesn't lie past them.
   */
  private boolean isContradicted(long savedStart) {
    return foundEnd < savedStart
        && segments.stream().anyMatch(segment -> segment.size() > 0)
        && (options.cleanShutdown()
            || foundEnd < Math.max(options.recoveryPoint(), mark.logStart()));
  }

  /** Ignores a log start that would delete all records, and returns the one to use. */
  private long keepRecordsBelow(long savedStart) throws IOException {
    LOG.warn(
        "{}: ignoring the saved start offset {}, because the records end at {}",
        directory,
        savedStart,
        foundEnd);
    if (logEndOffset < options.logStartOffset()) {
      reportDamage(logEndOffset, options.logStartOffset(), "the checkpoints are of a longer log");
      continueAt(options.logStartOffset());
    }
    if (mark.logStart() > foundEnd) {
      mark.remove();
    }
    return mark.logStart();
  }

  /**
   * Usually the first segment's base offset. But the segment list says where the log starts, and
   * after a clean close so do the leader epochs. If one of them and the checkpoint say that it
   * starts earlier, somebody removed files. The start then stays, since a higher one would delete
   * the intact records of other replicas and of remote storage.
   */
  private long startWithoutMark(long savedStart, long firstBase) throws IOException {
    boolean isKnown =
        options.cleanShutdown()
            && options.recoveryPoint() > 0
            && !epochsOnDisk.starts().isEmpty()
            && !mayHaveGaps();
    long byEpochs = isKnown ? epochsOnDisk.starts().get(0).offset() : firstBase;
    long start = Math.max(savedStart, listed.start() < firstBase ? listed.start() : byEpochs);
    if (start >= firstBase) {
      return start;
    }
    LOG.warn(
        "{}: the segments from offset {} to {} are not on disk", directory, start, firstBase - 1);
    if (config.tiering().enabled()) {
      TierMark.write(directory, start, epochs.truncatedTo(firstBase));
      mark = TierMark.read(directory);
    }
    return start;
  }

  private boolean mayHaveGaps() {
    return config.compaction().enabled() || options.cleanedUpTo() > 0;
  }

  private void recoverWithoutSegments(long savedStart) throws IOException {
    long end = Math.max(savedStart, endIfClean());
    if (end == savedStart) {
      mark.remove();
    } else {
      reportDamage(savedStart, end, "the segments are missing");
    }
    startAt(end);
    if (mark.exists()) { // a higher log start would delete what remote storage has
      logStartOffset = savedStart;
      epochs = mark.epochs();
    }
  }

  private void startAt(long offset) throws IOException {
    segments.add(Segment.create(directory, offset, ""));
    logStartOffset = offset;
    logEndOffset = offset;
    recoveryPoint = offset;
    epochs = LeaderEpochs.EMPTY;
    snapshots.deleteAbove(-1);
  }

  /**
   * Recovers the segments; returns the index of the first one that was read. All earlier ones were
   * sealed and trusted.
   */
  private int recoverSegments() throws IOException {
    int last = segments.size() - 1;
    int first = last;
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
    foundEnd = logEndOffset;
    long expectedEnd = endIfClean();
    if (logEndOffset < expectedEnd) {
      reportDamage(
          logEndOffset, expectedEnd, "records are missing at the end of " + segments.get(last));
      continueAt(expectedEnd);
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

  private void rebuildEpochs() throws IOException {
    LOG.warn(
        "{}: {} is missing or invalid; rebuilding it from the batches",
        directory,
        LogFiles.LEADER_EPOCHS);
    for (Segment segment : segments) {
      try (SegmentFile file = segment.file().retain()) {
        BatchHeaders headers = new BatchHeaders(file.channel(), 0, segment.size());
        // A torn batch may have lost its offset.
        for (long next = segment.baseOffset();
            headers.next() && headers.header().baseOffset() >= next;
            next = headers.header().nextOffset()) {
          epochs =
              epochs.with(headers.header().partitionLeaderEpoch(), headers.header().baseOffset());
        }
      }
      segment.file().closeUntilNeeded();
    }
    epochs.write(directory.resolve(LogFiles.LEADER_EPOCHS));
    epochsOnDisk = epochs;
  }

  /**
   * Whether batches are missing between a segment and the next, for instance because the next one
   * reached the disk first. In compacted logs, gaps after fsynced segments are normal.
   */
  private boolean isFollowedByHole(int i) {
    return i < segments.size() - 1
        && segments.get(i + 1).baseOffset() > Math.max(logEndOffset, options.recoveryPoint())
        && (!mayHaveGaps() || segments.get(i).isMarkedUnforced());
  }

  private void cutFrom(int index) throws IOException {
    for (int i = segments.size() - 1; i >= index; i--) {
      LOG.warn("{}: removing {} from the log", directory, segments.get(i));
      StrayBatches.keep(segments.remove(i));
    }
  }

  private void checkSealed(int count, PartitionFiles files) throws IOException {
    int rebuilt = 0;
    for (int i = 0; i < count; i++) {
      Segment segment = segments.get(i);
      long base = segment.baseOffset();
      if (!files.has(base, LogFiles.OFFSET_INDEX) || !files.has(base, LogFiles.TIME_INDEX)) {
        segment.indexes().rebuild();
        rebuilt++;
      } else if (!options.cleanShutdown()) {
        segment.indexes().check();
      }
    }
    if (rebuilt > 0) {
      LOG.warn("{}: rebuilt the missing indexes of {} segments", directory, rebuilt);
    }
  }

  private void recoverProducers(int firstInDoubt) throws IOException {
    snapshots.deleteAbove(logEndOffset);
    snapshots.deleteStray(segments.stream().map(Segment::baseOffset).collect(toSet()));
    if (!options.cleanShutdown()) {
      for (int i = firstInDoubt; i < segments.size(); i++) {
        segments.get(i).aborted().truncateTo(recoveryPoint);
      }
    }
    ProducerReplay.bringUpToDate(producers, snapshots, segments, recoveryPoint, logEndOffset);
    if (snapshots.newest(logEndOffset) > snapshots.newest(recoveryPoint)) {
      // The first pass found aborted transactions. A newer snapshot may also have producers whose
      // batches were deleted.
      ProducerReplay.bringUpToDate(producers, snapshots, segments, logEndOffset, logEndOffset);
    }
    producers.expire(nowMs, options.producerIdExpirationMs());
  }
}
