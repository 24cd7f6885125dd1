package milena.log;

import java.io.IOException;
import milena.log.compaction.CompactionProgress;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;

/**
 * Keeps a log consistent with the compacted log that it copies: its leader's, or its own in another
 * log directory. The log's writer owns this object.
 */
final class LogSource {
  /** A source in a state in which it removes no tombstone and no marker. */
  private record Version(int leaderEpoch, long removals) {}

  private final LogTail tail;
  private final LogStatus status;
  private final LeaderEpochCheckpoint epochs;
  private final ProducerStates producers;
  private final CompactionCheckpoint compaction;

  /** Where the last batches came from; null if that is unknown. */
  private Version last;

  /** Where the log ended when it was last emptied; -1 if it has not been. */
  private long emptiedAt = -1;

  LogSource(
      LogTail tail,
      LogStatus status,
      LeaderEpochCheckpoint epochs,
      ProducerStates producers,
      CompactionCheckpoint compaction) {
    this.tail = tail;
    this.status = status;
    this.epochs = epochs;
    this.producers = producers;
    this.compaction = compaction;
  }

  /** As {@link PartitionLog#isOutrunBy}. */
  boolean hasOutrun(CompactionProgress source, int leaderEpoch) {
    if (source.removedTo() <= tail.stagedEnd() || isEmpty()) {
      return false;
    }
    // A commit marker goes when the last of its records is replaced, however old it is by then.
    return source.removedTo() > compaction.current().compactedTo()
        || producers.hasOpenTransaction()
            && !new Version(leaderEpoch, source.removals()).equals(last);
  }

  /** Call it before the log takes batches from a source that has not outrun it. */
  void beforeAppend(CompactionProgress source, int leaderEpoch) throws IOException {
    if (source.hasBegun() || compaction.current().gapsTo() > tail.stagedEnd()) {
      compaction.store(compaction.current().continuedBy(source, tail.stagedEnd(), isEmpty()));
    }
    last = source.hasBegun() ? new Version(leaderEpoch, source.removals()) : null;
  }

  /** Adds the epochs of a source that agrees with this log, as far as this log reaches. */
  void learn(LeaderEpochs sources) throws IOException {
    if (sources.starts().isEmpty()) {
      return;
    }
    LeaderEpochs shared = sources.startingAt(status.startOffset()).truncatedTo(tail.stagedEnd());
    LeaderEpochs whole = epochs.current().completedBy(shared);
    if (!whole.equals(epochs.current())) {
      status.changes();
      epochs.note(whole);
      epochs.write();
    }
  }

  void end() throws IOException {
    compaction.store(compaction.current().endingAt(tail.stagedEnd()));
  }

  void onEmptied() {
    emptiedAt = tail.stagedEnd();
  }

  private boolean isEmpty() {
    return tail.stagedEnd() == emptiedAt
        || status.startOffset() >= tail.stagedEnd() && !producers.hasOpenTransaction();
  }
}
