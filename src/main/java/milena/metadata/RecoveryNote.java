package milena.metadata;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Holds the controller's knowledge about records that a partition's replicas may lack. Most
 * partitions have no note. Each note is stored as a {@link HiddenConfig}.
 */
public record RecoveryNote(Map<String, String> settings) {
  private static final String DISPUTE = "dispute";
  private static final String BASELINE = "baseline";
  private static final String END = "end.";
  private static final String LOSSES = "losses";

  /** With this many, a transactional id has skipped all its producer epochs. */
  private static final int LOSSES_KEPT = 4;

  /** The leader epochs that a note can name. */
  public enum Epoch {
    /**
     * The epoch of the last unclean election: committed records of earlier epochs may be truncated.
     */
    UNCLEAN,
    /** The epoch of the last election that may have lost acknowledged records. */
    LOSS,
    /**
     * The epoch of the last election of a replica from outside the ISR, whose log has not been
     * compared.
     */
    UNVERIFIED,
    /**
     * The epoch in which the unverified leader led before, so it must have all records of this
     * epoch.
     */
    AUTHORED,
    /**
     * The epoch that began with a verified leader, from which a damaged replica fetches its records
     * again.
     */
    REPAIR,
    /**
     * The epoch of the last election after a power loss: a replica that missed it sets its further
     * records aside.
     */
    POWER_LOSS
  }

  /** The sets of brokers that a note can name. */
  public enum Brokers {
    /** Replicas that have lost records, since the partition last had a leader. */
    INCOMPLETE,
    /** Replicas that may not claim records above their high watermark any more. */
    OVERRULED,
    /** The ISR and ELR when the dispute began: each has all that the stopped leader committed. */
    WITNESSES,
    /** Replicas of an undeleted topic that had all committed records at its deletion. */
    KEPT,
    /** Stopped replicas that may have committed records which a power loss took from the others. */
    AWAITED,
    /** Replicas whose brokers {@code milena recover} gave up, until those register again. */
    GIVEN_UP,
    /** Replicas that have reported damaged batches, and wait for their repair. */
    DAMAGED
  }

  /**
   * A replica's log end while the partition has no leader; see {@link LogReport}.
   *
   * @param brokerEpoch of the incarnation that reported it
   */
  public record End(long brokerEpoch, int epoch, long offset, long committedEnd) {}

  /**
   * A follower has records that its leader lacked, so the partition was stopped.
   *
   * @param epoch the leader epoch of their last common record, or an upper bound; -1 if it is
   *     unknown
   * @param offset the end of their common records
   */
  public record Dispute(int claimant, boolean isCertain, int epoch, long offset) {
    /** Whether a log that ends there has nothing but common records. */
    public boolean covers(End end) {
      return end.offset <= offset && (epoch < 0 || end.epoch <= epoch);
    }
  }

  public RecoveryNote {
    settings = Map.copyOf(settings);
  }

  public static RecoveryNote of(ClusterImage image, TopicIdPartition id) {
    return new RecoveryNote(HiddenConfig.recovery(id).in(image));
  }

  /** The epoch; -1 if there is none. */
  public int get(Epoch which) {
    return numbers(which.name()).map(numbers -> (int) numbers[0]).orElse(-1);
  }

  public RecoveryNote with(Epoch which, int epoch) {
    return with(which.name(), epoch < 0 ? List.of() : List.of(epoch));
  }

  public Set<Integer> get(Brokers which) {
    return numbers(which.name()).stream()
        .flatMapToLong(Arrays::stream)
        .mapToObj(broker -> (int) broker)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public RecoveryNote plus(Brokers which, Collection<Integer> brokers) {
    return with(
        which.name(),
        Stream.concat(get(which).stream(), brokers.stream()).distinct().sorted().toList());
  }

  public RecoveryNote without(Brokers which) {
    return with(which.name(), List.of());
  }

  public RecoveryNote minus(Brokers which, int broker) {
    return with(which.name(), get(which).stream().filter(each -> each != broker).toList());
  }

  public Optional<End> end(int broker) {
    return numbers(END + broker).map(n -> new End(n[0], (int) n[1], n[2], n[3]));
  }

  public RecoveryNote withEnd(int broker, End end) {
    return with(END + broker, List.of(end.brokerEpoch, end.epoch, end.offset, end.committedEnd));
  }

  /**
   * The replica that had all committed records until a power loss, usually the last leader. Kafka
   * elects it, so a log that includes its records may lead without waiting for all others.
   */
  public OptionalInt baseline(PartitionImage partition) {
    return numbers(BASELINE).stream()
        .mapToInt(n -> (int) n[0])
        .filter(partition.replicas()::contains)
        .findAny();
  }

  /**
   * @param broker -1 for none
   */
  public RecoveryNote withBaseline(int broker) {
    return with(BASELINE, broker < 0 ? List.of() : List.of(broker));
  }

  public Optional<Dispute> dispute() {
    return numbers(DISPUTE).map(n -> new Dispute((int) n[0], n[1] != 0, (int) n[2], n[3]));
  }

  public RecoveryNote with(Dispute dispute) {
    return with(
        DISPUTE,
        List.of(dispute.claimant, dispute.isCertain ? 1 : 0, dispute.epoch, dispute.offset));
  }

  /**
   * The first leader epochs after the latest elections that may have lost committed records. Only
   * the partitions of {@code __transaction_state} have them.
   */
  public List<Integer> losses() {
    return numbers(LOSSES).stream().flatMapToLong(Arrays::stream).mapToObj(n -> (int) n).toList();
  }

  /** Adds to the {@link #losses}, if the topic keeps them. */
  public RecoveryNote withLoss(String topic, int leaderEpoch) {
    if (!topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      return this;
    }
    return with(
        LOSSES,
        Stream.concat(losses().stream(), Stream.of(leaderEpoch))
            .distinct()
            .sorted(Comparator.reverseOrder())
            .limit(LOSSES_KEPT)
            .toList());
  }

  /** Drops the entries that apply only while the partition has no leader. */
  public RecoveryNote afterElection() {
    Map<String, String> kept = new HashMap<>(settings);
    kept.keySet().removeIf(name -> name.startsWith(END));
    kept.keySet()
        .removeAll(
            Set.of(
                DISPUTE,
                BASELINE,
                Brokers.INCOMPLETE.name(),
                Brokers.WITNESSES.name(),
                Brokers.KEPT.name(),
                Brokers.AWAITED.name()));
    return new RecoveryNote(kept);
  }

  /** When all replicas are in sync. A restored one may still predate the unclean election. */
  public RecoveryNote afterAllAgree() {
    return new RecoveryNote(Map.of())
        .with(Epoch.UNCLEAN, get(Epoch.UNCLEAN))
        .with(LOSSES, losses());
  }

  private Optional<long[]> numbers(String name) {
    return Optional.ofNullable(settings.get(name))
        .map(text -> Arrays.stream(text.split(" ")).mapToLong(Long::parseLong).toArray());
  }

  private RecoveryNote with(String name, List<? extends Number> numbers) {
    Map<String, String> changed = new HashMap<>(settings);
    changed.put(name, numbers.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    changed.remove(name, "");
    return new RecoveryNote(changed);
  }
}
