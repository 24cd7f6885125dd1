package milena.log;

import java.io.IOException;
import milena.common.config.LogConfig;
import milena.log.producer.ProducerReplay;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;

/**
 * Truncates a log: its segments, leader epochs, producer states and recovery point. The log's
 * writer owns this object.
 */
record LogTruncation(
    LogSegments segments,
    LogTail tail,
    LeaderEpochCheckpoint epochs,
    ProducerStates producers,
    ProducerSnapshots snapshots,
    RecoveryPoint recoveryPoint,
    LogStatus status,
    TierMark mark,
    LogCleanup cleanup,
    LogSource source) {

  /** Truncates to the offset; false if the log already ends there or before. */
  boolean cutAt(long offset, LogConfig config) throws IOException {
    tail.write();
    if (offset >= tail.writtenEnd()) {
      epochs.hideEmptyEpoch(tail.writtenEnd());
      return false;
    }
    if (offset < segments.first().baseOffset()) {
      // A tiered log doesn't know its producers there. It keeps its start, and its leader says
      // where to continue.
      restartAt(mark.exists() ? Math.min(offset, status.startOffset()) : offset);
      return true;
    }
    status.changes();
    cleanup.cancelCompaction();
    mark.cancel();
    snapshots.deleteAbove(offset);
    boolean needsFsync = offset < recoveryPoint.durableEnd() || config.flush().messages() == 1;
    long end =
        segments.cutAt(
            offset, epochs.current(), config.segments().indexIntervalBytes(), needsFsync);
    recoveryPoint.truncatedTo(end);
    status.endsAt(end);
    if (end < mark.logStart()) {
      mark.remove(); // it would hide the next records
    }
    endAt(end);
    snapshots.deleteAbove(end);
    ProducerReplay.bringUpToDate(producers, snapshots, segments.all(), end, end);
    return true;
  }

  /** Deletes all records; the next one gets the offset. */
  void restartAt(long offset) throws IOException {
    eraseAll(offset);
    mark.remove();
    epochs.note(LeaderEpochs.EMPTY);
    epochs.write(); // or a crash could extend the last old epoch up to the new segment
    beginAt(offset, offset);
  }

  /**
   * Deletes all records, and continues behind the history. The new segment comes last: without one,
   * recovery finds an empty log without a history.
   */
  void restartBehind(TieredHistory history) throws IOException {
    eraseAll(history.logStart());
    long start = history.localStart();
    snapshots.write(start, history.producers());
    producers.restore(history.producers());
    epochs.note(history.epochs());
    epochs.write();
    TierMark.Version version = new TierMark.Version(history.logStart(), start, history.epochs());
    mark.want(version);
    mark.store(version);
    beginAt(history.logStart(), start);
  }

  private void eraseAll(long logStart) throws IOException {
    status.changes();
    cleanup.cancelCompaction();
    mark.cancel();
    tail.drop();
    segments.eraseAll(status.startOffset(), logStart);
    snapshots.deleteAbove(-1); // after the segments, which can't restore remote producers
    producers.clear();
    cleanup.truncatedTo(0);
  }

  private void beginAt(long logStart, long localStart) throws IOException {
    segments.restart(localStart);
    recoveryPoint.restartedAt(localStart);
    status.restartedAt(logStart);
    endAt(localStart);
    source.onEmptied();
  }

  private void endAt(long offset) throws IOException {
    tail.truncatedTo(offset);
    cleanup.truncatedTo(offset);
    epochs.note(epochs.current().truncatedTo(offset));
    epochs.write();
  }
}
