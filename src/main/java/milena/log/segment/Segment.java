package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.record.RecordBatch;

/**
 * Represents a log segment: a file of batches with its indexes. Only a log's last segment is
 * active: the log's writer stages and writes to it, and {@link #seal}s it in the end. Any thread
 * may look things up, within the size in its view.
 */
public final class Segment implements SegmentFacts {
  private static final ByteBuffer[] NONE = new ByteBuffer[0];

  /** Room for more staged batches than this is given up after a write. */
  private static final int KEPT_ROOM = 1024;

  /**
   * The JDK copies each heap buffer of a write into a direct buffer, which the thread then keeps.
   * So adjacent heap batches are joined up to this size, and a buffer of this size is written
   * alone.
   */
  private static final int HEAP_WRITE_BYTES = 256 << 10;

  /**
   * Whether the data batches are encrypted. A segment never mixes both, so the first batch decides.
   */
  private enum Kind {
    NO_DATA,
    PLAIN,
    ENCRYPTED;

    static Kind of(RecordBatch batch) {
      return !batch.hasData() ? NO_DATA : batch.isEncrypted() ? ENCRYPTED : PLAIN;
    }
  }

  private final long baseOffset;
  private final SegmentFile file;
  private final SegmentIndexes indexes;
  private final TransactionIndex aborted;
  private final CachedBatches cached;
  private volatile int size;
  private volatile boolean sealed;
  private volatile boolean cutUnforced;

  /** Null unless the journal may have some of the bytes. */
  private volatile JournalMark journalMark;

  /** Null until it is needed and read from the file. */
  private volatile Kind kind;

  private ByteBuffer[] staged = NONE;
  private int stagedCount;
  private int stagedSize;
  private long firstTimestampMs = -1;

  /** A segment of existing files; an active segment's may still be missing. */
  public Segment(Path directory, long baseOffset, String suffix, int size, boolean hasAborted) {
    this(directory, baseOffset, suffix, size, hasAborted, true);
  }

  private Segment(
      Path directory, long baseOffset, String suffix, int size, boolean hasAborted, boolean isOld) {
    this.baseOffset = baseOffset;
    this.file = new SegmentFile(path(directory, baseOffset, LogFiles.LOG, suffix));
    this.indexes =
        new SegmentIndexes(
            baseOffset,
            file,
            path(directory, baseOffset, LogFiles.OFFSET_INDEX, suffix),
            path(directory, baseOffset, LogFiles.TIME_INDEX, suffix),
            isOld);
    this.aborted =
        new TransactionIndex(
            path(directory, baseOffset, LogFiles.TRANSACTION_INDEX, suffix), hasAborted);
    this.cached = new CachedBatches(directory.hashCode());
    this.size = size;
    this.stagedSize = size;
    this.kind = size == 0 ? Kind.NO_DATA : null;
  }

  /** Creates an empty active segment. */
  public static Segment create(Path directory, long baseOffset, String suffix) throws IOException {
    Segment segment = new Segment(directory, baseOffset, suffix, 0, false, false);
    segment.eraseIndexes(); // a crash may have left those of a deleted segment
    SegmentFile.create(segment.file.path());
    return segment;
  }

  /** Opens the same files again, for truncation. Readers keep the old instance. */
  public Segment reopen(Path directory, int sizeBytes) throws IOException {
    indexes.save();
    return new Segment(directory, baseOffset, "", sizeBytes, Files.exists(aborted.path()));
  }

  /** Notes that the file was truncated, or may have been just before a crash. */
  public void markCut() throws IOException {
    indexes.save();
    cutUnforced = true;
  }

  /** Whether a power loss may bring back batches that were truncated. */
  public boolean isCutUnforced() {
    return cutUnforced;
  }

  private static Path path(Path directory, long baseOffset, String ending, String suffix) {
    return LogFiles.path(directory, baseOffset, ending + suffix);
  }

  @Override
  public long baseOffset() {
    return baseOffset;
  }

  public SegmentFile file() {
    return file;
  }

  public SegmentIndexes indexes() {
    return indexes;
  }

  public CachedBatches cached() {
    return cached;
  }

  public TransactionIndex aborted() {
    return aborted;
  }

  @Override
  public int size() {
    return size;
  }

  /** Size of the written and staged batches. */
  public int stagedSize() {
    return stagedSize;
  }

  public boolean isSealed() {
    return sealed;
  }

