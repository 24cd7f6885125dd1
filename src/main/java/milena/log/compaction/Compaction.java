package milena.log.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.LongConsumer;
import milena.common.config.LogConfig;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerState;
import milena.log.producer.ProducerStates;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogCipher;
import milena.log.segment.MissingKeyException;
import milena.log.segment.Segment;
import milena.log.segment.TransactionIndex;
import milena.record.CodecUnavailableException;
import milena.record.EncryptedBatch;
import milena.record.OversizedRecordException;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Compacts a log's oldest segments, planned by {@code LogCleanup.planCompaction}. {@link #run}
 * writes new segments on any thread while the log is in use; {@code LogCleanup.finishCompaction}
 * replaces the old ones. They are encrypted as the topic's setting says now, whatever the old ones
 * were.
 */
public final class Compaction {
  private static final int WRITE_BYTES = 1 << 20;

  /** Lets a full disk drop segments of which little remains, such as old committed offsets. */
  private static final int OUT_OF_SPACE_BYTES_MAX = 256 << 10;

  /** Sealed segments and their compacted replacement. */
  public record Group(List<Segment> sources, Segment compacted) {}

  private final Path directory;
  private final LogConfig config;
  private final LogCipher cipher;
  private final List<Segment> segments;
  private final long dirtyFrom;
  private final List<TransactionIndex.Entry> aborted;
  private final Map<Long, BatchCompactor.LastOfProducer> producers;
  private final long nowMs;
  private final List<Group> groups = new ArrayList<>();
  private final long upTo;
  private long cleanedUpTo;

  /** The first batch that stays unread, because the erasure of its key may still be undone. */
  private long firstErased = Long.MAX_VALUE;

  private volatile boolean cancelled;

  private boolean isOutOfSpace;
  private long bytesOutOfSpace;
  private LongConsumer pace;

  /** The bytes read and written that the throttle has not counted yet. */
  private long unpacedBytes;

  /**
   * @param segments sealed, below every open transaction, each retained once
   * @param upTo end offset of the last one
   */
  Compaction(
      Path directory,
      LogConfig config,
      LogCipher cipher,
      List<Segment> segments,
      long dirtyFrom,
      long upTo,
      List<TransactionIndex.Entry> aborted,
      Map<Long, BatchCompactor.LastOfProducer> producers,
      long nowMs) {
    this.directory = directory;
    this.config = config;
    this.cipher = cipher;
    this.segments = segments;
    this.dirtyFrom = dirtyFrom;
    this.upTo = upTo;
    this.cleanedUpTo = upTo;
    this.aborted = aborted;
    this.producers = producers;
    this.nowMs = nowMs;
  }

  /** End offset of the compacted part after {@link #run}. Unread batches remain dirty. */
  public long cleanedUpTo() {
    return Math.min(cleanedUpTo, firstErased);
  }

  /** The offset from which records can make the next compaction due; unread batches can't. */
  public long nextDueFrom() {
    return firstErased < cleanedUpTo ? upTo : cleanedUpTo;
  }

  /** How many of the log's oldest segments it reads. */
  public int segmentCount() {
    return segments.size();
  }

  public void cancel() {
    cancelled = true;
  }

  /** Ends the run with the segments that are finished, which may free space. For its own thread. */
  public void onOutOfSpace() {
    isOutOfSpace = true;
  }

  /** Whether the log no longer wants the result; any thread. */
  public boolean isCancelled() {
    return cancelled;
  }

  public List<Group> groups() {
    return groups;
  }

  /**
   * Writes the new segments beside the old ones. Blocks; call it once. On an exception all new
   * files are deleted. They are also deleted after a cancellation, which is not an error.
   *
   * @throws DamagedLogException when a source is damaged, which then stays unchanged
   * @throws MissingKeyException when the node lacks a key; a later compaction may have it
   */
  public void run(CompactionLimits limits) throws IOException {
    pace = limits.pace();
    boolean whole = false;
    try {
      compact(limits.maxKeys());
      whole = !cancelled;
    } catch (IOException | RuntimeException e) {
      // Whatever cancelled it may also have cut or deleted the files that it was reading.
      if (!cancelled) {
        throw e;
      }
    } finally {
      segments.forEach(segment -> segment.file().close());
      if (!whole) {
        discard();
      }
    }
  }

