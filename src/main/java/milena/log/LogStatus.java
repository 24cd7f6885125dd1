package milena.log;

import milena.log.segment.LogClosedException;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks an open log's status: its start offset, its damage, whether its directory has changed
 * since a clean close, and whether it is closed. The log's writer owns this object.
 */
final class LogStatus {
  private final TopicPartition name;
  private final LeaderEpochCheckpoint epochs;
  private long startOffset;
  private long damagedFrom;
  private long changeCount;
  private boolean closed;

  LogStatus(
      TopicPartition name,
      LeaderEpochCheckpoint epochs,
      long startOffset,
      long damagedFrom,
      boolean changed) {
    this.name = name;
    this.epochs = epochs;
    this.startOffset = startOffset;
    this.damagedFrom = damagedFrom;
    this.changeCount = changed ? 1 : 0;
  }

  /** The first offset that readers can see. */
  long startOffset() {
    return startOffset;
  }

  /** Start offset of the first damage; -1 if there is none. */
  long damagedFrom() {
    return damagedFrom;
  }

  /** Hides records below the offset. Keeps their epochs, since they may reappear after a crash. */
  void raiseStart(long offset) {
    startOffset = Math.max(startOffset, offset);
    changeCount++;
  }

  /** Records below the offset were deleted permanently. */
  void deletedBelow(long offset) {
    raiseStart(offset);
    epochs.note(epochs.current().startingAt(offset));
  }

  /** The log has no records and starts at this offset, possibly below its old start. */
  void restartedAt(long offset) {
    startOffset = offset;
    damagedFrom = -1;
  }

  /** The log was truncated at this offset, with any damage past it. */
  void endsAt(long offset) {
    damagedFrom = damagedFrom < offset ? damagedFrom : -1;
    startOffset = Math.min(startOffset, offset);
  }

  /** Call before the directory changes. */
  void changes() {
    changeCount++;
  }

  /** Whether the directory has changed since a clean close. */
  boolean hasChanged() {
    return changeCount > 0;
  }

  long changeCount() {
    return changeCount;
  }

  void closes() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  void ensureOpen() throws LogClosedException {
    if (closed) {
      throw new LogClosedException("The log of " + name + " is closed");
    }
  }
}
