package milena.metadata.recovery;

import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Reports numbers in a log that the metadata has not allocated, so the metadata is an older copy.
 * Such a replica neither leads nor follows. A reused leader epoch would make equal logs look
 * divergent, and the records of a reused producer id would be dropped as duplicates.
 *
 * @param epoch the highest such leader epoch, or -1
 * @param producerId the highest such producer id, or -1
 */
public record AheadOfMetadata(int epoch, long producerId) implements ReplicaReport {
  /** A later epoch than this is damage: a batch's checksum doesn't cover its leader epoch. */
  private static final int EPOCHS_AHEAD_MAX = 1_000_000;

  /** A client has made up a higher id than this. It must not use up the ids of all others. */
  private static final long PRODUCER_IDS_AHEAD_MAX = 1_000_000_000;

  /**
   * @param lastEpoch the leader epoch of the log's last record
   * @param producerIds the ids that the log remembers
   */
  public static Optional<AheadOfMetadata> find(
      int lastEpoch, LongStream producerIds, int leaderEpoch, long nextProducerId) {
    long producerId =
        producerIds
            .filter(
                each -> each >= nextProducerId && each - nextProducerId < PRODUCER_IDS_AHEAD_MAX)
            .max()
            .orElse(-1);
    long epochsAhead = (long) lastEpoch - leaderEpoch;
    int epoch = epochsAhead > 0 && epochsAhead <= EPOCHS_AHEAD_MAX ? lastEpoch : -1;
    return epoch >= 0 || producerId >= 0
        ? Optional.of(new AheadOfMetadata(epoch, producerId))
        : Optional.empty();
  }
}
