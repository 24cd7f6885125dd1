package milena.metadata.placement;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Moves the replicas of a layout towards each {@link MoveGoal}. No move harms an earlier goal than
 * its own, so the moves come to an end, and a plan for their result is empty. Each goal prefers the
 * moves that also serve the later ones. Not thread-safe.
 */
final class Balance {
  /** Limits the time for exact counts, in examined hops. Beyond it, counts may differ by two. */
  private static final long CHAIN_BUDGET = 20_000_000;

  /**
   * Limits the time for all goals but the bytes of replicas, in examined replicas. The next plan
   * goes on.
   */
  private static final long CHOICE_BUDGET = 10_000_000;

  /** A move for one goal may make room for another's, but soon there is nothing more to gain. */
  private static final int MAX_ROUNDS = 8;

  /** A topic is large with this many partitions, or with this part of all bytes. */
  private static final int LARGE_PARTITIONS = 24;

  private static final double LARGE_SHARE = 0.1;

  /** No bytes are copied to even out counts that differ by less than this part. */
  private static final double COUNT_TOLERANCE = 0.1;

  /**
   * The weights with which a choice prefers a fitting size, and fewer copies, to a topic's skew.
   */
  private static final int FIT_WEIGHT = 4;

  private static final int COPY_WEIGHT = 8;

  /** A choice compares this many replicas, and the next choice begins with others. */
  private static final int CHOICES = 32;

  /** Moves something between two brokers, and returns whether it could. */
  @FunctionalInterface
  private interface Transfer {
    boolean between(int from, int to);
  }

  private final ReplicaLayout layout;
  private final int maxDiskPercent;
  private final Set<int[]> largeTopics = new LinkedHashSet<>();
  private ByteShares shares;
  private long firstCompared;
  private long choiceBudget = CHOICE_BUDGET;

  /** By broker: where racks and holders may let its replicas go in this round. */
  private final BitSet[] reachable;

  /** The brokers and racks for which {@link #reachable} is known. */
  private final Set<List<Integer>> examinedRacks = new HashSet<>();

  private long chainBudget = CHAIN_BUDGET;

  Balance(ReplicaLayout layout, int maxDiskPercent) {
    this.layout = layout;
    this.maxDiskPercent = maxDiskPercent;
    this.reachable = new BitSet[layout.brokers.size()];
    this.shares = new ByteShares(layout, maxDiskPercent);
    Map<int[], List<Integer>> topics =
        IntStream.range(0, layout.weights.length)
            .filter(p -> layout.topicCounts[p] != null)
            .boxed()
            .collect(
                Collectors.groupingBy(
                    p -> layout.topicCounts[p], LinkedHashMap::new, Collectors.toList()));
    double largeBytes = LARGE_SHARE * Arrays.stream(layout.weights).sum();
    topics.forEach(
        (counts, partitions) -> {
          if (partitions.size() >= LARGE_PARTITIONS
              || partitions.stream().mapToLong(p -> layout.weights[p]).sum() > largeBytes) {
            largeTopics.add(counts);
          }
        });
  }

  void run() {
    int[] largestFirst =
        IntStream.range(0, layout.weights.length)
            .boxed()
            .sorted(Comparator.comparingLong(p -> -layout.weights[p]))
            .mapToInt(p -> p)
            .toArray();
    for (int p : largestFirst) {
      placeAndSpread(p);
    }
    boolean hasMoved = true;
    for (int round = 0; hasMoved && round < MAX_ROUNDS; round++) {
      resetReachable();
      shares = new ByteShares(layout, maxDiskPercent);
      hasMoved = level(shares::surplus, shares.toleranceBytes(), this::moveBytes);
      choiceBudget = round == 0 ? CHOICE_BUDGET : choiceBudget;
      hasMoved |= evenCounts();
      for (int[] counts : largeTopics) {
        if (choiceBudget < 0) {
          break;
        }
        double tolerance = Math.max(2, Arrays.stream(counts).average().orElse(0) / 4);
        hasMoved |=
            level(
                b -> counts[b] / shares.scale(b),
                tolerance,
                (from, to) -> spreadTopic(counts, from, to));
      }
    }
  }

  private void resetReachable() {
    examinedRacks.clear();
    BitSet receivers = new BitSet();
    Arrays.stream(layout.receivers).forEach(receivers::set);
    Arrays.setAll(reachable, any -> (BitSet) receivers.clone());
  }

