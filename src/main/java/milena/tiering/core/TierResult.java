package milena.tiering.core;

import milena.log.TieredHistory;
import milena.log.segment.LeaderEpochs;

/** Reports the outcome of a {@link TierTask}. */
public sealed interface TierResult {
  record Listed(Listing listing, StoreContents contents) implements TierResult {}

  record EpochsRead(LeaderEpochs epochs) implements TierResult {}

  record Copied(StoredSegment segment) implements TierResult {}

  /** The log must restart with this history; its records from {@code remoteEnd} on are lost. */
  record Resumed(TieredHistory history, long remoteEnd) implements TierResult {}

  /** The remote data continue the log up to this offset, and nothing was changed. */
  record Ahead(long remoteEnd) implements TierResult {}

  /** A note was made or forgotten, or a segment was deleted. */
  record Done() implements TierResult {}

  /**
   * The task may have had its effect nevertheless.
   *
   * @param damaged whether the cause is a damaged local segment
   */
  record Failed(boolean damaged) implements TierResult {}
}
