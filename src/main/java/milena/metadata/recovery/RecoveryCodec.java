package milena.metadata.recovery;

import static milena.metadata.RecoveryEntries.KEPT;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryEntries;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.AwaitingCandidate;
import milena.metadata.recovery.RecoveryState.ComparingRunning;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.RecoveryState.Undeleted;

/**
 * Converts between a {@link PartitionRecovery} and its {@link RecoveryEntries}. Entries that the
 * partition's state has no use for are ignored: earlier releases left some, and a partition's
 * change may be committed after its entries.
 */
public final class RecoveryCodec {
  private static final String UNCLEAN = "UNCLEAN";
  private static final String LOSS = "LOSS";
  private static final String POWER_LOSS = "POWER_LOSS";
  private static final String UNVERIFIED = "UNVERIFIED";
  private static final String COMPARED = "OVERRULED";
  private static final String GIVEN_UP = "GIVEN_UP";
  private static final String DAMAGED = "DAMAGED";
  private static final String REPAIR = "REPAIR";
  private static final String INCOMPLETE = "INCOMPLETE";
  private static final String BASELINE = "baseline";
  private static final String AWAITED = "AWAITED";
  private static final String RUNNING_ONLY = "RUNNING_ONLY";

  /** Up to release 0.7: the ISR and the ELR of a partition that a claim has stopped. */
  private static final String WITNESSES = "WITNESSES";

  /** Before a broker id: the reporting broker's epoch, then the {@link EncodedLogEnd}. */
  private static final String END = "end.";

  private RecoveryCodec() {}

  public static PartitionRecovery read(ClusterImage image, TopicIdPartition id) {
    return read(image, id, image.partition(id));
  }

  /**
   * @param partition may be older than the image
   */
  public static PartitionRecovery read(
      ClusterImage image, TopicIdPartition id, PartitionImage partition) {
    RecoveryEntries entries = RecoveryEntries.of(image, id);
    if (entries.equals(RecoveryEntries.NONE)) {
      return PartitionRecovery.of(partition, PastLosses.NONE);
    }
    return new PartitionRecovery(
        partition, state(entries, partition, image), losses(image, id), brokers(entries, GIVEN_UP));
  }

  /** The image need not have the partition. */
  public static PastLosses losses(ClusterImage image, TopicIdPartition id) {
    RecoveryEntries entries = RecoveryEntries.of(image, id);
    return new PastLosses(
        number(entries, UNCLEAN),
        number(entries, LOSS),
        number(entries, POWER_LOSS),
        number(entries, UNVERIFIED),
        brokers(entries, COMPARED),
        entries.lossEpochs());
  }

  private static RecoveryState state(
      RecoveryEntries entries, PartitionImage partition, ClusterImage image) {
    if (partition.hasLeader()) {
      return Repairing.of(
          brokers(entries, DAMAGED), number(entries, REPAIR) == partition.leaderEpoch());
    }
    OptionalInt baseline =
        OptionalInt.of(number(entries, BASELINE)).stream()
            .filter(partition.replicas()::contains)
            .findFirst();
    if (!partition.awaitsLogEnds()) {
      return new AwaitingCandidate(brokers(entries, INCOMPLETE), baseline);
    }
    LogEnds ends = ends(entries, partition, image);
    if (number(entries, RUNNING_ONLY) == partition.leaderEpoch()) {
      return new ComparingRunning(ends);
    }
    Optional<Integer> witness =
        entries.ints(WITNESSES).stream()
            .filter(partition.replicas()::contains)
            .max(Comparator.comparing(ends.reported()::containsKey));
    if (witness.isPresent()) {
      // The stored log ends were not compared with this baseline's, so the replicas report again.
      return new AfterPowerLoss(new LogEnds(ends.incomplete(), Map.of()), witness.get(), Set.of());
    }
    return baseline.isPresent()
        ? new AfterPowerLoss(ends, baseline.getAsInt(), brokers(entries, AWAITED))
        : Undeleted.of(ends, brokers(entries, KEPT));
  }

  private static LogEnds ends(
      RecoveryEntries entries, PartitionImage partition, ClusterImage image) {
    Set<Integer> incomplete = brokers(entries, INCOMPLETE);
    Map<Integer, LogEnd> ends = new HashMap<>();
    for (int broker : partition.replicas()) {
      List<Long> end = entries.longs(END + broker);
      if (!end.isEmpty() && image.hasBroker(broker, end.get(0))) {
        EncodedLogEnd stored = EncodedLogEnd.of(end.subList(1, end.size()));
        ends.put(broker, stored.decode(incomplete.contains(broker)));
      }
    }
    return new LogEnds(incomplete, ends);
  }

  private static int number(RecoveryEntries entries, String name) {
    return entries.ints(name).stream().findFirst().orElse(-1);
  }

  private static Set<Integer> brokers(RecoveryEntries entries, String name) {
    return Set.copyOf(entries.ints(name));
  }

  /**
   * @param image has the brokers that have reported log ends
   */
  public static RecoveryEntries entries(
      PartitionRecovery recovery, String topic, ClusterImage image) {
    RecoveryState state = recovery.state();
    PastLosses losses = recovery.losses();
    RecoveryEntries entries =
        RecoveryEntries.NONE
            .with(UNCLEAN, unlessNone(losses.uncleanEpoch()))
            .with(LOSS, unlessNone(losses.acceptedEpoch()))
            .with(POWER_LOSS, unlessNone(losses.powerLossEpoch()))
            .plusLossEpochs(topic, losses.riskyEpochs())
            .with(UNVERIFIED, unlessNone(losses.unverifiedEpoch()))
            .with(COMPARED, sorted(losses.compared()))
            .with(GIVEN_UP, sorted(recovery.givenUp()))
            .with(INCOMPLETE, sorted(state.incomplete()))
            .with(BASELINE, unlessNone(state.baseline().orElse(-1)));
    if (state instanceof Comparison comparison) {
      for (Map.Entry<Integer, LogEnd> each : comparison.ends().reported().entrySet()) {
        List<Number> end = new ArrayList<>(EncodedLogEnd.of(each.getValue()).numbers());
        end.add(0, image.brokers().get(each.getKey()).epoch());
        entries = entries.with(END + each.getKey(), end);
      }
    }
    if (state instanceof Repairing repairing) {
      int epoch = repairing.isLeaderScanned() ? recovery.partition().leaderEpoch() : -1;
      return entries.with(DAMAGED, sorted(repairing.damaged())).with(REPAIR, unlessNone(epoch));
    } else if (state instanceof AfterPowerLoss powerLoss) {
      return entries.with(AWAITED, sorted(powerLoss.awaited()));
    } else if (state instanceof ComparingRunning) {
      return entries.with(RUNNING_ONLY, List.of(recovery.partition().leaderEpoch()));
    } else if (state instanceof Undeleted undeleted) {
      return entries.with(KEPT, sorted(undeleted.kept()));
    }
    return entries;
  }

  private static List<Integer> unlessNone(int number) {
    return number < 0 ? List.of() : List.of(number);
  }

  private static Set<Integer> sorted(Set<Integer> brokers) {
    return new TreeSet<>(brokers);
  }
}