  private void placeAndSpread(int p) {
    int[] holders = layout.holders[p];
    for (int position = 0; position < holders.length; position++) {
      int to =
          holders[position] == ReplicaLayout.NOWHERE
              ? bestPlace(p, position, Integer.MAX_VALUE)
              : -1;
      if (to >= 0) {
        layout.move(p, position, to, MoveGoal.REPLICATION);
      }
    }
    for (int position = holders.length - 1; position >= 0; position--) {
      int peers =
          holders[position] == ReplicaLayout.NOWHERE
              ? 0
              : layout.peersInRack(p, position, holders[position]);
      int to = peers == 0 ? -1 : bestPlace(p, position, peers);
      if (to >= 0) {
        layout.move(p, position, to, MoveGoal.RACKS);
        position = holders.length; // the others' racks may now be the fullest
      }
    }
  }

  /** The best broker whose rack has fewer of the partition's replicas than this; -1 if none. */
  private int bestPlace(int p, int position, int peers) {
    long bytes = layout.weights[p];
    boolean isHomeless = layout.holders[p][position] == ReplicaLayout.NOWHERE;
    Comparator<Integer> better =
        Comparator.<Integer>comparingInt(b -> layout.peersInRack(p, position, b))
            .thenComparing(b -> !shares.hasRoom(b, bytes))
            .thenComparingDouble(b -> bytes == 0 ? 0 : shares.surplus(b))
            .thenComparingInt(b -> layout.topicCounts[p] == null ? 0 : layout.topicCounts[p][b])
            .thenComparingInt(b -> layout.counts[b]);
    int best = -1;
    for (int b : layout.receivers) {
      if (layout.peersInRack(p, position, b) < peers
          && (isHomeless ? shares.fits(b, bytes) : shares.hasRoom(b, bytes))
          && (best < 0 || better.compare(b, best) < 0)
          && layout.mayMove(p, position, b)) {
        best = b;
      }
    }
    return best;
  }

  /**
   * Transfers from the most to the least loaded broker that allows it, until all such pairs are
   * within the tolerance. Returns whether anything has moved.
   */
  private boolean level(IntToDoubleFunction load, double tolerance, Transfer transfer) {
    BitSet sources = new BitSet();
    Arrays.stream(layout.receivers).forEach(sources::set);
    Map<Integer, BitSet> targetsLeft = new HashMap<>();
    BitSet receivers = (BitSet) sources.clone();
    boolean hasMoved = false;
    while (!sources.isEmpty()) {
      int from = lowest(sources, b -> -load.applyAsDouble(b));
      if (load.applyAsDouble(from) - load.applyAsDouble(lowest(receivers, load)) <= tolerance) {
        break;
      }
      BitSet targets = targetsLeft.computeIfAbsent(from, any -> (BitSet) reachable[from].clone());
      int to = lowest(targets, load);
      if (to < 0 || load.applyAsDouble(from) - load.applyAsDouble(to) <= tolerance) {
        sources.clear(from);
      } else if (transfer.between(from, to)) {
        hasMoved = true;
      } else {
        targets.clear(to);
        if (examinedRacks.add(List.of(from, layout.rackOf(to)))) {
          reachable[from].andNot(layout.unreachable(from, to));
          targets.and(reachable[from]);
        }
      }
    }
    return hasMoved;
  }

  private static int lowest(BitSet brokers, IntToDoubleFunction score) {
    int best = -1;
    double lowest = Double.POSITIVE_INFINITY;
    for (int b = brokers.nextSetBit(0); b >= 0; b = brokers.nextSetBit(b + 1)) {
      double its = score.applyAsDouble(b);
      if (its < lowest) {
        best = b;
        lowest = its;
      }
    }
    return best;
  }

  /** Prefers the size with which bytes and counts become even together. */
  private boolean moveBytes(int from, int to) {
    if (choiceBudget < 0 && layout.isOfLeaders()) {
      return false;
    }
    double evenBytes = shares.evenBytes(from, to);
    double ideal = evenBytes / Math.max(1, (layout.counts[from] - layout.counts[to]) / 2.0);
    long[] weights = layout.weights;
    // A replica of twice that size only swaps the loads, and rounding could move it back for ever.
    double mostBytes = 2 * evenBytes * (1 - 1e-9);
    int p = choose(from, to, ideal, each -> weights[each] > 0 && weights[each] < mostBytes);
    return move(p, from, to, shares.isTooFull(from) ? MoveGoal.DISK : MoveGoal.BYTES);
  }

