package milena.metadata;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.placement.MoveGoal;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * What the balancer has been asked to do, and what it has begun. Any broker can continue from it.
 *
 * @param draining the brokers that are to have no replicas
 * @param drainBytesPerSecond the throttle that came with the last drain; 0 for none
 * @param factors the replication factor that each of these topics is to get
 * @param throttled the topics whose throttle ends with their manual reassignment, with its rate
 * @param moves the reassignments that the balancer has started
 */
public record BalancerState(
    boolean isPaused,
    PSet<Integer> draining,
    long drainBytesPerSecond,
    PMap<Uuid, Integer> factors,
    PMap<Uuid, Long> throttled,
    PMap<TopicIdPartition, Move> moves) {

  /** Each change rewrites all moves. */
  public static final int MAX_MOVES = 1_000;

  static final EntryCodec<BalancerState> CODEC =
      new EntryCodec<>(BalancerState::decode, BalancerState::encode);

  private static final String PAUSED = "paused";
  private static final String RATE = "rate";
  private static final String DRAIN = "drain ";
  private static final String FACTOR = "factor ";
  private static final String THROTTLED = "throttled ";
  private static final String MOVE = "move ";

  /**
   * @param to the wanted replicas
   */
  public record Move(MoveGoal goal, List<Integer> to) {
    /** False once an operator has changed or cancelled it, or deleted the topic. */
    public boolean isOf(PartitionImage partition) {
      return partition != null && partition.replicasWanted().equals(to);
    }
  }

  public static BalancerState of(ClusterImage image) {
    return HiddenConfig.BALANCER.in(image);
  }

  /** Whether a command's work, or a move, is not finished. */
  public boolean hasWork() {
    return !(draining.isEmpty() && factors.isEmpty() && throttled.isEmpty() && moves.isEmpty());
  }

  /** Whether the partition's reassignment, if it has one, is the balancer's. */
  public boolean owns(TopicIdPartition id, PartitionImage partition) {
    return !partition.reassignment().isUnderWay()
        || (moves.containsKey(id) && moves.get(id).isOf(partition));
  }

  /** How fast each broker may receive the copies. A drain that is blocked slows down nothing. */
  public long bytesPerSecond(ClusterImage image, BalancerConfig config) {
    boolean isDraining =
        drainBytesPerSecond > 0
            && moves.keySet().stream()
                .map(image::partition)
                .anyMatch(each -> each != null && !Collections.disjoint(each.replicas(), draining));
    return isDraining ? drainBytesPerSecond : config.bytesPerSecond();
  }

  public BalancerState paused(boolean now) {
    return new BalancerState(now, draining, drainBytesPerSecond, factors, throttled, moves);
  }

  public BalancerState withDraining(PSet<Integer> brokers, long bytesPerSecond) {
    return new BalancerState(
        isPaused, brokers, brokers.isEmpty() ? 0 : bytesPerSecond, factors, throttled, moves);
  }

  public BalancerState withFactors(PMap<Uuid, Integer> now) {
    return new BalancerState(isPaused, draining, drainBytesPerSecond, now, throttled, moves);
  }

  public BalancerState withThrottled(PMap<Uuid, Long> now) {
    return new BalancerState(isPaused, draining, drainBytesPerSecond, factors, now, moves);
  }

  public BalancerState withMoves(PMap<TopicIdPartition, Move> now) {
    return new BalancerState(isPaused, draining, drainBytesPerSecond, factors, throttled, now);
  }

  /** Leaves out what is done, or no longer wanted. An operator keeps a broker by uncordoning it. */
  public BalancerState unfinishedIn(ClusterImage image) {
    var moving =
        where(
            moves,
            (id, move) ->
                move.isOf(image.partition(id)) && image.partition(id).reassignment().isUnderWay());
    List<Integer> drained =
        draining.stream()
            .filter(
                id ->
                    image.brokers().containsKey(id)
                            && !AnnouncedLogDirs.isCordoned(image, image.brokers().get(id))
                        || (moving.isEmpty() && image.totals().replicas().getOrDefault(id, 0) == 0))
            .toList();
    return withMoves(moving)
        .withDraining(draining.minusAll(drained), drainBytesPerSecond)
        .withFactors(
            where(
                factors,
                (id, factor) ->
                    hasPartition(
                        image,
                        id,
                        each ->
                            each.replicas().size() != factor || each.reassignment().isUnderWay())))
        .withThrottled(
            where(
                throttled,
                (id, rate) -> hasPartition(image, id, each -> each.reassignment().isUnderWay())));
  }

  private static boolean hasPartition(
      ClusterImage image, Uuid topic, Predicate<PartitionImage> which) {
    return image.topic(topic) != null && image.topic(topic).partitions().stream().anyMatch(which);
  }

  private static <K, V> PMap<K, V> where(PMap<K, V> map, BiPredicate<K, V> stays) {
    return map.minusAll(
        map.keySet().stream().filter(key -> !stays.test(key, map.get(key))).toList());
  }

  private Map<String, String> encode() {
    Map<String, String> entries = new HashMap<>();
    if (isPaused) {
      entries.put(PAUSED, "true");
    }
    if (drainBytesPerSecond > 0) {
      entries.put(RATE, Long.toString(drainBytesPerSecond));
    }
    draining.forEach(id -> entries.put(DRAIN + id, ""));
    factors.forEach((id, factor) -> entries.put(FACTOR + id, factor.toString()));
    throttled.forEach((id, rate) -> entries.put(THROTTLED + id, rate.toString()));
    moves.forEach(
        (id, move) ->
            entries.put(
                MOVE + id.topicId() + " " + id.partition(),
                move.to.stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(" ", move.goal + " ", ""))));
    return entries;
  }

  private static BalancerState decode(Map<String, String> entries) {
    return new BalancerState(
        entries.containsKey(PAUSED),
        HashTreePSet.from(
            EntryCodec.withPrefix(DRAIN, entries).keySet().stream().map(Integer::valueOf).toList()),
        Long.parseLong(entries.getOrDefault(RATE, "0")),
        decode(FACTOR, entries, Uuid::fromString, Integer::valueOf),
        decode(THROTTLED, entries, Uuid::fromString, Long::valueOf),
        decode(MOVE, entries, BalancerState::partitionIn, BalancerState::moveIn));
  }

  private static <K, V> PMap<K, V> decode(
      String prefix,
      Map<String, String> entries,
      Function<String, K> key,
      Function<String, V> value) {
    return HashTreePMap.from(
        EntryCodec.ofMap(key, value).decoder().apply(EntryCodec.withPrefix(prefix, entries)));
  }

  private static TopicIdPartition partitionIn(String text) {
    String[] words = text.split(" ");
    return new TopicIdPartition(Uuid.fromString(words[0]), Integer.parseInt(words[1]));
  }

  private static Move moveIn(String text) {
    String[] words = text.split(" ");
    return new Move(
        MoveGoal.valueOf(words[0]), Stream.of(words).skip(1).map(Integer::valueOf).toList());
  }
}