  private void compact(int maxKeys) throws IOException {
    try {
      KeyOffsets lastOffsets = new KeyOffsets(maxKeys);
      readKeys(lastOffsets);
      TransactionFilter transactions = new TransactionFilter(aborted);
      try (BatchCompactor compactor =
          new BatchCompactor(lastOffsets, transactions, producers, cleanedUpTo, nowMs, config)) {
        for (Segment segment : segments) {
          if (segment.baseOffset() >= dirtyFrom) {
            segment.force(); // a record may only go once the one that replaces it is on disk
          }
        }
        for (List<Segment> sources : grouped()) {
          try {
            groups.add(new Group(sources, rewrite(sources, compactor, transactions)));
          } catch (CancellationException e) {
            cleanedUpTo = sources.get(0).baseOffset();
            return;
          }
        }
      }
      pace.accept(unpacedBytes);
    } catch (OversizedRecordException | CodecUnavailableException e) {
      throw new IOException(e.getMessage(), e); // the log is intact, and a later run may succeed
    } catch (InvalidRecordException e) {
      throw new DamagedLogException("in " + directory + ": " + e.getMessage());
    }
  }

  /** Counts bytes for the throttle, and ends a cancelled compaction. */
  private void moved(int bytes) {
    unpacedBytes += bytes;
    if (unpacedBytes >= WRITE_BYTES) {
      pace.accept(unpacedBytes);
      unpacedBytes = 0;
    }
    if (cancelled) {
      throw new CancellationException();
    }
  }

  /** Reads the last offset of each key in the dirty part, until the map is full. */
  private void readKeys(KeyOffsets lastOffsets) throws IOException {
    TransactionFilter transactions = new TransactionFilter(aborted);
    int first = segments.size() - 1;
    while (first > 0 && segments.get(first).baseOffset() > dirtyFrom) {
      first--;
    }
    try (RecordCursor records =
        new RecordCursor().limitDecompressed(config.batches().decompressedMaxBytes())) {
      for (Segment segment : segments.subList(first, segments.size())) {
        BatchHeaders headers = BatchHeaders.forScan(segment.file().channel(), 0, segment.size());
        while (headers.next()) {
          RecordBatch batch = headers.header();
          moved(batch.sizeInBytes());
          if (batch.lastOffset() < dirtyFrom || batch.isControl()) {
            continue;
          }
          if (!transactions.isAborted(batch)
              && !readKeys(records.start(decrypt(headers.readWhole())), lastOffsets)) {
            cleanedUpTo = batch.baseOffset();
            return;
          }
        }
        headers.requireLimit(segment);
      }
    }
  }

