package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Predicate;
import milena.log.disk.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a segment's offset and time indexes, and its largest timestamp. Only the log's writer
 * extends them; any thread may search.
 *
 * <p>A search that meets damage in a sealed segment's index rebuilds both from the batches, or
 * leaves that to the next search if it must not block. In an active segment, it uses an earlier
 * entry, and the next append rolls the segment.
 */
public final class SegmentIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentIndexes.class);

  /** Interval of index entries where {@code index.interval.bytes} is unknown. */
  static final int REBUILT_INDEX_INTERVAL = 4096;

  /** A timestamp and the last offset of the first batch that has it; -1 and -1 for none. */
  public record Largest(long timestampMs, long offset) {
    public static final Largest NONE = new Largest(-1, -1);
  }

  private final long baseOffset;
  private final SegmentFile file;
  private final IndexFile offsets;
  private final IndexFile times;

  /** Null once the segment is sealed. */
  private volatile SegmentIndexer indexer;

  private volatile boolean isDamaged;
  private volatile int rebuilds;

  /** Whether {@link #largest} comes from the batches, or was checked against them. */
  private volatile boolean isLargestVerified = true;

  /** The largest written timestamp; null in a sealed segment until first use. */
  private volatile Largest largest = Largest.NONE;

  /**
   * @param file the segment file that is indexed
   * @param mayExist false for a new segment
   */
  SegmentIndexes(long baseOffset, SegmentFile file, Path offsets, Path times, boolean mayExist) {
    this.baseOffset = baseOffset;
    this.file = file;
    this.offsets = new IndexFile(offsets, OffsetIndex.FORMAT, mayExist);
    this.times = new IndexFile(times, TimeIndex.FORMAT, mayExist);
    this.indexer = new SegmentIndexer(baseOffset, this.offsets, this.times);
  }

  IndexFile offsets() {
    return offsets;
  }

  IndexFile times() {
    return times;
  }

  SegmentIndexer indexer() {
    return indexer;
  }

  /** Whether the next batch's entries may exceed this size, or the indexes need a rebuild. */
  boolean needRoll(int indexBytes) {
    return isDamaged
        || (offsets.count() + 1) * OffsetIndex.ENTRY_SIZE > indexBytes
        || (times.count() + 2) * TimeIndex.ENTRY_SIZE > indexBytes;
  }

  /** Publishes the largest timestamp, after its batch was written. */
  void publishLargest() {
    if (indexer.maxTimestamp() != largest.timestampMs()) {
      largest = new Largest(indexer.maxTimestamp(), indexer.offsetOfMaxTimestamp());
    }
  }

  /** Saves the entries, so that recovery can start at the log's present end. */
  public void save() throws IOException {
    offsets.save();
    times.save();
  }

  /** Adds the largest timestamp as the last entry, before the log is closed. */
  public void finish() throws IOException {
    indexer.finish();
  }

  /** Whether an active segment's offset index has an entry. */
  public boolean hasEntries() {
    return offsets.count() > 0;
  }

  /** Makes the indexes read-only. */
  void seal() throws IOException {
    if (indexer != null) {
      indexer.finish();
      publishLargest();
      offsets.seal();
      times.seal();
      indexer = null;
    }
  }

  /** Marks these as a sealed segment's indexes, stored in their files. */
  void sealedOnDisk() {
    indexer = null;
    largest = null;
    isLargestVerified = false;
  }

  /** Flushes the index files to disk. */
  public void force() throws IOException {
    DurableFiles.forceFile(offsets.path());
    DurableFiles.forceFile(times.path());
  }

  void erase() throws IOException {
    Files.deleteIfExists(offsets.path());
    Files.deleteIfExists(times.path());
  }

  /** Size of a sealed segment's larger index. */
  public long sizeInBytes() throws IOException {
    return Math.max(
        (long) search(offsets, IndexFile.Reader::count) * OffsetIndex.ENTRY_SIZE,
        (long) search(times, IndexFile.Reader::count) * TimeIndex.ENTRY_SIZE);
  }

  /** Start position of a scan for the first batch that ends at or past {@code offset}. */
  public int floorPosition(long offset, int maxPosition) throws IOException {
    return floorPosition(offset, maxPosition, true);
  }

  /**
   * @throws DamagedIndexException in place of a rebuild, unless {@code mayRebuild}
   */
  public int floorPosition(long offset, int maxPosition, boolean mayRebuild) throws IOException {
    int rebuildsBefore = rebuilds;
    if (mayRebuild && isDamaged && indexer == null) {
      rebuildDamaged(offsets, rebuildsBefore); // this search may not meet what another has met
    }
    // Both fields ascend together, so one search serves both bounds.
    Predicate<ByteBuffer> isBefore =
        entry ->
            baseOffset + OffsetIndex.relativeOffset(entry) <= offset
                && OffsetIndex.position(entry) <= maxPosition;
    ByteBuffer found = search(offsets, entries -> entries.last(isBefore), mayRebuild);
    return found == null ? 0 : OffsetIndex.position(found);
  }

  /** The largest indexed offset up to which all records are older than the timestamp, or -1. */
  public long offsetBefore(long timestampMs) throws IOException {
    ByteBuffer found = last(times, entry -> TimeIndex.timestampMs(entry) < timestampMs);
    return found == null ? -1 : baseOffset + TimeIndex.relativeOffset(found);
  }

  /** The largest written timestamp; read on first use in a sealed segment. */
  public Largest largest() throws IOException {
    Largest known = largest;
    if (known == null) {
      ByteBuffer found = last(times, any -> true);
      known =
          found == null
              ? Largest.NONE
              : new Largest(
                  TimeIndex.timestampMs(found), baseOffset + TimeIndex.relativeOffset(found));
      largest = known;
    }
    return known;
  }

  /** As {@link #largest}, of an active segment. */
  public Largest largestSoFar() {
    return largest;
  }

  private interface Search<T> {
    T in(IndexFile.Reader entries) throws IOException;
  }

  private ByteBuffer last(IndexFile index, Predicate<ByteBuffer> test) throws IOException {
    return search(index, entries -> entries.last(test));
  }

  private <T> T search(IndexFile index, Search<T> search) throws IOException {
    return search(index, search, true);
  }

  private <T> T search(IndexFile index, Search<T> search, boolean mayRebuild) throws IOException {
    boolean isSealed = indexer == null;
    int rebuildsBefore = rebuilds;
    T found = null;
    try (IndexFile.Reader entries = index.read()) {
      found = search.in(entries);
      if (entries.isSound()) {
        return found;
      }
    } catch (NoSuchFileException missing) {
      // The same as damage.
    }
    if (!isSealed) {
      isDamaged = true;
      return found;
    }
    if (!mayRebuild) {
      isDamaged = true;
      throw new DamagedIndexException(index.path());
    }
    rebuildDamaged(index, rebuildsBefore);
    try (IndexFile.Reader entries = index.read()) {
      return search.in(entries);
    }
  }

  /** Of several readers that meet the same damage, only the first rebuilds. */
  private synchronized void rebuildDamaged(IndexFile index, int rebuildsBefore) throws IOException {
    if (rebuilds == rebuildsBefore) {
      isDamaged = false; // if the rebuild fails, searches that miss the damage still succeed
      rebuild();
      LOG.warn("{} was missing or damaged; rebuilt the segment's indexes", index.path());
    }
  }

  /**
   * Rebuilds a sealed segment's indexes if one of its last batches is newer than the time index
   * says, as after the index file was shortened or replaced.
   *
   * @return whether it rebuilt them
   */
  public boolean rebuildIfOutdated(int segmentBytes) throws IOException {
    boolean isOutdated = !isLargestVerified && hasNewerBatch(segmentBytes);
    if (isOutdated) {
      rebuild();
    }
    isLargestVerified = true;
    return isOutdated;
  }

  /** Whether {@link #rebuildIfOutdated} has nothing to read. */
  public boolean isLargestVerified() {
    return isLargestVerified;
  }

  private boolean hasNewerBatch(int segmentBytes) throws IOException {
    long indexedMs = largest().timestampMs();
    try (SegmentFile used = file.retain()) {
      int position = floorPosition(Long.MAX_VALUE, segmentBytes);
      BatchHeaders headers = new BatchHeaders(used.channel(), position, segmentBytes);
      while (headers.next()) {
        if (headers.header().maxTimestamp() > indexedMs && headers.isCrcValid()) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException nothingToKeep) {
      return false;
    }
  }

  /**
   * Rebuilds a sealed segment's indexes from its batches.
   *
   * @throws LogClosedException when the log no longer has this instance of the segment
   */
  public synchronized void rebuild() throws IOException {
    try (SegmentFile used = file.retain()) {
      used.ensureInLog();
      var rebuilt = new SegmentIndexes(baseOffset, file, besides(offsets), besides(times), false);
      rebuilt.erase();
      int size = (int) Math.min(Integer.MAX_VALUE, used.channel().size());
      BatchHeaders headers = new BatchHeaders(used.channel(), 0, size);
      while (headers.next()) {
        rebuilt.indexer.add(
            headers.header().lastOffset(),
            headers.header().maxTimestamp(),
            headers.position(),
            headers.header().sizeInBytes(),
            REBUILT_INDEX_INTERVAL);
      }
      rebuilt.seal();
      synchronized (file) { // so that no truncation takes the files over meanwhile
        file.ensureInLog();
        offsets.replaceBy(rebuilt.offsets);
        times.replaceBy(rebuilt.times);
      }
      largest = null;
      isDamaged = false;
      rebuilds++;
    }
  }

  private static Path besides(IndexFile index) {
    return index.path().resolveSibling(index.path().getFileName() + ".new");
  }

  /**
   * Prepares the indexes of an existing segment for more entries. They keep the entries up to the
   * last indexed batch below the offset, or none if they are damaged or contradict that batch.
   *
   * @param mayLackTimes whether a crash may have kept more of the offset index than of the other
   * @return the position of that batch; -1 if no entry was kept
   */
  int keepBelow(long offset, boolean mayLackTimes, FileChannel batches, int sizeBytes)
      throws IOException {
    try (IndexFile.Reader offsetEntries = offsets.read();
        IndexFile.Reader timeEntries = times.read()) {
      ByteBuffer lastTime = mayLackTimes ? timeEntries.last(any -> true) : null;
      long end = lastTime == null ? Long.MAX_VALUE : TimeIndex.relativeOffset(lastTime) + 1L;
      long below = Math.min(offset - baseOffset, end);
      int kept = offsetEntries.countWhile(entry -> OffsetIndex.relativeOffset(entry) < below);
      if (kept > 0) {
        ByteBuffer last = offsetEntries.entry(kept - 1);
        int lastOffset = OffsetIndex.relativeOffset(last);
        int position = OffsetIndex.position(last);
        int keptTimes =
            timeEntries.countWhile(entry -> TimeIndex.relativeOffset(entry) <= lastOffset);
        BatchHeaders headers = new BatchHeaders(batches, Math.min(position, sizeBytes), sizeBytes);
        if (keptTimes > 0
            && offsetEntries.isSound()
            && timeEntries.isSound()
            && headers.next()
            && headers.header().lastOffset() == baseOffset + lastOffset) {
          ByteBuffer time = timeEntries.entry(keptTimes - 1);
          indexer.resume(TimeIndex.timestampMs(time), baseOffset + TimeIndex.relativeOffset(time));
          offsets.keep(kept);
          times.keep(keptTimes);
          return position;
        }
      }
    } catch (NoSuchFileException missing) {
      // The scan starts at the first batch.
    }
    offsets.keep(0);
    times.keep(0);
    return -1;
  }
}
