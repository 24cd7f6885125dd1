package milena.metadata;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Holds the controller's knowledge about records that a partition's replicas may lack. Most
 * partitions have no note. Each note is stored as a {@link HiddenConfig}.
 *
 * @param ends the reported log ends, by broker
 * @param baselineBroker see {@link #baseline}; -1 for none
 * @param losses the first leader epochs after the latest elections that may have lost committed
 *     records. Only the partitions of {@code __transaction_state} have them
 */
public record RecoveryNote(
    Map<Epoch, Integer> epochs,
    Map<Brokers, Set<Integer>> brokers,
    Map<Integer, End> ends,
    int baselineBroker,
    Optional<Dispute> dispute,
    List<Integer> losses) {
  public static final RecoveryNote NONE =
      new RecoveryNote(Map.of(), Map.of(), Map.of(), -1, Optional.empty(), List.of());

  static final EntryCodec<RecoveryNote> CODEC =
      new EntryCodec<>(RecoveryNoteEntries::decode, RecoveryNoteEntries::encode);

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
    epochs = Map.copyOf(epochs);
    brokers = Map.copyOf(brokers);
    ends = Map.copyOf(ends);
    losses = List.copyOf(losses);
  }

  public static RecoveryNote of(ClusterImage image, TopicIdPartition id) {
    return HiddenConfig.recovery(id).in(image);
  }

  /** The epoch; -1 if there is none. */
  public int get(Epoch which) {
    return epochs.getOrDefault(which, -1);
  }

  public RecoveryNote with(Epoch which, int epoch) {
    Map<Epoch, Integer> changed = replace(epochs, which, epoch < 0 ? null : epoch);
    return new RecoveryNote(changed, brokers, ends, baselineBroker, dispute, losses);
  }

  /** The brokers, in ascending order. */
  public Set<Integer> get(Brokers which) {
    return new TreeSet<>(brokers.getOrDefault(which, Set.of()));
  }

  public RecoveryNote plus(Brokers which, Collection<Integer> added) {
    Set<Integer> all = get(which);
    all.addAll(added);
    return with(which, all);
  }

  public RecoveryNote minus(Brokers which, int broker) {
    Set<Integer> rest = get(which);
    rest.remove(broker);
    return with(which, rest);
  }

  public RecoveryNote without(Brokers which) {
    return with(which, Set.of());
  }

  private RecoveryNote with(Brokers which, Set<Integer> ids) {
    Map<Brokers, Set<Integer>> changed =
        replace(brokers, which, ids.isEmpty() ? null : Set.copyOf(ids));
    return new RecoveryNote(epochs, changed, ends, baselineBroker, dispute, losses);
  }

  public Optional<End> end(int broker) {
    return Optional.ofNullable(ends.get(broker));
  }

  public RecoveryNote withEnd(int broker, End end) {
    return new RecoveryNote(
        epochs, brokers, replace(ends, broker, end), baselineBroker, dispute, losses);
  }

  /**
   * The replica that had all committed records until a power loss, usually the last leader. Kafka
   * elects it, so a log that includes its records may lead without waiting for all others.
   */
  public OptionalInt baseline(PartitionImage partition) {
    return partition.replicas().contains(baselineBroker)
        ? OptionalInt.of(baselineBroker)
        : OptionalInt.empty();
  }

  /**
   * @param broker -1 for none
   */
  public RecoveryNote withBaseline(int broker) {
    return new RecoveryNote(epochs, brokers, ends, broker, dispute, losses);
  }

  public RecoveryNote with(Dispute begun) {
    return new RecoveryNote(epochs, brokers, ends, baselineBroker, Optional.of(begun), losses);
  }

  /** Adds to the {@link #losses}, if the topic keeps them. */
  public RecoveryNote withLoss(String topic, int leaderEpoch) {
    if (!topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      return this;
    }
    List<Integer> latest =
        Stream.concat(losses.stream(), Stream.of(leaderEpoch))
            .distinct()
            .sorted(Comparator.reverseOrder())
            .limit(LOSSES_KEPT)
            .toList();
    return new RecoveryNote(epochs, brokers, ends, baselineBroker, dispute, latest);
  }

  /** Drops what applies only while the partition has no leader. */
  public RecoveryNote afterElection() {
    return new RecoveryNote(epochs, brokers, Map.of(), -1, Optional.empty(), losses)
        .without(Brokers.INCOMPLETE)
        .without(Brokers.WITNESSES)
        .without(Brokers.KEPT)
        .without(Brokers.AWAITED);
  }

  /** When all replicas are in sync. A restored one may still predate the unclean election. */
  public RecoveryNote afterAllAgree() {
    return new RecoveryNote(Map.of(), Map.of(), Map.of(), -1, Optional.empty(), losses)
        .with(Epoch.UNCLEAN, get(Epoch.UNCLEAN));
  }

  /**
   * @param value null removes the key
   */
  private static <K, V> Map<K, V> replace(Map<K, V> map, K key, V value) {
    Map<K, V> changed = new HashMap<>(map);
    changed.compute(key, (same, old) -> value);
    return changed;
  }
}
