package milena.broker.integrity;

import milena.broker.partition.PartitionHandle;
import milena.log.ClosedSegment;
import milena.log.LogCheck.Flaw;
import milena.log.LogView;

/**
 * Describes the records that a replica must fetch again to repair damage: all from one offset on.
 */
record Refetch(PartitionHandle replica, long from) {

  /**
   * A compacted log is fetched whole. The leader may have removed the tombstones and transaction
   * markers that belong to this replica's older records.
   */
  static Refetch of(PartitionHandle replica, Flaw flaw) {
    return new Refetch(replica, replica.isCompacted() ? 0 : flaw.from());
  }

  /** The old segments are kept, and a repair must not take the log directory offline. */
  boolean hasRoom() {
    LogView log = replica.view().log();
    long unchanged =
        log.closedSegments().stream()
            .filter(segment -> segment.nextOffset() <= from)
            .mapToLong(ClosedSegment::sizeInBytes)
            .sum();
    return replica.directory().path().toFile().getUsableSpace()
        > 2 * (log.sizeInBytes() - unchanged);
  }
}
