package milena.restore;

import milena.log.segment.LeaderEpochs;
import milena.tier.StoredLog;

/**
 * How a partition goes on. Its next offset and its leader epoch are far above the lost ones, so
 * that no client takes a new record for one that it has seen.
 *
 * @param nextOffset what the first new record gets
 * @param leaderEpoch the first leader gets the one after it
 */
record RestoredPartition(StoredLog stored, long nextOffset, int leaderEpoch) {

  /** Where a group goes on that had come to this offset. Past the last record it has no lag. */
  long position(long before) {
    return before >= stored.recordsEnd() ? nextOffset : before;
  }

  /** The new epoch begins with the bridge, so nothing fits that the old cluster still copies. */
  LeaderEpochs epochs() {
    return stored.epochs().with(leaderEpoch, stored.end()).startingAt(stored.logStart());
  }
}
