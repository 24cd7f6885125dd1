package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.log.LogView.ProducerStateView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.compaction.CompactionBacklog;
import milena.log.compaction.CompactionProgress;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerState;
import milena.log.producer.ProducerStates;
import milena.log.segment.AbortedTransactions;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogCipher;
import milena.log.segment.LogClosedException;
import milena.log.segment.OffsetMovedException;
import milena.log.segment.OffsetOutOfLogException;
import milena.log.segment.Segment;
import milena.log.segment.SegmentFile;
import milena.log.segment.SegmentIndexes;
import milena.log.segment.TransactionIndex;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the immutable view that a log's writer publishes.
 *
 * @param segments in the order of their offsets; shared with other snapshots. Only {@link
 *     #UNOPENED} has none
 * @param activeSize size of the last segment at that time
 * @param activeLargest largest timestamp of the last segment at that time
 * @param rewrittenUpTo compaction has rewritten no segment from this offset on
 * @param producers live: always the present states, of which readers may use the thread-safe part
 * @param recent live, too
 */
record LogSnapshot(
    Segment[] segments,
    int activeSize,
    SegmentIndexes.Largest activeLargest,
    long logStartOffset,
    long localStartOffset,
    long logEndOffset,
    long damagedFrom,
    long sealedBytes,
    long rewrittenUpTo,
    CompactionProgress compaction,
    LeaderEpochs epochs,
    ProducerStates producers,
    RecentWrites recent,
    LogCipher cipher,
    Optional<MirrorConfig> mirror,
    int decompressedMaxBytes)
    implements LogView {
  private static final Logger LOG = LoggerFactory.getLogger(LogSnapshot.class);

  static final LogView UNOPENED =
      new LogSnapshot(
          new Segment[0],
          0,
          SegmentIndexes.Largest.NONE,
          0,
          0,
          0,
          -1,
          0,
          0,
          CompactionProgress.NONE,
          LeaderEpochs.EMPTY,
          new ProducerStates(),
          new RecentWrites(),
          null,
          Optional.empty(),
          0);

  @Override
  public long sizeInBytes() {
    return sealedBytes + activeSize;
  }

  @Override
  public int segmentCount() {
    return segments.length;
  }

  @Override
  public boolean hasUnflushedTruncation() {
    return segments.length > 0 && segments[segments.length - 1].isCutUnforced();
  }

  @Override
  public void flushTruncation() throws IOException {
    try {
      segments[segments.length - 1].force();
    } catch (LogClosedException outdated) {
      // A later view has the segment's new instance.
    }
  }

  @Override
  public List<ClosedSegment> closedSegments() {
    return IntStream.range(0, segments.length - 1)
        .mapToObj(i -> new ClosedSegment(this, segments[i], endOffsetOf(i)))
        .toList();
  }

  @Override
  public CompactionBacklog compactionBacklog(LogConfig config, long stableOffset, long nowMs)
      throws IOException {
    return CompactionBacklog.of(
        Arrays.asList(segments), config, rewrittenUpTo, stableOffset, nowMs);
  }

  @Override
  public TieredHistory historyUpTo(long offset) throws IOException {
    Segment first = segments[indexOf(offset)];
    long start = Math.max(logStartOffset, first.baseOffset());
    Path directory = first.file().path().getParent();
    List<ProducerState> states = ProducerSnapshots.read(directory, start);
    if (states == null) {
      states = producers.rebuildSnapshot(start, List.of(segments));
      if (first.file().path().toString().endsWith(LogFiles.DELETED)) {
        throw new LogClosedException(
            "The segment and its producer snapshot were deleted: " + first.file().path());
      }
      LOG.warn("{}: no valid producer snapshot at {}; using the present states", directory, start);
    }
    return new TieredHistory(logStartOffset, start, epochs, states);
  }

  @Override
  public LogSlice read(long fromOffset, long upToOffset, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return read(fromOffset, upToOffset, maxBytes, atLeastOneBatch, true);
  }

  @Override
  public LogSlice read(
      long fromOffset, long upToOffset, int maxBytes, boolean atLeastOneBatch, boolean mayRebuild)
      throws IOException {
    if (fromOffset < logStartOffset || fromOffset > logEndOffset) {
      throw new OffsetOutOfLogException(
          "Offset "
              + fromOffset
              + " is not in the log, which goes from "
              + logStartOffset
              + " to "
              + logEndOffset);
    }
    if (fromOffset < localStartOffset) {
      throw new OffsetMovedException(fromOffset, localStartOffset);
    }
    long end = Math.min(upToOffset, logEndOffset);
    // Compaction may have left a segment without batches at or past the offset.
    for (int i = indexOf(fromOffset); i < segments.length && fromOffset < end; i++) {
      if (segments[i].baseOffset() >= end) {
        break;
      }
      LogSlice slice = readSegment(i, fromOffset, end, maxBytes, atLeastOneBatch, mayRebuild);
      if (slice != null) {
        return slice;
      }
    }
    return LogSlice.empty(fromOffset);
  }

  @Override
  public LogSlice readCached(long fromOffset, long upToOffset, int maxBytes) {
    long end = Math.min(upToOffset, logEndOffset);
    if (fromOffset < localStartOffset || fromOffset >= end) {
      return null;
    }
    ByteBuffer batches = segments[segments.length - 1].cached().read(fromOffset, end, maxBytes);
    return batches == null ? null : new HeapSlice(batches, end);
  }

  /** Returns null if the segment has no batch that ends at or past the offset. */
  private LogSlice readSegment(
      int i, long from, long end, int maxBytes, boolean atLeastOne, boolean mayRebuild)
      throws IOException {
    Segment segment = segments[i];
    int limit = sizeOf(i);
    SegmentFile file = segment.file().retain();
    boolean handedOver = false;
    try {
      int position = segment.indexes().floorPosition(from, limit, mayRebuild);
      BatchHeaders headers = BatchHeaders.forLookup(file.channel(), position, limit);
      boolean hasBatch = headers.next();
      if (!hasBatch && position > 0) {
        // The index entry may be what is damaged, although it is in order.
        position = segment.indexes().floorPosition(from, position - 1, mayRebuild);
        headers = BatchHeaders.forLookup(file.channel(), position, limit);
        hasBatch = headers.next();
      }
      while (hasBatch && headers.header().lastOffset() < from) {
        hasBatch = headers.next();
      }
      if (!hasBatch) {
        if (headers.position() == limit) {
          return null;
        }
        throw unreadable(segment, headers.position(), limit);
      }
      if (headers.header().nextOffset() > end) {
        return LogSlice.empty(from);
      }
      int start = headers.position();
      int firstSize = headers.header().sizeInBytes();
      long firstNext = headers.header().nextOffset();
      RecordBatch first = headers.header();
      long firstMs = first.maxTimestamp();
      boolean encrypted = first.hasData() ? first.isEncrypted() : segment.isEncrypted();
      BatchHeaders after =
          firstSize > maxBytes ? headers : endWithin(i, headers, start, end, maxBytes, mayRebuild);
      int stop = after == null ? limit : after.position();
      long next = stop == limit ? endOffsetOf(i) : after.header().baseOffset();
      if (stop == start && atLeastOne) {
        stop = start + firstSize;
        next = firstNext;
      }
      if (stop == start) {
        return LogSlice.empty(from);
      }
      handedOver = true;
      LogSlice slice =
          new SegmentSlice(
              file, file.channel(), start, stop - start, next, firstMs, new AtomicBoolean());
      return encrypted ? new EncryptedSlice(slice, cipher) : slice;
    } finally {
      if (!handedOver) {
        file.close();
      }
    }
  }

  /** The reason for a missing batch. */
  static IOException unreadable(Segment segment, int position, int limit) throws IOException {
    if (segment.file().channel().size() < limit) {
      return new OffsetOutOfLogException("The log has been truncated: " + segment);
    }
    return DamagedLogException.at(segment, position, limit);
  }

  /**
   * Stops after the last batch that ends at or before the offset and fits the bytes; null if that
   * is the segment's last.
   */
  private BatchHeaders endWithin(
      int i, BatchHeaders atStart, int start, long end, int maxBytes, boolean mayRebuild)
      throws IOException {
    Segment segment = segments[i];
    int limit = sizeOf(i);
    int maxPosition = (int) Math.min(limit, (long) start + maxBytes);
    if (maxPosition == limit && end >= endOffsetOf(i)) {
      return null;
    }
    int near = segment.indexes().floorPosition(end - 1, maxPosition, mayRebuild);
    BatchHeaders headers = atStart;
    if (near > start) {
      headers = BatchHeaders.forLookup(segment.file().channel(), near, limit);
      if (!headers.next()) { // the index entry or its batch is damaged
        headers = BatchHeaders.forLookup(segment.file().channel(), start, limit);
        if (!headers.next()) {
          throw unreadable(segment, start, limit);
        }
      }
    }
    while (headers.header().nextOffset() <= end
        && headers.position() + headers.header().sizeInBytes() <= maxPosition) {
      if (!headers.next()) {
        break;
      }
    }
    return headers;
  }

  long endOffsetOf(int i) {
    return i == segments.length - 1 ? logEndOffset : segments[i + 1].baseOffset();
  }

  /** Size of a segment at the time of this snapshot. */
  int sizeOf(int i) {
    return i == segments.length - 1 ? activeSize : segments[i].size();
  }

  /** The last segment whose base offset is at or below the offset; the first if there is none. */
  int indexOf(long offset) {
    int low = 1;
    int high = segments.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (segments[middle].baseOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return Math.max(0, high);
  }

  @Override
  public boolean isRecent(long offset, long nowMs) {
    return recent.include(offset, nowMs);
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset)
      throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    List<Segment> later = Arrays.asList(segments).subList(indexOf(fromOffset), segments.length);
    AbortedTransactions aborted = new AbortedTransactions(later, fromOffset);
    for (TransactionIndex.Entry entry; (entry = aborted.nextUntil(upToOffset)) != null; ) {
      if (entry.firstOffset() < upToOffset) {
        found.add(
            new AbortedTransaction(entry.producerId(), entry.firstOffset(), entry.lastOffset()));
      }
    }
    return found;
  }

  @Override
  public Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) throws IOException {
    return new TimestampSearch(this, decompressedMaxBytes).offsetForTimestamp(timestampMs);
  }

  @Override
  public Optional<TimestampAndOffset> firstAppendedAfter(long timestampMs, long fromOffset)
      throws IOException {
    return new TimestampSearch(this, decompressedMaxBytes)
        .firstAppendedAfter(timestampMs, fromOffset);
  }

  @Override
  public Optional<TimestampAndOffset> firstFrom(long offset) throws IOException {
    return new TimestampSearch(this, Integer.MAX_VALUE).firstFrom(offset);
  }

  @Override
  public Optional<TimestampAndOffset> offsetOfMaxTimestamp() throws IOException {
    return segments.length == 0
        ? Optional.empty()
        : new TimestampSearch(this, decompressedMaxBytes).offsetOfMaxTimestamp();
  }

  @Override
  public Optional<TimestampAndOffset> search(LogSlice stored, long fromOffset, long timestampMs)
      throws IOException {
    return new TimestampSearch(this, decompressedMaxBytes).search(stored, fromOffset, timestampMs);
  }

  @Override
  public OffsetAndEpoch endOffsetForEpoch(int leaderEpoch) {
    return epochs.endOf(leaderEpoch, logEndOffset);
  }

  @Override
  public int epochOfOffset(long offset) {
    return epochs.epochOf(offset);
  }

  @Override
  public VerificationGuard guard(long producerId, short epoch, int baseSequence, boolean ownEpoch) {
    return producers.guard(producerId, epoch, baseSequence, ownEpoch);
  }

  @Override
  public boolean isFenced(long producerId, short epoch) {
    return producers.isFenced(producerId, epoch);
  }

  @Override
  public List<ProducerStateView> activeProducers() {
    Collection<ProducerState> live = producers.live();
    return live.isEmpty() ? List.of() : live.stream().map(LogSnapshot::viewOf).toList();
  }

  private static ProducerStateView viewOf(ProducerState state) {
    return new ProducerStateView(
        state.producerId(),
        state.epoch(),
        state.lastSequence(),
        state.lastTimestampMs(),
        state.coordinatorEpoch(),
        state.txnStartOffset());
  }
}