  /** Largest timestamp of the first batch, the start for {@code segment.ms}. */
  public long firstTimestampMs() throws IOException {
    if (firstTimestampMs < 0 && size > 0) {
      try (SegmentFile used = file.retain()) {
        BatchHeaders headers = new BatchHeaders(used.channel(), 0, size);
        firstTimestampMs = headers.next() ? Math.max(0, headers.header().maxTimestamp()) : -1;
      }
    }
    return firstTimestampMs;
  }

  /** Whether the batches with data are encrypted. */
  public boolean isEncrypted() throws IOException {
    return kind() == Kind.ENCRYPTED;
  }

  /** Whether one of its batches has records for consumers. */
  public boolean hasData() throws IOException {
    return kind() != Kind.NO_DATA;
  }

  /** Whether the batch may be staged here, since it is of the same kind as the others. */
  public boolean hasKindOf(RecordBatch batch) throws IOException {
    return !batch.hasData() || kind() == Kind.of(batch) || kind() == Kind.NO_DATA;
  }

  private Kind kind() throws IOException {
    Kind known = kind;
    return known != null ? known : readKind();
  }

  /** Has a lock, so that a slow reader can't overwrite what the writer has staged meanwhile. */
  private synchronized Kind readKind() throws IOException {
    if (kind == null) {
      int limit = size;
      try (SegmentFile used = file.retain()) {
        BatchHeaders headers = new BatchHeaders(used.channel(), 0, limit);
        Kind first = Kind.NO_DATA;
        while (first == Kind.NO_DATA && headers.next()) {
          first = Kind.of(headers.header());
        }
        // Damage hides the kind. Readers of encrypted segments cope with plain batches, too.
        kind = first == Kind.NO_DATA && headers.position() < limit ? Kind.ENCRYPTED : first;
      }
    }
    return kind;
  }

  /** Whether the batch doesn't fit, whatever {@code segment.ms} says. */
  public boolean isFullFor(int batchSize, long lastOffset, int segmentBytes, int indexBytes) {
    // The offset range limits empty segments, too: compaction may leave large gaps.
    return lastOffset - baseOffset > Integer.MAX_VALUE
        || stagedSize > 0
            && (stagedSize > segmentBytes - batchSize || indexes.needRoll(indexBytes));
  }

  /**
   * Stages a batch for the next {@link #write}, and adds its index entries.
   *
   * @param bytes the whole batch, unchanged until it is written
   */
  public void stage(RecordBatch batch, ByteBuffer bytes, int indexIntervalBytes)
      throws IOException {
    long timestampMs = batch.maxTimestamp();
    int batchSize = bytes.remaining();
    if (stagedSize == 0) {
      firstTimestampMs = timestampMs;
    }
    if (kind == Kind.NO_DATA) {
      kind = Kind.of(batch);
    }
    indexes
        .indexer()
        .add(batch.lastOffset(), timestampMs, stagedSize, batchSize, indexIntervalBytes);
    cached.add(batch, bytes);
    if (stagedCount == staged.length) {
      staged = Arrays.copyOf(staged, Math.max(4, stagedCount * 2));
    }
    ByteBuffer last = stagedCount == 0 ? null : staged[stagedCount - 1];
    if (last != null && mayJoin(last, bytes)) {
      staged[stagedCount - 1] =
          ByteBuffer.wrap(
              last.array(), last.arrayOffset() + last.position(), last.remaining() + batchSize);
    } else {
      staged[stagedCount++] = bytes;
    }
    stagedSize += batchSize;
  }

  private static boolean mayJoin(ByteBuffer first, ByteBuffer next) {
    return first.hasArray()
        && next.hasArray()
        && first.array() == next.array()
        && first.arrayOffset() + first.limit() == next.arrayOffset() + next.position()
        && first.remaining() < HEAP_WRITE_BYTES;
  }

  /** Writes the staged batches, if there are any, normally with one gathering write. */
  public void write() throws IOException {
    if (stagedCount == 0) {
      return;
    }
    try (SegmentFile used = file.retain()) {
      FileChannel channel = used.channelForWriting(size);
      long left = stagedSize - size;
      int first = 0;
      while (left > 0) {
        boolean isAlone = staged[first].hasArray() && staged[first].remaining() >= HEAP_WRITE_BYTES;
        left -= channel.write(staged, first, isAlone ? 1 : stagedCount - first);
        while (first < stagedCount && !staged[first].hasRemaining()) {
          first++;
        }
      }
    }
    size = stagedSize;
    indexes.publishLargest();
    dropStaged();
  }

