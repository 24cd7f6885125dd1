package milena.log.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import milena.log.disk.LogFiles;
import milena.log.segment.Segment;
import milena.log.segment.TransactionIndex;
import milena.record.RecordBatch;

/** Writes the segment that replaces a group of segments, beside them. */
final class SegmentRewrite {
  static final int WRITE_BYTES = 1 << 20;

  private final Segment target;
  private final int indexIntervalBytes;
  private final LongPredicate hasRoomFor;

  SegmentRewrite(Path directory, long baseOffset, int indexIntervalBytes, LongPredicate hasRoomFor)
      throws IOException {
    this.target = Segment.create(directory, baseOffset, LogFiles.CLEANED);
    this.indexIntervalBytes = indexIntervalBytes;
    this.hasRoomFor = hasRoomFor;
  }

  void add(ByteBuffer batch) throws IOException {
    if (target.stagedSize() > Integer.MAX_VALUE - batch.remaining()) {
      throw new IllegalStateException("Encrypted, " + target + " would grow beyond 2 GiB");
    }
    target.stage(RecordBatch.at(batch, 0), batch, indexIntervalBytes);
    int unwrittenBytes = target.stagedSize() - target.size();
    if (unwrittenBytes >= WRITE_BYTES) {
      if (!hasRoomFor.test(unwrittenBytes)) {
        throw new IOException("the disk has no room for a compacted segment, and needs more space");
      }
      target.write();
    }
  }

  void add(List<TransactionIndex.Entry> aborted) throws IOException {
    for (TransactionIndex.Entry each : aborted) {
      target.aborted().append(each);
    }
  }

  /**
   * Returns the fsynced segment. The last write needs no room, so a full disk can still drop
   * segments of which little remains, such as old committed offsets.
   */
  Segment finish(List<Segment> sources) throws IOException {
    target.write();
    target.seal();
    target.inheritAge(sources.get(sources.size() - 1));
    target.force();
    target.file().closeUntilNeeded(); // the log may close before it takes the segment
    return target;
  }

  void discard() throws IOException {
    target.erase();
  }
}
