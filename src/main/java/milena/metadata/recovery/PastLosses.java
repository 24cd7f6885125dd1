package milena.metadata.recovery;

import java.util.List;
import java.util.stream.Stream;

/**
 * Names the last elections that gave records up, by the leader epochs that they began; -1 for none.
 *
 * @param uncleanEpoch followers give up even the committed records of earlier epochs
 * @param acceptedEpoch acknowledged records may be lost, and the winner may lead although its own
 *     log has lost some
 * @param powerLossEpoch a replica that has missed this comparison sets its further records aside,
 *     unless it can still take over
 * @param riskyEpochs all elections of a leader that was not known to have every committed record
 */
public record PastLosses(
    int uncleanEpoch, int acceptedEpoch, int powerLossEpoch, List<Integer> riskyEpochs) {
  public static final PastLosses NONE = new PastLosses(-1, -1, -1, List.of());

  public PastLosses {
    riskyEpochs = List.copyOf(riskyEpochs);
  }

  public PastLosses unclean(int epoch) {
    return new PastLosses(epoch, acceptedEpoch, powerLossEpoch, riskyEpochs);
  }

  PastLosses accepted(int epoch) {
    return new PastLosses(uncleanEpoch, epoch, powerLossEpoch, riskyEpochs);
  }

  PastLosses powerLoss(int epoch) {
    return new PastLosses(uncleanEpoch, acceptedEpoch, epoch, riskyEpochs);
  }

  PastLosses risky(int epoch) {
    List<Integer> all = Stream.concat(Stream.of(epoch), riskyEpochs.stream()).toList();
    return new PastLosses(uncleanEpoch, acceptedEpoch, powerLossEpoch, all);
  }

  /** When all replicas are in sync. A restored one may still predate the unclean election. */
  public PastLosses settled() {
    return new PastLosses(uncleanEpoch, -1, -1, riskyEpochs);
  }
}
