package milena.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.log.compaction.CompactionBacklog;
import milena.log.compaction.CompactionProgress;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogCipher;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.AbortedTransaction;
import milena.record.VerificationGuard;

/**
 * Provides an immutable view of a partition's log, as its writer last published it. Any number of
 * readers may use it while the writer continues. After a segment is deleted from disk, reading it
 * fails with {@link OffsetOutOfLogException}.
 */
public interface LogView {
  /** Returns an empty view, for a log that could not be opened. */
  static LogView unopened() {
    return LogSnapshot.UNOPENED;
  }

  /** Offset of the first record that may be read. */
  long logStartOffset();

  /** Offset of the first record on this disk: above the log start only in a tiered log. */
  long localStartOffset();

  /** Offset that the next record gets. */
  long logEndOffset();

  /** As {@link PartitionLog#damagedFrom}. */
  long damagedFrom();

  long sizeInBytes();

  int segmentCount();

  /** Whether a power loss may bring back truncated records in place of the present ones. */
  default boolean hasUnflushedTruncation() {
    return false;
  }

  /** Fsyncs the truncated segment, unless the log has replaced it since. Blocks. */
  default void flushTruncation() throws IOException {}

  /** All segments but the last, oldest first. The first ones may lie below the log start. */
  List<ClosedSegment> closedSegments();

  /** The leader epochs from the log start on. */
  LeaderEpochs epochs();

  /**
   * Returns the history that another log needs to start after the remote data: at the last segment
   * that starts at or below {@code offset}, or else at the local start. Reads a file.
   */
  TieredHistory historyUpTo(long offset) throws IOException;

  /**
   * Returns whole batches from one segment, starting with the one that contains {@code fromOffset}:
   * as many as fit {@code maxBytes} and end at or before {@code upToOffset}. With {@code
   * atLeastOneBatch}, the first batch may be larger.
   *
   * @return an empty slice when there is nothing between the two offsets
   * @throws OffsetOutOfLogException when {@code fromOffset} is below the log start or past the end
   * @throws milena.log.segment.OffsetMovedException when it is only below the local start
   */
  LogSlice read(long fromOffset, long upToOffset, int maxBytes, boolean atLeastOneBatch)
      throws IOException;

  /**
   * The same for threads that must not rebuild an index, which may read a whole segment.
   *
   * @throws milena.log.segment.DamagedIndexException unless {@code mayRebuild}; the next read that
   *     may rebuild the index does so
   */
  default LogSlice read(
      long fromOffset, long upToOffset, int maxBytes, boolean atLeastOneBatch, boolean mayRebuild)
      throws IOException {
    return read(fromOffset, upToOffset, maxBytes, atLeastOneBatch);
  }

  /**
   * Returns all batches between the two offsets as a plaintext copy, without a system call. Returns
   * null unless they are among the newest, small ones, and fit {@code maxBytes}.
   */
  default LogSlice readCached(long fromOffset, long upToOffset, int maxBytes) {
    return null;
  }

  /**
   * Whether the record at this offset is certainly in the page cache, because it was written
   * recently. Only decides which thread reads it.
   *
   * @param nowMs by the clock that appends were given
   */
  boolean isRecent(long offset, long nowMs);

  /** The aborted transactions that overlap the range, for read_committed consumers (KIP-98). */
  List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) throws IOException;

  /**
   * The first record by offset with at least this timestamp (KIP-79). Like the next three methods,
   * it searches only this disk.
   *
   * @throws milena.record.OversizedRecordException if the search meets such a record
   */
  Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) throws IOException;

  /**
   * The first batch at or past an offset whose log append time is later than this. It reads only
   * batch headers, so it needs no encryption key. Batches with create times don't count.
   */
  default Optional<TimestampAndOffset> firstAppendedAfter(long timestampMs, long fromOffset)
      throws IOException {
    return Optional.empty();
  }

  /**
   * The first record at or past an offset; empty if there is none. A record whose key is erased
   * counts, with the largest timestamp of its batch.
   */
  Optional<TimestampAndOffset> firstFrom(long offset) throws IOException;

  /**
   * The first record with the largest timestamp (ListOffsets -3, KIP-734). Fails as {@link
   * #offsetForTimestamp}.
   */
  Optional<TimestampAndOffset> offsetOfMaxTimestamp() throws IOException;

  /**
   * The first record at or past both an offset and a timestamp, in batches of this log that were
   * downloaded from remote storage. Fails as {@link #offsetForTimestamp}.
   */
  Optional<TimestampAndOffset> search(LogSlice stored, long fromOffset, long timestampMs)
      throws IOException;

  /** Decrypts the log's batches, wherever they lie. */
  LogCipher cipher();

  /** Empty unless the topic is or was a mirror. */
  default Optional<MirrorConfig> mirror() {
    return Optional.empty();
  }

  /**
   * The largest known epoch at or below {@code leaderEpoch} and its end offset; (-1, -1) if there
   * is none (KIP-101, KIP-279).
   */
  OffsetAndEpoch endOffsetForEpoch(int leaderEpoch);

  /** The leader epoch of the record at this offset, -1 if unknown. */
  int epochOfOffset(long offset);

  /**
   * The guard that a transactional batch needs: get it first, then ask the transaction's
   * coordinator, then append with it.
   *
   * @param baseSequence of the batch; -1 for offset commits
   * @param ownEpoch whether each of the producer's transactions has an epoch of its own: Produce
   *     from version 12, TxnOffsetCommit from version 5
   * @return null to append at once: this transaction is open here already, or the epoch is old and
   *     the log will reject the batch
   */
  VerificationGuard guard(long producerId, short epoch, int baseSequence, boolean ownEpoch);

  /** Whether the log has a later epoch of this producer. */
  boolean isFenced(long producerId, short epoch);

  /** The producers whose state the log keeps (DescribeProducers). */
  List<ProducerStateView> activeProducers();

  record TimestampAndOffset(long timestampMs, long offset, int leaderEpoch) {}

  /** A producer's state (KIP-664); unknown values are -1. */
  record ProducerStateView(
      long producerId,
      int producerEpoch,
      int lastSequence,
      long lastTimestampMs,
      int coordinatorEpoch,
      long currentTxnStartOffset) {}

  default CompactionProgress compaction() {
    return CompactionProgress.NONE;
  }

  /** Measures what awaits compaction. It may read from the disk. */
  default CompactionBacklog compactionBacklog(LogConfig config, long stableOffset, long nowMs)
      throws IOException {
    return CompactionBacklog.NONE;
  }
}
