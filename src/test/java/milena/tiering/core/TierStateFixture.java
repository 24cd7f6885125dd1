package milena.tiering.core;

import milena.log.segment.LeaderEpochs;
import org.scalatestplus.junit.JUnitSuite;

/** Creates simulated leaders that share one remote storage. */
abstract class TierStateFixture extends JUnitSuite {
  static final LeaderEpochs FIRST = LeaderEpochs.EMPTY.with(1, 0);
  static final long SETTLE_MS = 600_000;

  final PaperLeader.Store store = new PaperLeader.Store();

  PaperLeader leader(int epoch, long... bounds) {
    return new PaperLeader(store, epoch, 0, FIRST, bounds);
  }

  /** Leader 1 has copied segments of 100 records up to this offset. */
  PaperLeader copiedUpTo(long end) {
    long[] bounds = new long[(int) end / 100 + 2];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = Math.min(100L * i, end + 50);
    }
    PaperLeader leader = leader(1, bounds);
    leader.run();
    return leader;
  }
}
