package milena.tier;

/** A call to the store that a {@link TierState} asks for. Its {@link TierResult} must follow. */
public sealed interface TierTask {
  /** Answered by {@link TierResult.Listed}. */
  record ListAll() implements TierTask {}

  /** Reads the segment's trailer. Answered by {@link TierResult.EpochsRead}. */
  record ReadEpochs(StoredSegment segment) implements TierTask {}

  /** Answered by {@link TierResult.Copied}. */
  record Copy(LocalLog.Segment segment) implements TierTask {}

  record Note(StartNote note) implements TierTask {}

  record Forget(StartNote note) implements TierTask {}

  record Delete(StoredSegment segment) implements TierTask {}
}
