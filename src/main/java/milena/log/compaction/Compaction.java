package milena.log.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import milena.common.config.LogConfig;
import milena.log.producer.ProducerState;
import milena.log.producer.ProducerStates;
import milena.log.segment.AbortCheck;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogCipher;
import milena.log.segment.MissingKeyException;
import milena.log.segment.Segment;
import milena.log.segment.SegmentFile;
import milena.record.CodecUnavailableException;
import milena.record.EncryptedBatch;
import milena.record.OversizedRecordException;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Compacts a log's oldest segments, one group of segments at a time and oldest first, so a value is
 * gone before its tombstone. {@link #step} writes a group's new segment on any thread while the log
 * is in use; {@code LogCleanup.finishStep} then replaces the old ones. A compaction may end after
 * any step, and its progress stays.
 *
 * <p>The new segments are encrypted as the topic's setting says now, whatever the old ones were.
 */
public final class Compaction {
  /**
   * Sealed segments and their compacted replacement.
   *
   * @param removedTo the end of the last tombstone or marker that has expired; 0 if none has
   */
  public record Group(List<Segment> sources, Segment compacted, long removedTo) {}

  private final Path directory;
  private final LogConfig config;
  private final LogCipher cipher;

  /** All of the log's segments, since any of them may have the marker of a transaction. */
  private final List<Segment> segments;

  private final long dirtyFrom;

  /** Earlier compactions have removed what the tombstones and markers below this offset void. */
  private final long compactedTo;

  private final long upTo;
  private final Map<Long, BatchCompactor.LastOfProducer> producers;
  private final long nowMs;
  private final TransactionFilter transactions;

  /** Null before the first step. */
  private KeyOffsets lastOffsets;

  /** The end of the records whose keys are known. */
  private long keysEnd;

  /** The first segment of the next step. */
  private int next;

  /** The last step's result; null if it changed nothing, or the log has taken it. */
  private Group result;

  /** The first batch that stays unread, because the erasure of its key may still be undone. */
  private long firstErased = Long.MAX_VALUE;

  private boolean isHeld;
  private volatile boolean cancelled;
  private CompactionLimits limits;

  /** The bytes read and written that the throttle has not counted yet. */
  private long unpacedBytes;

  private Compaction(
      Path directory,
      LogConfig config,
      LogCipher cipher,
      List<Segment> segments,
      long dirtyFrom,
      long compactedTo,
      long upTo,
      Map<Long, BatchCompactor.LastOfProducer> producers,
      long nowMs) {
    this.directory = directory;
    this.config = config;
    this.cipher = cipher;
    this.segments = segments;
    this.dirtyFrom = dirtyFrom;
    this.compactedTo = compactedTo;
    this.upTo = upTo;
    this.keysEnd = upTo;
    this.producers = producers;
    this.nowMs = nowMs;
    this.transactions = new TransactionFilter(segments);
  }

  /** Plans as {@code LogCleanup.planCompaction} says. */
  public static Optional<Compaction> plan(
      Path directory,
      LogConfig config,
      LogCipher cipher,
      List<Segment> all,
      ProducerStates producers,
      long dirtyFrom,
      long compactedTo,
      CompactionBacklog backlog,
      long nowMs)
      throws IOException {
    // A follower that is cut off from the controller may not know yet that the topic names a key.
    // So nothing is decrypted permanently until the leader, too, has written in plaintext.
    if (!backlog.isDue(config, nowMs) || config.encryptionKey().isEmpty() && endsEncrypted(all)) {
      return Optional.empty();
    }
    Map<Long, BatchCompactor.LastOfProducer> lasts = new HashMap<>();
    for (ProducerState state : producers.live()) {
      lasts.put(
          state.producerId(), new BatchCompactor.LastOfProducer(state.lastOffset(), state.epoch()));
    }
    long upTo = all.get(backlog.cleanableCount()).baseOffset();
    return Optional.of(
        new Compaction(
            directory,
            config,
            cipher,
            List.copyOf(all),
            dirtyFrom,
            compactedTo,
            upTo,
            lasts,
            nowMs));
  }

  private static boolean endsEncrypted(List<Segment> all) throws IOException {
    int last = all.size() - 1;
    while (last > 0 && !all.get(last).hasData()) {
      last--;
    }
    return all.get(last).isEncrypted();
  }

  /** End offset of the segments that it may compact. */
  public long upTo() {
    return upTo;
  }

  /** Later steps read no segment below this offset. */
  public long nextOffset() {
    return segments.get(next).baseOffset();
  }

  /** End offset of the part that the steps so far have compacted. Unread batches remain dirty. */
  public long cleanedUpTo() {
    return Math.min(Math.min(nextOffset(), keysEnd), firstErased);
  }

  /** The offset from which records can make the next compaction due; unread batches can't. */
  public long nextDueFrom() {
    return isFinished() && firstErased < keysEnd ? upTo : cleanedUpTo();
  }

  /** Whether no step remains. */
  public boolean isFinished() {
    return cancelled || nextOffset() >= keysEnd;
  }

  /** Whether it ends early because no more keys fit into memory. */
  public boolean isOutOfMemory() {
    return keysEnd < upTo;
  }

  /** The part of {@link CompactionLimits#maxKeys} that it uses, after the first step. */
  public double bufferUtilization() {
    return lastOffsets.utilization();
  }

  /**
   * Makes the next steps keep all tombstones and markers if a copy of the log still needs some.
   *
   * @param copiedTo the smallest end of the copies that are fetching this log
   */
  public void holdFor(long copiedTo) {
    isHeld = copiedTo < compactedTo;
  }

  public void cancel() {
    cancelled = true;
  }

  /** Whether the log no longer wants the result; any thread. */
  public boolean isCancelled() {
    return cancelled;
  }

  /** The last step's new segment; empty if its group stays as it is. */
  public Optional<Group> result() {
    return Optional.ofNullable(result);
  }

  /** Hands the result over to the log, after which {@link #discard} leaves it alone. */
  public Optional<Group> takeResult() {
    Optional<Group> taken = result();
    result = null;
    return taken;
  }

  /**
   * Compacts the next group; the first step also reads the keys. Blocks. After an exception or a
   * cancellation, which is not an error, the step leaves no file and the compaction is finished.
   *
   * @throws DamagedLogException when a source is damaged, which then stays unchanged
   * @throws MissingKeyException when the node lacks a key; a later compaction may have it
   */
  public void step(CompactionLimits stepLimits) throws IOException {
    limits = stepLimits;
    boolean isWhole = false;
    try {
      compactNext();
      isWhole = !cancelled;
    } catch (IOException | RuntimeException e) {
      // Whatever cancelled it may also have cut or deleted the files that it was reading.
      if (!cancelled) {
        throw e;
      }
    } finally {
      if (!isWhole) {
        cancel();
        discard();
      }
    }
  }

  /** Deletes the new segment if it can't replace the old ones any more. */
  public void discard() throws IOException {
    Group unwanted = result;
    result = null; // first, so that an error leaves no half-erased result to be used
    if (unwanted != null) {
      unwanted.compacted().erase();
    }
  }

  private void compactNext() throws IOException {
    try {
      if (lastOffsets == null) {
        lastOffsets = new KeyOffsets(limits.maxKeys());
        readKeys();
      }
      try (BatchCompactor compactor =
          new BatchCompactor(lastOffsets, transactions, producers, keysEnd, nowMs, config)) {
        result = rewrite(nextGroup(), compactor);
      }
      next += result == null ? 1 : result.sources().size();
      limits.pace().accept(unpacedBytes);
      unpacedBytes = 0;
    } catch (OversizedRecordException | CodecUnavailableException e) {
      throw new IOException(e.getMessage(), e); // the log is intact, and a later run may succeed
    } catch (InvalidRecordException e) {
      throw new DamagedLogException("in " + directory + ": " + e.getMessage());
    }
  }

  /** Counts bytes for the throttle, and ends a cancelled compaction. */
  private void moved(int bytes) {
    unpacedBytes += bytes;
    if (unpacedBytes >= SegmentRewrite.WRITE_BYTES) {
      limits.pace().accept(unpacedBytes);
      unpacedBytes = 0;
    }
    if (cancelled) {
      throw new CancellationException();
    }
  }

  /** Reads the last offset of each key in the dirty part, until the map is full. */
  private void readKeys() throws IOException {
    TransactionFilter filter = new TransactionFilter(segments);
    AbortCheck aborts = new AbortCheck();
    try (RecordCursor records =
        new RecordCursor().limitDecompressed(config.batches().decompressedMaxBytes())) {
      for (int i = 0; segments.get(i).baseOffset() < keysEnd; i++) {
        if (segments.get(i + 1).baseOffset() > dirtyFrom) {
          readKeys(segments.get(i), filter, aborts, records);
          segments.get(i).force(); // a record may only go once the one that replaces it is on disk
        }
      }
    }
  }

  private void readKeys(
      Segment segment, TransactionFilter filter, AbortCheck aborts, RecordCursor records)
      throws IOException {
    try (SegmentFile file = segment.file().retain()) {
      int start = segment.indexes().floorPosition(dirtyFrom, segment.size());
      BatchHeaders headers = BatchHeaders.forScan(file.channel(), start, segment.size());
      while (headers.next()) {
        RecordBatch batch = headers.header();
        moved(batch.sizeInBytes());
        if (batch.isControl()) {
          // Or aborted values would replace committed ones.
          aborts.onControl(readVerified(headers, segment), segment.aborted());
          continue;
        }
        aborts.onData(batch);
        if (batch.lastOffset() < dirtyFrom || filter.isAborted(batch)) {
          continue;
        }
        // A damaged key or offset must not replace the records of earlier steps.
        records.start(decrypt(readVerified(headers, segment)));
        while (records.next()) {
          if (records.hasKey()
              && records.offset() >= dirtyFrom
              && !lastOffsets.put(records.key(), records.offset())) {
            keysEnd = records.offset();
            return;
          }
        }
      }
      headers.requireLimit(segment);
    }
  }

  private static RecordBatch readVerified(BatchHeaders headers, Segment segment)
      throws IOException {
    RecordBatch batch = headers.readWhole();
    if (!batch.isCrcValid()) {
      throw DamagedLogException.at(segment, headers.position(), segment.size());
    }
    return batch;
  }

  /** The next segments that fit into one, and onto the disk even if nothing of them is removed. */
  private List<Segment> nextGroup() throws IOException {
    long baseOffset = nextOffset();
    long bytes = 0;
    long indexBytes = 0;
    int end = next;
    while (segments.get(end).baseOffset() < keysEnd) {
      bytes += segments.get(end).size();
      indexBytes += segments.get(end).indexes().sizeInBytes();
      if (end > next
          && (bytes > config.segments().bytes()
              || indexBytes > config.segments().indexBytes()
              || segments.get(end + 1).baseOffset() - 1 - baseOffset > Integer.MAX_VALUE
              || !limits.hasRoomFor().test(bytes))) {
        break;
      }
      end++;
    }
    return segments.subList(next, end);
  }

  /**
   * Returns null if the first source stays as it is, and the others are left to the next step. An
   * unchanged segment is copied only to join later ones that are at least as large.
   */
  private Group rewrite(List<Segment> sources, BatchCompactor compactor) throws IOException {
    Segment first = sources.get(0);
    long laterBytes = sources.stream().skip(1).mapToLong(Segment::size).sum();
    boolean mayStay = sources.size() == 1 || first.size() > laterBytes;
    SegmentRewrite target = mayStay ? null : newRewrite(first);
    try {
      for (Segment source : sources) {
        try (SegmentFile file = source.file().retain()) {
          BatchHeaders headers = BatchHeaders.forScan(file.channel(), 0, source.size());
          while (headers.next()) {
            RecordBatch batch = readVerified(headers, source);
            ByteBuffer kept = compact(batch, compactor);
            moved(batch.sizeInBytes());
            if (target == null && !batch.slice().equals(kept)) {
              target = newRewrite(first);
              copy(first, headers.position(), target);
            }
            if (target != null) {
              add(kept, target);
            }
          }
          headers.requireLimit(source);
        }
        if (target == null) {
          transactions.takeKept();
          return null;
        }
      }
      Group group = new Group(List.copyOf(sources), target.finish(sources), compactor.removedTo());
      target = null;
      return group;
    } finally {
      if (target != null) {
        target.discard();
      }
    }
  }

  private SegmentRewrite newRewrite(Segment first) throws IOException {
    return new SegmentRewrite(
        directory, first.baseOffset(), config.segments().indexIntervalBytes(), limits.hasRoomFor());
  }

  /** Copies the first batches of a retained segment. */
  private void copy(Segment source, int bytes, SegmentRewrite target) throws IOException {
    BatchHeaders headers = BatchHeaders.forScan(source.file().channel(), 0, bytes);
    while (headers.next()) {
      add(readVerified(headers, source).slice(), target);
    }
    if (headers.position() != bytes) {
      throw DamagedLogException.at(source, headers.position(), source.size());
    }
  }

  private void add(ByteBuffer kept, SegmentRewrite target) throws IOException {
    if (kept != null) {
      moved(kept.remaining());
      target.add(kept);
    }
    target.add(transactions.takeKept());
  }

  /** Returns the compacted batch in its stored form; null if nothing remains. */
  private ByteBuffer compact(RecordBatch stored, BatchCompactor compactor) throws IOException {
    RecordBatch plain = decrypt(stored);
    // The compactor must see every batch, or it would drop the markers of their transactions.
    // An earlier batch that can't be read may have a tombstone's key.
    boolean mayExpire =
        !isHeld && stored.nextOffset() <= compactedTo && stored.baseOffset() <= firstErased;
    ByteBuffer kept = compactor.compact(plain, mayExpire);
    if (stored.baseOffset() >= firstErased && cipher.isNewlyErased(stored, plain)) {
      return stored.slice();
    }
    if (kept == null || config.encryptionKey().isEmpty()) {
      return kept;
    }
    String keyName = config.encryptionKey().get();
    boolean isUnchanged = cipher.isEncryptedWith(stored, keyName) && kept.equals(plain.slice());
    return isUnchanged ? stored.slice() : cipher.encrypt(kept, keyName);
  }

  private RecordBatch decrypt(RecordBatch stored) throws IOException {
    RecordBatch plain = cipher.decrypt(stored);
    if (cipher.isNewlyErased(stored, plain)) {
      if (config.encryptionKey().isEmpty()) { // a plain segment can't hold an encrypted batch
        throw cipher.missing(EncryptedBatch.keyId(stored).toString());
      }
      firstErased = Math.min(firstErased, stored.baseOffset());
    }
    return plain;
  }
}