  /** Lets go of the staged batches' buffers. Unless they were written, nothing may follow them. */
  public void dropStaged() {
    if (staged.length > KEPT_ROOM) {
      staged = NONE;
    } else {
      Arrays.fill(staged, 0, stagedCount, null);
    }
    stagedCount = 0;
  }

  /** After recovery: the file is valid up to this size. */
  public void recoveredTo(int validSize) {
    size = validSize;
    stagedSize = validSize;
    indexes.publishLargest();
  }

  /** Makes the segment read-only. */
  public void seal() throws IOException {
    indexes.seal();
    aborted.file().release();
    staged = NONE;
    sealed = true;
  }

  /** Marks this as a sealed segment found on disk. */
  public void sealedOnDisk() {
    indexes.sealedOnDisk();
    sealed = true;
  }

  /** Flushes the files to disk. For the writer, and any thread that has retained the segment. */
  public void force() throws IOException {
    boolean isWhole = sealed;
    try {
      file.force();
    } catch (OffsetOutOfLogException gone) {
      return; // truncated or deleted meanwhile
    }
    if (isWhole) {
      Files.deleteIfExists(unforcedMark());
      deleteJournalMark();
    }
    if (isWhole || cutUnforced) {
      // Missing entries only slow a recovery down; entries of truncated batches mislead it.
      indexes.force();
    }
    aborted.force();
    cutUnforced = false;
  }

  /** Null if the segment has none. */
  public JournalMark journalMark() {
    return journalMark;
  }

  public void markJournaled(long token) throws IOException {
    JournalMark mark = new JournalMark(file.path().getParent(), baseOffset, token);
    mark.create();
    journalMark = mark;
  }

  /** Must precede any change of the written bytes. */
  public void leaveJournal() throws IOException {
    JournalMark mark = journalMark;
    if (mark != null) {
      mark.revoke();
      journalMark = null;
    }
  }

  /** For a segment that is fsynced and gets no more batches, or is gone. */
  public void deleteJournalMark() throws IOException {
    JournalMark mark = journalMark;
    if (mark != null) {
      mark.delete();
      journalMark = null;
    }
  }

  /**
   * Notes that a power loss may take this segment's end. In a compacted log, recovery can't tell
   * that from the gap alone. The mark holds the size, since a follower also rolls at real gaps.
   */
  public void markUnforced() throws IOException {
    Files.write(unforcedMark(), encodedSize(stagedSize()));
  }

  private Path unforcedMark() {
    return file.path().resolveSibling(LogFiles.name(baseOffset, LogFiles.UNFORCED));
  }

  private static byte[] encodedSize(int size) {
    return (size + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Whether the segment was not fsynced, and its mark doesn't show that it is whole. */
  public boolean mayHaveLostItsEnd() throws IOException {
    return Files.exists(unforcedMark())
        && !Arrays.equals(Files.readAllBytes(unforcedMark()), encodedSize(size()));
  }

  @Override
  public long lastUsedMs() throws IOException {
    long byRecords = indexes.largest().timestampMs();
    return byRecords >= 0 ? byRecords : modifiedMs();
  }

  @Override
  public long modifiedMs() throws IOException {
    return Files.getLastModifiedTime(file.path()).toMillis();
  }

  /**
   * A segment without timestamps is as old as its file, so a rewritten one takes its source's time.
   * The extra millisecond still shows that the file has changed.
   */
  public void inheritAge(Segment source) throws IOException {
    if (indexes.largest().timestampMs() < 0) {
      FileTime time = FileTime.fromMillis(source.modifiedMs() + 1);
      Files.setAttribute(file.path(), "lastModifiedTime", time);
    }
  }

  /** Renames the files with another suffix. Readers find them under either name. */
  public void rename(Path directory, String suffix) throws IOException {
    for (String ending : LogFiles.toRename(suffix)) {
      Path to = path(directory, baseOffset, ending, suffix);
      switch (ending) {
        case LogFiles.LOG -> file.rename(to);
        case LogFiles.OFFSET_INDEX -> indexes.offsets().rename(to);
        case LogFiles.TIME_INDEX -> indexes.times().rename(to);
        default -> aborted.file().rename(to);
      }
    }
  }

  /** Releases the segment and deletes its files. */
  public void erase() throws IOException {
    file.releaseErased();
    Files.deleteIfExists(file.path());
    eraseIndexes();
    Files.deleteIfExists(unforcedMark());
    deleteJournalMark();
  }

  private void eraseIndexes() throws IOException {
    indexes.erase();
    Files.deleteIfExists(aborted.path());
  }

  @Override
  public String toString() {
    return file.path() + " (" + size + " bytes)";
  }
}
