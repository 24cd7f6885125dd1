package milena.tiering.core;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import milena.log.TieredHistory;
import milena.log.segment.LeaderEpochs;

/**
 * Plans how a leader whose log ends before the remote data continues after them, as when all
 * replicas were lost. As in a restore, a bridge skips many offsets, so that no client takes a new
 * record for a lost one that it has seen.
 *
 * @param remoteEnd the records from here on were never uploaded. The bridge starts here
 * @param bridgeEnd where the log continues if there is a bridge
 * @param epochs the remote data's, and the leader's own from the remote end on
 */
public record Resumption(long logStart, long remoteEnd, long bridgeEnd, LeaderEpochs epochs) {
  /** More than any partition holds without uploading it. */
  public static final long OFFSETS_SKIPPED = 1_000_000_000L;

  /** Where the objects end that leaders up to this epoch have left; -1 if there are none. */
  public static long listedEnd(Listing listing, int leaderEpoch) {
    Listing known = listing.upTo(leaderEpoch);
    return known.segments().stream()
        .mapToLong(StoredSegment::nextOffset)
        .reduce(known.logStart(), Math::max);
  }

  /**
   * Reads trailers. Empty unless the remote data continue this log and include all its records,
   * since the leader discards its own segments.
   *
   * @param log has no record of this leader epoch
   */
  public static Optional<Resumption> of(
      Listing listing, StoredLog.Trailers trailers, LocalLog log, long logEnd, int leaderEpoch)
      throws IOException {
    StoredLog remote = StoredLog.of(listing.upTo(leaderEpoch), trailers);
    LeaderEpochs own = log.epochs().truncatedTo(logEnd);
    long localStart = log.offsets().localStart();
    boolean isBlank = localStart == logEnd && own.starts().isEmpty();
    boolean continues =
        isBlank
            ? remote.highestOffset() > logEnd
            : remote.end() > logEnd
                && listedEnd(listing.since(own.latest()), leaderEpoch) > logEnd
                && StoredLog.agree(own, remote.epochs(), logEnd)
                && remote.covers(localStart, logEnd);
    if (!continues) {
      return Optional.empty();
    }
    long logStart = Math.max(log.offsets().logStart(), remote.logStart());
    long end = Math.max(logStart, remote.end());
    LeaderEpochs epochs = remote.epochs().with(leaderEpoch, end).startingAt(logStart);
    return Optional.of(
        new Resumption(logStart, end, remote.highestOffset() + OFFSETS_SKIPPED, epochs));
  }

  /**
   * Returns the history with which the log restarts. The producer state was lost with the disks.
   *
   * @param isBridged false for remote storage that has no bridges: the log continues at its end
   */
  public TieredHistory history(boolean isBridged) {
    return new TieredHistory(logStart, isBridged ? bridgeEnd : remoteEnd, epochs, List.of());
  }
}
