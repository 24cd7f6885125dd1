package milena.log.producer;

import java.io.IOException;
import java.util.List;
import milena.log.segment.BatchHeaders;
import milena.log.segment.Segment;
import milena.log.segment.SegmentFile;
import milena.log.segment.TransactionIndex;
import milena.record.ControlRecord;
import milena.record.RecordBatch;

/** Rebuilds producer states from a snapshot and the batches after it. */
public final class ProducerReplay {
  private ProducerReplay() {}

  /**
   * Rebuilds the states as of {@code endOffset}, starting from the newest valid snapshot at or
   * below {@code snapshotUpTo}. Adds aborted transactions that are missing from the index.
   */
  public static void bringUpToDate(
      ProducerStates producers,
      ProducerSnapshots snapshots,
      List<Segment> segments,
      long snapshotUpTo,
      long endOffset)
      throws IOException {
    producers.restore(snapshots.readNewest(snapshotUpTo));
    long from = Math.max(snapshots.newest(snapshotUpTo), segments.get(0).baseOffset());
    for (int i = 0; i < segments.size() && from < endOffset; i++) {
      if (i == segments.size() - 1 || segments.get(i + 1).baseOffset() > from) {
        replay(producers, segments.get(i), from);
      }
    }
  }

  /**
   * Writes a snapshot at the first segment and returns true, unless a replay has one to start from.
   * Call it before the transaction indexes are truncated: only they still know of transactions that
   * began in remote storage.
   */
  public static boolean replaceLostSnapshot(
      ProducerStates producers,
      ProducerSnapshots snapshots,
      List<Segment> segments,
      long snapshotUpTo)
      throws IOException {
    snapshots.readNewest(snapshotUpTo); // removes invalid ones
    if (snapshots.newest(snapshotUpTo) >= 0) {
      return false;
    }
    long start = segments.get(0).baseOffset();
    producers.restore(snapshots.readNewest(Long.MAX_VALUE));
    snapshots.write(start, producers.rebuildSnapshot(start, segments));
    return true;
  }

  private static void replay(ProducerStates producers, Segment segment, long from)
      throws IOException {
    try (SegmentFile file = segment.file().retain()) {
      int start = segment.indexes().floorPosition(from, Integer.MAX_VALUE);
      BatchHeaders headers = new BatchHeaders(file.channel(), start, segment.size());
      while (headers.next()) {
        RecordBatch batch = headers.header();
        if (batch.hasProducerId() && batch.lastOffset() >= from) {
          ControlRecord marker = batch.isControl() ? ControlRecord.of(headers.readWhole()) : null;
          TransactionIndex.Entry aborted =
              producers.apply(batch, batch.baseOffset(), marker, batch.maxTimestamp());
          if (aborted != null) {
            segment.aborted().append(aborted);
          }
        }
      }
    }
  }
}