  private boolean evenCounts() {
    long replicas = Arrays.stream(layout.counts).sum();
    long stepCost = Math.max(1, replicas * layout.receivers.length);
    // Direct moves are quick, but may take the only way of another broker.
    boolean hasMoved =
        stepCost * replicas > CHAIN_BUDGET && level(b -> layout.counts[b], 1, this::moveCount);
    CountChains chains = new CountChains(layout, b -> shares.hasRoom(b, 0), id -> 0);
    for (chainBudget -= stepCost; chainBudget >= 0 && chains.shiftOne(); chainBudget -= stepCost) {
      hasMoved = true;
    }
    return level(b -> layout.counts[b], 1, this::moveCount) || hasMoved;
  }

  private boolean moveCount(int from, int to) {
    boolean isWorthBytes =
        layout.counts[from] / shares.scale(from)
            > layout.counts[to] / shares.scale(to) * (1 + COUNT_TOLERANCE);
    if (choiceBudget < 0 || (!isWorthBytes && layout.weightless[from] == 0)) {
      return false;
    }
    LongPredicate keepsEven = shares.keepsEven(from, to);
    long[] weights = layout.weights;
    return move(
        choose(from, to, 0, p -> weights[p] == 0 || (isWorthBytes && keepsEven.test(weights[p]))),
        from,
        to,
        MoveGoal.REPLICAS);
  }

  private boolean spreadTopic(int[] topic, int from, int to) {
    return topicSkew(topic, from, to) < 0
        && trade(
            from,
            to,
            p -> layout.topicCounts[p] == topic,
            p ->
                !largeTopics.contains(layout.topicCounts[p])
                    || topicSkew(layout.topicCounts[p], to, from) <= 0,
            MoveGoal.TOPIC);
  }

  /**
   * Moves one replica, and another of about its size back unless the counts and bytes allow the
   * first alone. Returns whether there were such replicas.
   */
  boolean trade(int from, int to, IntPredicate mayGo, IntPredicate mayCome, MoveGoal goal) {
    LongPredicate keepsEven = shares.keepsEven(from, to);
    BitSet tried = new BitSet();
    while (true) {
      int going = choose(from, to, 0, p -> mayGo.test(p) && !tried.get(p));
      if (going < 0) {
        return false;
      }
      tried.set(going);
      long bytes = layout.weights[going];
      if ((layout.counts[from] > layout.counts[to] && keepsEven.test(bytes))
          || move(
              choose(
                  to,
                  from,
                  bytes,
                  p -> keepsEven.test(bytes - layout.weights[p]) && mayCome.test(p)),
              to,
              from,
              goal)) {
        return move(going, from, to, goal);
      }
    }
  }

  /** The partition that is best moved between two brokers; -1 if none may. */
  private int choose(int from, int to, double idealBytes, IntPredicate among) {
    int best = -1;
    double lowest = Double.POSITIVE_INFINITY;
    int count = layout.counts[from];
    int compared = 0;
    firstCompared += CHOICES;
    for (int i = 0; i < count && (best < 0 || compared < CHOICES); i++) {
      int p = layout.partitionOn(from, (int) ((firstCompared + i) % count));
      choiceBudget--;
      if (!among.test(p) || !layout.mayMove(p, layout.positionOf(p, from), to)) {
        continue;
      }
      compared++;
      long bytes = layout.weights[p];
      double fit = (Math.min(bytes, idealBytes) + 1) / (Math.max(bytes, idealBytes) + 1);
      double score =
          COPY_WEIGHT * layout.addedCopies(p, from, to)
              + topicSkew(layout.topicCounts[p], from, to)
              - FIT_WEIGHT * fit;
      if (score < lowest && shares.hasRoom(to, bytes)) {
        best = p;
        lowest = score;
      }
    }
    return best;
  }

  /** Negative if a move spreads a topic better, by the brokers' capacities. */
  private double topicSkew(int[] topic, int from, int to) {
    return topic == null
        ? 0
        : (topic[to] + 0.5) / shares.scale(to) - (topic[from] - 0.5) / shares.scale(from);
  }

  private boolean move(int p, int from, int to, MoveGoal goal) {
    if (p >= 0) {
      layout.move(p, layout.positionOf(p, from), to, goal);
    }
    return p >= 0;
  }
}
