package milena.replication;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import milena.common.OffsetAndEpoch;
import milena.record.RecordBatches;

/**
 * Finds out whether the leader of a compacted log has other records than its follower, or none.
 *
 * <p>A replica learns leader epochs from the batches that it fetches. If compaction has removed all
 * batches of some epochs, the replica counts their offsets to the epoch before. As a leader, it
 * then reports a divergence to each follower whose log ends in one of them. Such a follower first
 * fetches the leader's next batch, and discards it.
 *
 * @param commonEnd from where the leader epochs of the two logs differ
 * @param epochEnd the leader's epoch at the fetch offset, and where its next one starts
 */
public record GapCheck(long commonEnd, long fetchOffset, OffsetAndEpoch epochEnd) {
  /**
   * Returns empty if compaction can't explain the divergence. It only removes committed records, so
   * the check's fetch never takes the follower into the ISR.
   */
  public static Optional<GapCheck> of(FollowerState.Response response, long commonEnd) {
    OffsetAndEpoch epochEnd = response.diverging();
    long from = Math.max(commonEnd, response.logStart());
    return from < Math.min(epochEnd.offset(), response.highWatermark())
        ? Optional.of(new GapCheck(commonEnd, from, epochEnd))
        : Optional.empty();
  }

  /**
   * Takes the response to the check's fetch, and returns where the leader's records or epochs
   * continue. It returns empty if the fetch must be repeated.
   */
  public OptionalLong gapEnd(FollowerState.Response response, ByteBuffer records) {
    RecordBatches batches = new RecordBatches().wrap(records);
    if (batches.next()) {
      return OptionalLong.of(Math.min(batches.batch().baseOffset(), epochEnd.offset()));
    }
    // Remote storage may have records there.
    return response.moved() == null ? OptionalLong.empty() : OptionalLong.of(commonEnd);
  }
}
