package milena.tiering.core;

import java.util.function.Function;

/**
 * Describes a call to remote storage that {@link TierState} requests. A {@link TierResult} must
 * follow.
 */
public sealed interface TierTask {
  /**
   * @param digest makes the response. It takes long for many segments, so the thread that lists
   *     calls it, and not the replica's actor
   */
  record ListAll(Function<Listing, TierResult.Listed> digest) implements TierTask {}

  /** Reads the segment's trailer. The response is {@link TierResult.EpochsRead}. */
  record ReadEpochs(StoredSegment segment) implements TierTask {}

  /**
   * Checks that the segment is complete and readable ({@link Verification}).
   *
   * @param isFinal whether replicas delete their copies afterwards, so that every batch is checked
   */
  record Verify(StoredSegment segment, boolean isFinal) implements TierTask {}

  /** The response is {@link TierResult.Copied}. */
  record Copy(LocalLog.Segment segment) implements TierTask {}

  record Note(StartNote note) implements TierTask {}

  record Forget(StartNote note) implements TierTask {}

  record Delete(StoredSegment segment) implements TierTask {}
}
