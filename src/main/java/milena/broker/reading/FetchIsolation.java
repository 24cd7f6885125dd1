package milena.broker.reading;

import milena.broker.partition.PartitionView;

/** Lists the isolation levels of a read, which decide how far into the log the read may go. */
public enum FetchIsolation {
  /**
   * A follower reads to the log end, and is the only reader that gets batches as they are stored.
   */
  FOLLOWER,
  /** The read goes to the log end, and includes records that are not replicated yet. */
  LOG_END,
  /** The read goes to the high watermark. */
  READ_UNCOMMITTED,
  /** The read goes to the last stable offset, and lists the aborted transactions. */
  READ_COMMITTED;

  public static FetchIsolation ofConsumer(boolean committedOnly) {
    return committedOnly ? READ_COMMITTED : READ_UNCOMMITTED;
  }

  /** Returns the offset after the last record that is visible at this level. */
  public long end(PartitionView view) {
    if (this == READ_COMMITTED) {
      return view.lastStableOffset();
    }
    return this == READ_UNCOMMITTED ? view.highWatermark() : view.log().logEndOffset();
  }
}
