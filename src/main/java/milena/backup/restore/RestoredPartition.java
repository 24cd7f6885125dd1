package milena.backup.restore;

import milena.log.segment.LeaderEpochs;
import milena.tiering.core.StoredLog;

/**
 * Describes where a restored partition continues. Its next offset and its leader epoch are far
 * above the lost ones, so that no client takes a new record for one that it has seen.
 *
 * @param nextOffset what the first new record gets
 * @param leaderEpoch the first leader gets the one after it
 */
record RestoredPartition(StoredLog stored, long nextOffset, int leaderEpoch) {

  /**
   * Maps a committed offset to the restored log. A group that was past the last record has no lag.
   */
  long position(long before) {
    return before >= stored.recordsEnd() ? nextOffset : before;
  }

  /**
   * The new epoch starts at the bridge, so no later upload of the old cluster matches this history.
   */
  LeaderEpochs epochs() {
    return stored.epochs().with(leaderEpoch, stored.end()).startingAt(stored.logStart());
  }
}
