package milena.tiering.core;

import java.util.List;

/**
 * Holds a partition's remote size, and its upload and deletion lag.
 *
 * @param stored all segments in remote storage, duplicates included
 * @param toCopy the closed local segments past the tiered end; none if uploading is disabled
 * @param toDelete the remote segments below the log start; all if tiering is off
 * @param retentionPercent how much of {@code retention.bytes} the log uses; 0 without a limit
 * @param localRetentionPercent the same for its part on disk and {@code local.retention.bytes}
 */
public record TierSizes(
    Amount stored,
    Amount toCopy,
    Amount toDelete,
    long retentionPercent,
    long localRetentionPercent) {
  public record Amount(int segments, long bytes) {
    static final Amount NONE = new Amount(0, 0);

    Amount plus(StoredSegment segment) {
      return new Amount(segments + 1, bytes + segment.logBytes());
    }

    Amount minus(StoredSegment segment) {
      return new Amount(segments - 1, bytes - segment.logBytes());
    }

    static Amount ofLocal(List<LocalLog.Segment> segments) {
      return new Amount(
          segments.size(), segments.stream().mapToLong(LocalLog.Segment::sizeInBytes).sum());
    }
  }

  /** Until remote storage is listed, all closed segments count as not uploaded. */
  static TierSizes of(StoredSegments stored, SegmentChain chain, LocalLog log) {
    long logStart = log.offsets().logStart();
    List<LocalLog.Segment> uncopied = log.closedFrom(Math.max(logStart, chain.tieredEnd()));
    return new TierSizes(
        stored.amount(),
        log.tiering().copies() ? Amount.ofLocal(uncopied) : Amount.NONE,
        log.tiering().enabled() ? stored.amountUpTo(logStart) : stored.amount(),
        percent(new TotalRetention(chain, log).sizeInBytes(), log.retention().bytes()),
        percent(
            Amount.ofLocal(log.closed()).bytes() + log.activeBytes(),
            log.tiering().local().bytes()));
  }

  private static long percent(long bytes, long limit) {
    return limit > 0 ? bytes * 100 / limit : 0;
  }
}
