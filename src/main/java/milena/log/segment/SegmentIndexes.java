package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import milena.log.disk.DurableFiles;

/**
 * Holds a segment's offset and time indexes, and its largest timestamp. They grow with an active
 * segment. A sealed segment's are loaded on first use and rebuilt from the batches if invalid. Only
 * the log's writer changes them; any thread may read.
 */
public final class SegmentIndexes {
  /** Interval of index entries where {@code index.interval.bytes} is unknown. */
  static final int REBUILT_INDEX_INTERVAL = 4096;

  /** A timestamp and the last offset of the first batch that has it; -1 and -1 for none. */
  public record Largest(long timestampMs, long offset) {
    public static final Largest NONE = new Largest(-1, -1);
  }

  private final SegmentFile file;
  private final OffsetIndex offsets;
  private final TimeIndex times;
  private final SegmentIndexer indexer;

  /** The largest written timestamp; null in a sealed segment until first use. */
  private volatile Largest largest = Largest.NONE;

  /**
   * @param file the segment file that is indexed
   */
  SegmentIndexes(long baseOffset, SegmentFile file, Path offsets, Path times) {

    this.file = file;
    this.offsets = new OffsetIndex(offsets, baseOffset);
    this.times = new TimeIndex(times, baseOffset);
    this.indexer = new SegmentIndexer(this.offsets, this.times);
  }

  public OffsetIndex offsets() {
    return offsets;
  }

  TimeIndex times() {
    return times;
  }

  public SegmentIndexer indexer() {
    return indexer;
  }

  /** Whether the next batch's entries may exceed this size. */
  boolean areFull(int indexBytes) {
    return (offsets.growingCount() + 1) * OffsetIndex.ENTRY_SIZE > indexBytes
        || (times.growingCount() + 2) * TimeIndex.ENTRY_SIZE > indexBytes;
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
  public void finish() {
    indexer.finish();
  }

  /** Whether an active segment's offset index has an entry. */
  public boolean hasEntries() {
    return offsets.growingCount() > 0;
  }

  /** Makes the indexes read-only. */
  void seal() throws IOException {
    indexer.finish();
    offsets.seal();
    times.seal();
  }

  /** Marks these as a sealed segment's indexes, stored in their files. */
  void sealedOnDisk() {
    offsets.sealedOnDisk();
    times.sealedOnDisk();
    largest = null;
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

  /** Size of the larger index. */
  public long sizeInBytes() throws IOException {
    return Math.max(sound(offsets).limit(), sound(times).limit());
  }

  /** Start position of a scan for the first batch that ends at or past {@code offset}. */
  public int floorPosition(long offset, int maxPosition) throws IOException {
    sound(offsets);
    return offsets.floorPosition(offset, maxPosition);
  }

  public long offsetBefore(long timestampMs) throws IOException {
    sound(times);
    return times.offsetBefore(timestampMs);
  }

  /** The largest written timestamp; loaded on first use in a sealed segment. */
  public Largest largest() throws IOException {
    Largest known = largest;
    if (known == null) {
      ByteBuffer entries = sound(times);
      int last = entries.limit() / TimeIndex.ENTRY_SIZE - 1;
      known =
          last < 0
              ? Largest.NONE
              : new Largest(TimeIndex.timestampAt(entries, last), times.offsetAt(entries, last));
      largest = known;
    }
    return known;
  }

  /**
   * Rebuilds a sealed segment's indexes if one of its last batches is newer than the time index
   * says, as after the index file was shortened or replaced.
   *
   * @return whether it rebuilt them
   */
  public boolean rebuildIfOutdated(int segmentBytes) throws IOException {
    long indexedMs = largest().timestampMs();
    try (SegmentFile used = file.retain()) {
      int position = floorPosition(Long.MAX_VALUE, segmentBytes);
      BatchHeaders headers = new BatchHeaders(used.channel(), position, segmentBytes);
      while (headers.next()) {
        if (headers.header().maxTimestamp() > indexedMs && headers.isCrcValid()) {
          rebuild();
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException nothingToKeep) {
      return false;
    }
  }

  /** As {@link #largest}, of an active segment. */
  public Largest largestSoFar() {
    return largest;
  }

  /** Loads a sealed segment's indexes, and rebuilds them if invalid. */
  public void check() throws IOException {
    sound(offsets);
    sound(times);
  }

  private ByteBuffer sound(SparseIndex index) throws IOException {
    try {
      return index.entries();
    } catch (SparseIndex.CorruptIndexException | NoSuchFileException broken) {
      rebuild();
      return index.entries();
    }
  }

  /** Rebuilds a sealed segment's indexes from its batches. */
  public synchronized void rebuild() throws IOException {
    try (SegmentFile used = file.retain()) {
      OffsetIndex newOffsets = new OffsetIndex(besides(offsets), offsets.baseOffset);
      TimeIndex newTimes = new TimeIndex(besides(times), times.baseOffset);
      SegmentIndexer again = new SegmentIndexer(newOffsets, newTimes);
      int size = (int) Math.min(Integer.MAX_VALUE, used.channel().size());
      BatchHeaders headers = new BatchHeaders(used.channel(), 0, size);
      while (headers.next()) {
        again.add(
            headers.header().lastOffset(),
            headers.header().maxTimestamp(),
            headers.position(),
            headers.header().sizeInBytes(),
            REBUILT_INDEX_INTERVAL);
      }
      again.finish();
      newOffsets.seal();
      newTimes.seal();
      offsets.replaceBy(newOffsets);
      times.replaceBy(newTimes);
      largest = null;
    }
  }

  private static Path besides(SparseIndex index) {
    return index.path().resolveSibling(index.path().getFileName() + ".new");
  }
}
