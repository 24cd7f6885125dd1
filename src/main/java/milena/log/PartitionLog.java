package milena.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.log.compaction.CompactionProgress;
import milena.log.journal.JournalWrite;
import milena.log.producer.AppendCheck;
import milena.log.producer.AppendOutcome;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogCipher;
import milena.log.segment.MissingKeyException;
import milena.log.segment.Segment;
import milena.log.segment.SegmentRecovery;
import milena.record.AppendOrigin;
import milena.record.KeySource;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Writes a partition's log. It is not thread-safe: only the actor that owns it may call it. The
 * results of {@link #view}, {@link #startFlush} and the methods of {@link #cleanup} may be used on
 * other threads.
 *
 * <p>After an {@link IOException} the state on disk is unknown: close the log without flushing and
 * open it again, which recovers it.
 */
public final class PartitionLog implements Closeable {

  /**
   * Holds the checkpointed state of a log that is about to be opened.
   *
   * @param recoveryPoint records below this offset are on disk; recovery starts here
   * @param logStartOffset records below this offset were deleted; 0 if unknown
   * @param cleanedUpTo records below this offset were compacted; 0 if unknown
   * @param cleanShutdown whether {@link #close} closed the log, so that it needs no recovery
   * @param producerIdExpirationMs how long idle producers are remembered
   * @param isOwnStart whether the log start offset is known to be of this topic id, so that it also
   *     holds for an older copy of the log that ends below it
   */
  public record OpenOptions(
      long recoveryPoint,
      long logStartOffset,
      long cleanedUpTo,
      boolean cleanShutdown,
      int producerIdExpirationMs,
      boolean isOwnStart) {
    public static final OpenOptions NEW = new OpenOptions(0, 0, 0, true, 86_400_000);

    /** For checkpoints that name no topic id. */
    public OpenOptions(
        long recoveryPoint,
        long logStartOffset,
        long cleanedUpTo,
        boolean cleanShutdown,
        int producerIdExpirationMs) {
      this(
          recoveryPoint, logStartOffset, cleanedUpTo, cleanShutdown, producerIdExpirationMs, false);
    }
  }

  private final Path directory;
  private final TopicPartition name;
  private final Uuid topicId;
  private final LogSegments segments;
  private final LeaderEpochCheckpoint epochs;
  private final ProducerStates producers;
  private final ProducerSnapshots snapshots;
  private final LogTail tail;
  private final RecoveryPoint recoveryPoint;
  private final LogStatus status;
  private final TierMark mark;
  private final LogCleanup cleanup;
  private final LogSource source;
  private final LogTruncation truncation;
  private final LogVerdict verdict;
  private LogConfig config;
  private LogCipher cipher;

  private PartitionLog(
      Path directory,
      TopicPartition name,
      Uuid topicId,
      LogConfig config,
      OpenOptions options,
      LogRecovery recovered,
      long nowMs) {
    this.directory = directory;
    this.name = name;
    this.topicId = topicId;
    this.config = config;
    this.cipher = LogCipher.withoutKeys(name.topic(), topicId);
    this.segments = new LogSegments(directory, recovered.segments, recovered.list);
    this.verdict = recovered.verdict;
    this.epochs =
        new LeaderEpochCheckpoint(
            directory,
            recovered.epochs,
            recovered.epochsOnDisk,
            recovered.logEndOffset,
            options.cleanShutdown());
    this.producers = recovered.producers;
    this.snapshots = recovered.snapshots;
    this.mark = recovered.mark;
    this.status =
        new LogStatus(
            name,
            epochs,
            verdict.logStart(),
            recovered.damagedFrom,
            !options.cleanShutdown() || recovered.changed);
    this.tail =
        new LogTail(
            name,
            segments,
            epochs,
            producers,
            snapshots,
            recovered.compaction,
            recovered.logEndOffset,
            nowMs);
    this.recoveryPoint =
        new RecoveryPoint(directory, segments, epochs, mark, recovered.recoveryPoint, nowMs);
    this.cleanup =
        new LogCleanup(
            directory,
            this::config,
            () -> cipher,
            segments,
            tail,
            producers,
            snapshots,
            status,
            epochs,
            mark,
            recovered.compaction,
            recovered.cleanedUpTo);
    this.source = new LogSource(tail, status, epochs, producers, recovered.compaction);
    this.truncation =
        new LogTruncation(
            segments,
            tail,
            epochs,
            producers,
            snapshots,
            recoveryPoint,
            status,
            mark,
            cleanup,
            source);
  }

  /** Opens the log in the directory, which is created if missing. Recovers the log if necessary. */
  public static PartitionLog open(
      Path directory,
      TopicPartition name,
      Uuid topicId,
      LogConfig config,
      OpenOptions options,
      long nowMs)
      throws IOException {
    return open(directory, name, topicId, config, options, Optional.empty(), nowMs);
  }

  /** The same, and also checks a replica's log against what the replica is known to have had. */
  public static PartitionLog open(
      Path directory,
      TopicPartition name,
      Uuid topicId,
      LogConfig config,
      OpenOptions options,
      Optional<ReplicaFacts> replica,
      long nowMs)
      throws IOException {
    LogRecovery recovered = new LogRecovery(directory, config, options, replica, nowMs);
    recovered.run(topicId);
    return new PartitionLog(directory, name, topicId, config, options, recovered, nowMs);
  }

  public TopicPartition name() {
    return name;
  }

  public Uuid topicId() {
    return topicId;
  }

  public Path directory() {
    return directory;
  }

  public LogConfig config() {
    return config;
  }

  /** Changes the settings, from the next append or check on. */
  public void reconfigure(LogConfig newConfig) {
    if (!newConfig.encryptionKey().equals(config.encryptionKey())) {
      cleanup.cancelCompaction(); // it would keep the old key, or write plaintext
    }
    config = newConfig;
  }

  /**
   * Gives the log the node's keys. Until then every key is missing.
   *
   * @param nonces fills an array with fresh random bytes, on any thread
   */
  public void useKeys(KeySource keys, Consumer<byte[]> nonces) {
    cipher = new LogCipher(name.topic(), topicId, keys, nonces);
  }

  /**
   * Validated batches as {@link #append} must get them: an encrypted copy if the topic names a key.
   *
   * @throws MissingKeyException if that key is missing or erased; the log stays usable
   */
  public ByteBuffer toStored(ByteBuffer records) throws MissingKeyException {
    Optional<String> keyName = config.encryptionKey();
    return keyName.isEmpty() ? records : cipher.encrypt(records, keyName.get());
  }

  /** An immutable view of the written batches, without staged ones. */
  public LogView view() {
    Segment active = segments.active();
    return new LogSnapshot(
        segments.published(),
        active.size(),
        active.indexes().largestSoFar(),
        status.startOffset(),
        localStartOffset(),
        tail.writtenEnd(),
        status.damagedFrom(),
        segments.sealedBytes(),
        cleanup.rewrittenUpTo(),
        cleanup.progress(),
        epochs.current(),
        producers,
        tail.recent(),
        cipher,
        config.mirror(),
        config.batches().decompressedMaxBytes());
  }

  public long logStartOffset() {
    return status.startOffset();
  }

  /** Offset of the first record on this disk: above the log start only in a tiered log. */
  public long localStartOffset() {
    long start = status.startOffset();
    // Without the mark, offsets before the first segment are a gap that compaction has left.
    return mark.exists() ? Math.max(start, segments.first().baseOffset()) : start;
  }

  /** Offset of the next append, after all staged batches. */
  public long logEndOffset() {
    return tail.stagedEnd();
  }

  /** End offset of the written batches, which readers can see. */
  public long writtenEndOffset() {
    return tail.writtenEnd();
  }

  /**
   * Start offset of the first damage that {@link #open} found and kept, since its records were
   * acknowledged once; -1 if there is none. A follower can truncate its log there and fetch the
   * records again.
   */
  public long damagedFrom() {
    return status.damagedFrom();
  }

  /** Grows before an append changes anything, so a failed one that left it alone did no harm. */
  public long changeCount() {
    return status.changeCount();
  }

  /** What {@link #open} has concluded from the files. */
  public LogVerdict verdict() {
    return verdict;
  }

  /** The newest leader epoch, -1 if there is none. */
  public int latestEpoch() {
    return epochs.current().latest();
  }

  public LeaderEpochs epochs() {
    return epochs.current();
  }

  /**
   * The largest known epoch at or below {@code leaderEpoch} and its end offset; (-1, -1) if there
   * is none.
   */
  public OffsetAndEpoch endOffsetForEpoch(int leaderEpoch) {
    return epochs.current().endOf(leaderEpoch, tail.stagedEnd());
  }

  /** Starts {@code leaderEpoch} at the log's end, with this replica as leader. */
  public void beginEpoch(int leaderEpoch) {
    epochs.note(epochs.current().with(leaderEpoch, tail.stagedEnd()));
  }

  /** Writes the begun epoch to its file now, instead of with its first batch. */
  public void saveEpochs() throws IOException {
    epochs.write();
  }

  /** The latest epoch, or a later one in which this replica has led and written nothing. */
  public int lastBegunEpoch() {
    return epochs.lastBegun();
  }

  /**
   * The last stable offset: records below it belong to no open transaction. It lies between the
   * log's start and {@code highWatermark}. A transaction is open until its marker is below the high
   * watermark.
   */
  public long lastStableOffset(long highWatermark) {
    long stable = producers.lastStableOffset(highWatermark);
    return Math.min(highWatermark, Math.max(status.startOffset(), stable));
  }

  /** Whether {@link #append} would accept the batch without knowing its producer's earlier ones. */
  public boolean acceptsWithoutStart(ByteBuffer records, AppendOrigin origin) {
    return producers.lacksStartOf(RecordBatch.at(records, records.position()))
        && AppendCheck.objection(producers, records, tail.stagedEnd(), origin) == null;
  }

  /**
   * Appends as the leader: checks the producers' epochs and sequences, sets offsets and leader
   * epoch in place, and stages the batches. The log owns the buffer's bytes until {@link
   * #writeStaged} returns; nothing is visible before.
   *
   * @param records one or more whole batches, from {@link #toStored}
   */
  public AppendOutcome append(ByteBuffer records, int leaderEpoch, AppendOrigin origin, long nowMs)
      throws IOException {
    status.ensureOpen();
    long baseOffset = tail.stagedEnd();
    AppendOutcome objection = AppendCheck.objection(producers, records, baseOffset, origin);
    if (objection != null) {
      return objection;
    }
    RecordBatches batches = new RecordBatches().wrap(records);
    while (batches.next()) {
      batches.batch().assign(tail.stagedEnd(), leaderEpoch);
      stage(batches, records, nowMs);
    }
    return new AppendOutcome.Appended(baseOffset, tail.stagedEnd() - 1);
  }

  /**
   * Whether another log may have removed a tombstone or a marker that this one needs, and has not
   * got. This log must then be emptied before it takes the other's batches.
   */
  public boolean isOutrunBy(CompactionProgress other, int leaderEpoch) {
    return source.hasOutrun(other, leaderEpoch);
  }

  /** The next records will be this log's own, which no other log has compacted. */
  public void endCopy() throws IOException {
    source.end();
  }

  /** Like the next method, for batches that need no history. */
  public AppendOutcome appendAsFollower(ByteBuffer records, int leaderEpoch, long nowMs)
      throws IOException {
    return appendAsFollower(records, CompactedHistory.NONE, leaderEpoch, nowMs);
  }

  /**
   * Appends batches of another log, with their offsets and epochs: the leader's, or the log that
   * this one is copied from. Batches below the log's end are skipped. There may be a gap before the
   * first, since compaction leaves gaps. All batches are rejected if one is damaged, overlaps the
   * log's end, or has an epoch that the other log can't have had.
   *
   * <p>A log start offset may lie within a batch. So an empty log begins with the batch that
   * contains its start offset, and keeps that offset.
   *
   * @param leaderEpoch the other log's newest epoch at the time of the request
   */
  public AppendOutcome appendAsFollower(
      ByteBuffer records, CompactedHistory history, int leaderEpoch, long nowMs)
      throws IOException {
    status.ensureOpen();
    long start = status.startOffset();
    long end = tail.stagedEnd();
    AppendOutcome objection =
        AppendCheck.objection(records, start, end, latestEpoch(), leaderEpoch);
    if (objection != null) {
      return objection;
    }
    RecordBatches batches = new RecordBatches().wrap(records);
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (batch.lastOffset() < tail.stagedEnd()) {
        continue;
      }
      if (batch.baseOffset() < tail.stagedEnd()) {
        truncation.restartAt(batch.baseOffset());
      }
      if (tail.stagedEnd() <= end) {
        source.beforeAppend(history.progress(), leaderEpoch);
      }
      stage(batches, records, nowMs);
    }
    if (start > status.startOffset()) {
      status.raiseStart(start);
    }
    source.learn(history.epochs());
    return new AppendOutcome.Appended(end, tail.stagedEnd() - 1);
  }

  private void stage(RecordBatches batches, ByteBuffer records, long nowMs) throws IOException {
    RecordBatch batch = batches.batch();
    status.changes();
    tail.stage(batch, records.slice(batches.position(), batch.sizeInBytes()), config, nowMs);
  }

  /** Writes the staged batches, with one gathering write per segment. */
  public void writeStaged() throws IOException {
    tail.write();
  }

  /** Rolls the active segment of a tiered log if it is old enough, and returns whether it did. */
  public boolean rollForTier(long nowMs) throws IOException {
    status.ensureOpen();
    boolean isDue = config.tiering().enabled() && tail.isDueForTier(config, nowMs);
    if (isDue) {
      roll(nowMs);
    }
    return isDue;
  }

  /** Closes the active segment, which must not be empty. */
  public void roll(long nowMs) throws IOException {
    status.ensureOpen();
    status.changes();
    tail.roll(nowMs);
  }

  /**
   * Whether to flush now, because of {@code flush.messages}, {@code flush.ms} or a rolled segment.
   */
  public boolean flushDue(long nowMs) {
    return recoveryPoint.isFlushDue(config, tail.writtenEnd(), nowMs);
  }

  /** Records below this offset are on disk. */
  public long recoveryPoint() {
    return recoveryPoint.offset();
  }

  /** Records below this offset are on disk, in their segments or in the journal. */
  public long durableEnd() {
    return recoveryPoint.durableEnd();
  }

  /** Lets the active segment use the journal after the next flush. */
  public void joinJournal(LongSupplier tokens) throws IOException {
    if (segments.active().journalMark() == null) {
      segments.active().markJournaled(tokens.getAsLong());
    }
  }

  /** Empty if only a flush can make the written batches durable. Then call {@link #journaled}. */
  public Optional<JournalWrite> startJournalWrite() {
    return recoveryPoint.startJournalWrite(tail.writtenEnd());
  }

  public void journaled(JournalWrite write) {
    recoveryPoint.journaled(write);
  }

  /** As {@link LogView#hasUnflushedTruncation}, also after an error. */
  public boolean hasUnflushedTruncation() {
    return !segments.all().isEmpty() && segments.active().isCutUnforced();
  }

  /** Retention and compaction. */
  public LogCleanup cleanup() {
    return cleanup;
  }

  /**
   * Starts a flush of all written batches: run {@link LogFlush#force} on any thread while the log
   * is in use, then pass it to {@link #flushed}.
   */
  public LogFlush startFlush() throws IOException {
    status.ensureOpen();
    return recoveryPoint.startFlush(tail.writtenEnd());
  }

  /**
   * Moves the recovery point to the flush's end. Does nothing if the log was truncated since the
   * flush began, since flushed records may have been replaced.
   */
  public void flushed(LogFlush flush, long nowMs) {
    recoveryPoint.flushed(flush, nowMs);
  }

  /** Flushes all written batches on this thread. */
  public void flush(long nowMs) throws IOException {
    LogFlush flush = startFlush();
    flush.force();
    flushed(flush, nowMs);
  }

  /**
   * Forgets producers idle for longer than this ({@code producer.id.expiration.ms}), and returns
   * their ids.
   */
  public List<Long> expireProducers(long nowMs, int idleMs) {
    return producers.expire(nowMs, idleMs);
  }

  /**
   * Truncates the log to {@code offset}, with the epochs that begin there; false if the log already
   * ends there or before. Below its first segment, a tiered log becomes empty at its log start.
   */
  public boolean truncateTo(long offset) throws IOException {
    status.ensureOpen();
    return truncation.cutAt(offset, config);
  }

  /**
   * Sets aside and removes the torn end of the sealed segment that has this offset, if there is
   * one. Readers fail at such bytes, but pass over a gap.
   */
  public void dropTornEnd(long offset, long nowMs) throws IOException {
    status.ensureOpen();
    int index = ((LogSnapshot) view()).indexOf(offset);
    Segment segment = segments.all().get(index);
    int size = segment.isSealed() ? SegmentRecovery.sizeWithoutTornEnd(segment) : segment.size();
    if (size < segment.size()) {
      status.changes();
      cleanup.cancelCompaction();
      TruncatedRecords.setAside(
          this,
          Math.max(offset, segment.baseOffset()),
          index,
          TruncatedRecords.Standing.UNKNOWN,
          nowMs);
      segments.shorten(index, size);
    }
  }

  /** Writes a producer snapshot at the log's end. Nothing may be staged. */
  public void saveProducers() throws IOException {
    snapshots.write(tail.writtenEnd(), producers.live());
  }

  /** Deletes all records; the next one gets {@code offset}. */
  public void truncateFullyAndStartAt(long offset) throws IOException {
    status.ensureOpen();
    truncation.restartAt(offset);
  }

  /** Deletes all records, and restarts the log after the remote records of the history. */
  public void restartBehind(TieredHistory history) throws IOException {
    status.ensureOpen();
    truncation.restartBehind(history);
  }

  /**
   * Notes how often the topic's tiering has been turned off.
   *
   * @return whether that has happened since the last call, or since the log left segments to remote
   *     storage; then call {@link #leaveTier}
   */
  public boolean enterTierEpoch(int epoch) {
    return mark.enterTierEpoch(epoch);
  }

  /**
   * Gives up the records that only remote storage has: the log start becomes the local start. False
   * if there are none.
   */
  public boolean leaveTier() throws IOException {
    status.ensureOpen();
    boolean rose = raiseLogStart(localStartOffset());
    if (mark.exists()) {
      segments.list().keep(segments.first().baseOffset(), segments.all());
      // Without the mark and the list, recovery would expect the earlier records in remote storage.
      segments.list().force();
    }
    mark.remove();
    return rose;
  }

  /**
   * Hides records below {@code offset}; false if they are hidden already. The caller checks that
   * the offset is not above the high watermark.
   */
  public boolean raiseLogStart(long offset) {
    if (offset > tail.writtenEnd()) {
      throw new IllegalArgumentException(
          "The log can't start at " + offset + ", after its end " + tail.writtenEnd());
    }
    if (offset <= status.startOffset()) {
      return false;
    }
    status.raiseStart(offset);
    return true;
  }

  /** Writes and flushes everything to disk, stores the producer states, and closes the log. */
  @Override
  public void close() throws IOException {
    if (status.isClosed()) {
      return;
    }
    tail.write();
    if (status.hasChanged()) {
      segments.active().indexes().finish();
      startFlush().force();
      segments.active().deleteJournalMark();
      if (segments.active().indexes().hasEntries()) { // else a start reads it all
        segments.active().indexes().force();
      }
      long end = tail.writtenEnd();
      if (snapshots.newest(end) < end) {
        // Needs no fsync: a lost or torn snapshot is rebuilt from the batches.
        snapshots.write(end, producers.live());
      }
    }
    closeWithoutFlush();
  }

  /** Closes like a crash: staged batches are lost and nothing is flushed to disk. */
  public void closeWithoutFlush() {
    if (!status.isClosed()) {
      status.closes();
      cleanup.cancelCompaction();
      mark.cancel();
      tail.drop();
      segments.release();
    }
  }

  @Override
  public String toString() {
    return "PartitionLog(" + name + ", " + status.startOffset() + " to " + tail.stagedEnd() + ")";
  }
}
