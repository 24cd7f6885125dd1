package milena.metadata.recovery;

import milena.log.segment.LeaderEpochs;

/**
 * Holds what a replica's report needs to know about its log.
 *
 * @param begunEpoch the latest epoch that has begun in the log, with or without records
 * @param checkpointedEnd the high watermark in the log directory's checkpoint
 * @param checkpointedEpoch the leader epoch of the record before it; -1 if that is unknown
 */
public record LogFacts(
    LeaderEpochs epochs,
    long end,
    int begunEpoch,
    long highWatermark,
    long checkpointedEnd,
    int checkpointedEpoch) {

  /** The leader epoch of the record before this offset; -1 if it is unknown. */
  int epochBefore(long offset) {
    return epochs.epochOf(offset - 1);
  }

  /** From where an older copy is known to have other records than the committed ones. */
  long divergence() {
    int found = epochs.epochOf(checkpointedEnd - 1);
    if (Math.min(found, checkpointedEpoch) < 0 || found == checkpointedEpoch) {
      return Long.MAX_VALUE;
    } else if (found < checkpointedEpoch) {
      return checkpointedEnd - 1;
    }
    return epochs.starts().stream()
        .filter(start -> start.epoch() > checkpointedEpoch)
        .findFirst()
        .orElseThrow()
        .offset();
  }
}