  private boolean readKeys(RecordCursor records, KeyOffsets lastOffsets) {
    while (records.next()) {
      if (records.hasKey()
          && records.offset() >= dirtyFrom
          && !lastOffsets.put(records.key(), records.offset())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Groups neighbouring segments that fit into one, among those that begin below the scanned end.
   */
  private List<List<Segment>> grouped() throws IOException {
    List<List<Segment>> all = new ArrayList<>();
    List<Segment> group = new ArrayList<>();
    long bytes = 0;
    long indexBytes = 0;
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (segment.baseOffset() >= cleanedUpTo) {
        break;
      }
      long end = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : cleanedUpTo;
      long index = segment.indexes().sizeInBytes();
      boolean fits =
          !group.isEmpty()
              && bytes + segment.size() <= config.segments().bytes()
              && indexBytes + index <= config.segments().indexBytes()
              && end - 1 - group.get(0).baseOffset() <= Integer.MAX_VALUE;
      if (!fits) {
        group = new ArrayList<>();
        all.add(group);
        bytes = 0;
        indexBytes = 0;
      }
      group.add(segment);
      bytes += segment.size();
      indexBytes += index;
    }
    return all;
  }

  private Segment rewrite(
      List<Segment> sources, BatchCompactor compactor, TransactionFilter transactions)
      throws IOException {
    Segment target = Segment.create(directory, sources.get(0).baseOffset(), LogFiles.CLEANED);
    boolean whole = false;
    try {
      for (Segment source : sources) {
        copyKept(source, target, compactor);
      }
      TransactionIndex.write(target.aborted().path(), transactions.takeKept());
      target = target.sealedWithAborted(directory);
      target.force();
      target.file().closeUntilNeeded(); // the log may close before it takes the segment
      whole = true;
      return target;
    } finally {
      if (!whole) {
        target.erase();
      }
    }
  }

  private void copyKept(Segment source, Segment target, BatchCompactor compactor)
      throws IOException {
    BatchHeaders headers = BatchHeaders.forScan(source.file().channel(), 0, source.size());
    while (headers.next()) {
      RecordBatch batch = headers.readWhole();
      if (!batch.isCrcValid()) {
        throw DamagedLogException.at(source, headers.position(), source.size());
      }
      ByteBuffer kept = compact(batch, compactor);
      moved(batch.sizeInBytes() + (kept == null ? 0 : kept.remaining()));
      if (kept != null) {
        bytesOutOfSpace += isOutOfSpace ? kept.remaining() : 0;
        if (bytesOutOfSpace > OUT_OF_SPACE_BYTES_MAX) {
          throw new CancellationException();
        }
        if (target.stagedSize() > Integer.MAX_VALUE - kept.remaining()) {
          throw new IllegalStateException("Encrypted, " + source + " would grow beyond 2 GiB");
        }
        target.stage(RecordBatch.at(kept, 0), kept, config.segments().indexIntervalBytes());
        if (target.stagedSize() - target.size() >= WRITE_BYTES) {
          target.write();
        }
      }
    }
    headers.requireLimit(source);
    target.write();
  }

  /** Returns the compacted batch in its stored form; null if nothing remains. */
  private ByteBuffer compact(RecordBatch stored, BatchCompactor compactor) throws IOException {
    RecordBatch plain = decrypt(stored);
    // The compactor must see every batch, or it would drop the markers of their transactions.
    ByteBuffer kept = compactor.compact(plain, stored.baseOffset() > firstErased);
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

  /** Plans as {@code LogCleanup.planCompaction} says. */
  public static Optional<Compaction> plan(
      Path directory,
      LogConfig config,
      LogCipher cipher,
      List<Segment> all,
      ProducerStates producers,
      long cleanedUpTo,
      long dueFrom,
      long stableOffset,
      long nowMs)
      throws IOException {
    long dirtyFrom = Math.max(cleanedUpTo, all.get(0).baseOffset());
    long newFrom = Math.max(dirtyFrom, dueFrom);
    List<Segment> cleanable = cleanable(all, config, newFrom, stableOffset, nowMs);
    if (!config.compaction().enabled() || !isDue(cleanable, newFrom, config, nowMs)) {
      return Optional.empty();
    }
    // A follower that is cut off from the controller may not know yet that the topic names a key.
    // So nothing is decrypted permanently until the leader, too, has written in plaintext.
    if (config.encryptionKey().isEmpty() && endsEncrypted(all)) {
      return Optional.empty();
    }
    List<TransactionIndex.Entry> aborted = new ArrayList<>();
    for (Segment segment : all) {
      aborted.addAll(segment.aborted().entries());
    }
    Map<Long, BatchCompactor.LastOfProducer> lasts = new HashMap<>();
    for (ProducerState state : producers.live()) {
      lasts.put(
          state.producerId(), new BatchCompactor.LastOfProducer(state.lastOffset(), state.epoch()));
    }
    for (Segment segment : cleanable) {
      segment.file().retain();
    }
    long upTo = all.get(cleanable.size()).baseOffset();
    return Optional.of(
        new Compaction(
            directory, config, cipher, cleanable, dirtyFrom, upTo, aborted, lasts, nowMs));
  }

  private static boolean endsEncrypted(List<Segment> all) throws IOException {
    int last = all.size() - 1;
    while (last > 0 && !all.get(last).hasData()) {
      last--;
    }
    return all.get(last).isEncrypted();
  }

  /** The sealed segments below the last stable offset whose dirty part is old enough. */
  private static List<Segment> cleanable(
      List<Segment> all, LogConfig config, long dirtyFrom, long stableOffset, long nowMs)
      throws IOException {
    int count = 0;
    while (count < all.size() - 1 && all.get(count + 1).baseOffset() <= stableOffset) {
      Segment segment = all.get(count);
      if (config.compaction().minLagMs() > 0
          && segment.baseOffset() >= dirtyFrom
          && segment.lastUsedMs() > nowMs - config.compaction().minLagMs()) {
        break;
      }
      count++;
    }
    return List.copyOf(all.subList(0, count));
  }

  /** Whether enough of the log is dirty, or a record old enough, to compact now. */
  private static boolean isDue(
      List<Segment> cleanable, long dirtyFrom, LogConfig config, long nowMs) throws IOException {
    long clean = 0;
    long dirty = 0;
    boolean tooOld = false;
    for (Segment segment : cleanable) {
      if (segment.baseOffset() < dirtyFrom) {
        clean += segment.size();
      } else {
        tooOld |=
            dirty == 0
                && segment.size() > 0
                && nowMs - segment.firstTimestampMs() > config.compaction().maxLagMs();
        dirty += segment.size();
      }
    }
    return dirty > 0
        && (tooOld || (double) dirty / (clean + dirty) >= config.compaction().minDirtyRatio());
  }

  /** Deletes the new segments if they can't replace the old ones any more. */
  public void discard() throws IOException {
    List<Group> unwanted = List.copyOf(groups);
    groups.clear(); // first, so that an error leaves no half-erased result to be used
    for (Group group : unwanted) {
      group.compacted().erase();
    }
  }
}
