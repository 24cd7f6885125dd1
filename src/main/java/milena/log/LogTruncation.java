package milena.log;

import java.io.IOException;
import milena.log.producer.ProducerReplay;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;

/**
 * Truncates a log: its segments, leader epochs, producer states and recovery point. Owned by the
 * log's writer.
 */
record LogTruncation(
    LogSegments segments,
    LogTail tail,
    LeaderEpochCheckpoint epochs,
    ProducerStates producers,
    ProducerSnapshots snapshots,
    RecoveryPoint recoveryPoint,
    LogStatus status,
    LogCleanup cleanup) {

  /** Truncates to the offset; false if the log already ends there or before. */
  boolean cutAt(long offset, int indexIntervalBytes) throws IOException {
    tail.write();
    if (offset >= tail.writtenEnd()) {
      epochs.note(epochs.current().truncatedTo(tail.writtenEnd()));
      return false;
    }
    if (offset < segments.first().baseOffset()) {
      restartAt(offset);
      return true;
    }
    status.changes();
    cleanup.cancelCompaction();
    snapshots.deleteAbove(offset);
    long end =
        segments.cutAt(
            offset, epochs.current(), indexIntervalBytes, offset < recoveryPoint.offset());
    recoveryPoint.truncatedTo(end);
    status.endsAt(end);
    endAt(end);
    snapshots.deleteAbove(end);
    ProducerReplay.bringUpToDate(producers, snapshots, segments.all(), end, end);
    return true;
  }

  /** Deletes all records; the next one gets the offset. */
  void restartAt(long offset) throws IOException {
    status.changes();
    cleanup.cancelCompaction();
    tail.drop();
    snapshots.deleteAbove(-1);
    segments.restart(offset);
    producers.clear();
    epochs.note(LeaderEpochs.EMPTY);
    recoveryPoint.restartedAt(offset);
    status.restartedAt(offset);
    endAt(offset);
  }

  private void endAt(long offset) throws IOException {
    tail.truncatedTo(offset);
    cleanup.truncatedTo(offset);
    epochs.note(epochs.current().truncatedTo(offset));
    epochs.write();
  }
}
