package milena.metadata.recovery;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Names the last elections that may have given records up, by the leader epochs that they began; -1
 * for none. They tell a follower what its further records may be.
 *
 * @param uncleanEpoch followers give up even the committed records of earlier epochs
 * @param acceptedEpoch acknowledged records may be lost, and the winner may lead although its own
 *     log has lost some
 * @param powerLossEpoch the same, if only a replica that has missed the comparison can show a loss
 * @param unverifiedEpoch its leader came from outside the ISR, and may have lost records without
 *     noticing
 * @param compared the replicas whose logs were compared for that election
 * @param riskyEpochs all elections of a leader that was not known to have every committed record
 */
public record PastLosses(
    int uncleanEpoch,
    int acceptedEpoch,
    int powerLossEpoch,
    int unverifiedEpoch,
    Set<Integer> compared,
    List<Integer> riskyEpochs) {
  public static final PastLosses NONE = new PastLosses(-1, -1, -1, -1, Set.of(), List.of());

  public PastLosses {
    compared = Set.copyOf(compared);
    riskyEpochs = List.copyOf(riskyEpochs);
  }

  public PastLosses unclean(int epoch) {
    return new PastLosses(
        epoch, acceptedEpoch, powerLossEpoch, unverifiedEpoch, compared, riskyEpochs);
  }

  PastLosses accepted(int epoch) {
    return new PastLosses(
        uncleanEpoch, epoch, powerLossEpoch, unverifiedEpoch, compared, riskyEpochs);
  }

  PastLosses powerLoss(int epoch) {
    return new PastLosses(
        uncleanEpoch, acceptedEpoch, epoch, unverifiedEpoch, compared, riskyEpochs);
  }

  PastLosses unverified(int epoch, Collection<Integer> logs) {
    return new PastLosses(
        uncleanEpoch, acceptedEpoch, powerLossEpoch, epoch, Set.copyOf(logs), riskyEpochs);
  }

  PastLosses risky(int epoch) {
    List<Integer> all = Stream.concat(Stream.of(epoch), riskyEpochs.stream()).toList();
    return new PastLosses(
        uncleanEpoch, acceptedEpoch, powerLossEpoch, unverifiedEpoch, compared, all);
  }

  /** When all replicas are in sync. A restored one may still predate the unclean election. */
  public PastLosses settled() {
    return new PastLosses(uncleanEpoch, -1, -1, -1, Set.of(), riskyEpochs);
  }
}
