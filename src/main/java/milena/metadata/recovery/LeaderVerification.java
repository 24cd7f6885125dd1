package milena.metadata.recovery;

import java.util.Collection;
import java.util.Set;

/**
 * Tells followers how far to trust a leader from outside the ISR, which may have lost records
 * without noticing. It holds until all replicas are in sync. An epoch of -1 stands for none.
 *
 * @param unverifiedEpoch began with such a leader, whose log was not compared with all others
 * @param authoredEpoch that leader also led in this epoch, so it must have all of its records
 * @param overruled the replicas that have lost a comparison, and may claim only committed records
 */
public record LeaderVerification(int unverifiedEpoch, int authoredEpoch, Set<Integer> overruled) {
  public static final LeaderVerification NONE = new LeaderVerification(-1, -1, Set.of());

  public LeaderVerification {
    overruled = Set.copyOf(overruled);
  }

  LeaderVerification unverified(int epoch) {
    return new LeaderVerification(epoch, authoredEpoch, overruled);
  }

  LeaderVerification authored(int epoch) {
    return new LeaderVerification(unverifiedEpoch, epoch, overruled);
  }

  public LeaderVerification overrulingOnly(Collection<Integer> brokers) {
    return new LeaderVerification(unverifiedEpoch, authoredEpoch, Set.copyOf(brokers));
  }

  LeaderVerification overruling(Collection<Integer> brokers) {
    return overrulingOnly(BrokerSets.plus(overruled, brokers));
  }
}
