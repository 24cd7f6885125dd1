package milena.broker.tier.work;

import java.io.IOException;
import milena.broker.tier.store.StoreException;
import milena.common.FileErrors;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogClosedException;
import milena.log.segment.OffsetOutOfLogException;
import milena.tier.Listing;
import milena.tier.SegmentChain;
import milena.tier.StoredSegment;
import milena.tier.TieredPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts one leader's troubles on the node's board of problems. The store reports its own failures.
 * Owned by the replica's actor.
 */
public final class TierTroubles {
  private static final Logger LOG = LoggerFactory.getLogger(TierTroubles.class);

  private final TieredPartition partition;
  private final int nodeId;
  private final String store;
  private final TierProblems gaps;
  private final TierProblems faults;

  TierTroubles(
      TieredPartition partition, int nodeId, String store, TierProblems gaps, TierProblems faults) {
    this.partition = partition;
    this.nodeId = nodeId;
    this.store = store;
    this.gaps = gaps;
    this.faults = faults;
  }

  /** The offsets from the chain's tiered end on are neither in the store nor on disk. */
  public void gap(SegmentChain chain, long localStart) {
    long end =
        chain.links().stream()
            .mapToLong(SegmentChain.Link::from)
            .filter(from -> from > chain.tieredEnd())
            .reduce(localStart, Math::min);
    gaps.report(
        partition,
        ("The tiered store %s lacks offsets %d to %d of %s, and broker %d no longer has them on"
                + " its disk. Their consumers wait, and nothing of that partition is copied or"
                + " deleted. Check that the broker has the right store. If the records are lost,"
                + " delete the records before offset %d to go on.")
            .formatted(store, chain.tieredEnd(), end - 1, partition, nodeId, end));
  }

  /**
   * Warns if earlier leaders have copied records that this one never had. Give it the first list.
   */
  public void listed(Listing listing, int leaderEpoch, LeaderEpochs history) {
    long began = history.endOf(leaderEpoch - 1, Long.MAX_VALUE).offset();
    long storedEnd =
        listing.segments().stream()
            .filter(each -> each.leaderEpoch() < leaderEpoch)
            .mapToLong(StoredSegment::nextOffset)
            .max()
            .orElse(-1);
    if (began >= 0 && storedEnd > began) {
      LOG.warn(
          "{} has lost its records from offset {} on, and the tiered store {} has them up to {}."
              + " They no longer count, and will be deleted. To keep them, copy the store now.",
          partition,
          began,
          store,
          storedEnd - 1);
    }
  }

  public void noGap() {
    gaps.end(partition);
  }

  /**
   * Reports why a call has failed, unless that mends itself or is the store's fault.
   *
   * @param nextOffset where the segment ends, if the call was a copy
   * @return whether a problem stands now
   */
  public boolean failed(StoreCall call, long nextOffset) {
    Throwable failure = call.failure();
    if (failure == null
        || failure instanceof StoreException
        || failure instanceof OffsetOutOfLogException
        || failure instanceof LogClosedException) {
      return false;
    }
    String why = failure instanceof IOException io ? FileErrors.describe(io) : failure.toString();
    String advice =
        failure instanceof DamagedLogException
            ? "Let another replica lead, or delete the records before offset " + nextOffset + "."
            : "It tries again.";
    String text =
        "Broker %d can't go on tiering %s: %s. What isn't copied stays on its disk. %s"
            .formatted(nodeId, partition, why, advice);
    if (faults.report(partition, text) && !(failure instanceof IOException)) {
      LOG.error("A call to the tiered store failed unexpectedly for {}.", partition, failure);
    }
    return true;
  }

  public void noFailure() {
    faults.end(partition);
  }
}
