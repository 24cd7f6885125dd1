package milena.metadata.placement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Moves replicas until each broker has its share, and gives each partition the best spread over
 * {@link Racks} that its pinned replicas allow. It balances leaders, too: a leadership is a single
 * replica that only the partition's brokers may hold. The same input always gives the same result.
 * Not thread-safe.
 *
 * <p>The counts are a flow of least cost. Each step shifts one replica along the cheapest chain of
 * brokers from a fuller to an emptier one. A hop costs one if it needs a copy, and gives one back
 * if it undoes a copy. So no other assignment with such even counts needs fewer copies.
 */
public final class Balance {
  /** Brokers whose bytes differ by less count as equal, however small the partitions are. */
  private static final long BYTES_IGNORED = 64 << 10;

  /** A hop saves a copy, is free, or needs one. */
  private static final int COSTS = 3;

  /**
   * A partition.
   *
   * @param bytes the size of one replica; 0 if unknown
   * @param brokers where its replicas are; those on brokers that don't take part must move
   * @param pinned the brokers that keep their replica in any case
   * @param eligible the brokers that may get one; at least as many as it has replicas
   */
  public record Part(
      String topic,
      long bytes,
      List<Integer> brokers,
      Collection<Integer> pinned,
      Collection<Integer> eligible) {}

  private final List<Part> parts;

  /** Below, a broker is its index in this list, and a part its index in the other. */
  private final List<Integer> ids;

  /** Stands for a broker while a replica has none. */
  private final int nowhere;

  private final Racks racks;
  private final int[][] holders;

  /** No hop may make more pairs of a part's replicas share a rack. */
  private final int[] maxSharedPairs;

  /** The parts that may hop, by the broker they leave, the one they come to, and cost plus one. */
  private final BitSet[][][] hops;

  private final int[] counts;
  private final long[] bytes;

  /** For each part, the replicas of its topic by broker. */
  private final int[][] topicCounts;

  private final double meanBytes;
  private final long toleranceBytes;

  /**
   * @param racksByBroker the brokers that take part; all without a rack (null) count as one rack
   */
  public Balance(Map<Integer, String> racksByBroker, List<Part> parts) {
    this.parts = parts;
    this.ids = racksByBroker.keySet().stream().sorted().toList();
    this.nowhere = ids.size();
    this.racks = new Racks(racksByBroker);
    this.holders = new int[parts.size()][];
    this.maxSharedPairs = new int[parts.size()];
    this.hops = new BitSet[nowhere + 1][nowhere][COSTS];
    Arrays.stream(hops)
        .flatMap(Arrays::stream)
        .forEach(all -> Arrays.setAll(all, c -> new BitSet()));
    this.counts = new int[nowhere + 1];
    this.bytes = new long[nowhere + 1];
    this.topicCounts = new int[parts.size()][];
    Map<String, int[]> byTopic = new HashMap<>();
    for (int p = 0; p < parts.size(); p++) {
      topicCounts[p] = byTopic.computeIfAbsent(parts.get(p).topic(), any -> new int[nowhere + 1]);
      seat(p);
      enter(p, 1);
    }
    this.meanBytes = (double) Arrays.stream(bytes).sum() / Math.max(1, Arrays.stream(counts).sum());
    this.toleranceBytes = parts.stream().mapToLong(Part::bytes).reduce(BYTES_IGNORED, Math::max);
  }

  /** Leaves the replicas where they are, but for those that crowd a rack. */
  private void seat(int p) {
    Part part = parts.get(p);
    int[] its =
        part.brokers().stream()
            .mapToInt(id -> ids.contains(id) ? ids.indexOf(id) : nowhere)
            .toArray();
    for (int i = its.length - 1; i >= 0; i--) {
      int[] without = with(its, its[i], nowhere);
      if (sharedPairs(without) < sharedPairs(its)
          && !part.pinned().contains(part.brokers().get(i))) {
        its = without;
      }
    }
    holders[p] = its;
    maxSharedPairs[p] = sharedPairs(its);
  }

  private int sharedPairs(int[] brokers) {
    List<Integer> replicas = new ArrayList<>(brokers.length);
    for (int broker : brokers) {
      replicas.add(broker == nowhere ? null : ids.get(broker));
    }
    return racks.sharedPairs(replicas);
  }

  private static int[] with(int[] brokers, int from, int to) {
    int[] changed = brokers.clone();
    int at = 0;
    while (changed[at] != from) {
      at++;
    }
    changed[at] = to;
    return changed;
  }

  /** Adds a part to the counts and hops with the sign 1, and takes it out with -1. */
  private void enter(int p, int sign) {
    Part part = parts.get(p);
    List<Integer> now = brokersOf(p);
    for (int from : holders[p]) {
      counts[from] += sign;
      bytes[from] += sign * part.bytes();
      topicCounts[p][from] += sign;
      boolean mayLeave = from == nowhere || !part.pinned().contains(ids.get(from));
      for (int to = 0; mayLeave && to < nowhere; to++) {
        if (!now.contains(ids.get(to))
            && part.eligible().contains(ids.get(to))
            && sharedPairs(with(holders[p], from, to)) <= maxSharedPairs[p]) {
          hops[from][to][1 + copies(part, to) - copies(part, from)].set(p, sign > 0);
        }
      }
    }
  }

  private int copies(Part part, int broker) {
    return broker == nowhere || part.brokers().contains(ids.get(broker)) ? 0 : 1;
  }

  private void move(int p, int from, int to) {
    enter(p, -1);
    holders[p] = with(holders[p], from, to);
    enter(p, 1);
  }

  /** A part's brokers. A replica that has moved keeps its place in the list. */
  public List<Integer> brokersOf(int part) {
    return Arrays.stream(holders[part]).filter(each -> each != nowhere).mapToObj(ids::get).toList();
  }

  /** Makes the numbers of replicas as even as racks and pins allow, with the fewest copies. */
  public Balance evenCounts() {
    return evenCounts(id -> 0);
  }

  /**
   * @param others a broker's replicas that aren't among the parts; a fraction breaks ties
   */
  public Balance evenCounts(IntToDoubleFunction others) {
    double[] offsets = ids.stream().mapToDouble(others::applyAsDouble).toArray();
    for (List<Integer> chain = chain(offsets); !chain.isEmpty(); chain = chain(offsets)) {
      // All are chosen before any moves, since a move changes what may hop.
      int[] chosen = new int[chain.size() - 1];
      for (int i = 0; i < chosen.length; i++) {
        chosen[i] = choose(chain.get(i), chain.get(i + 1));
      }
      for (int i = 0; i < chosen.length; i++) {
        move(chosen[i], chain.get(i), chain.get(i + 1));
      }
    }
    return this;
  }

  /**
   * The best chain by Bellman and Ford; empty if none is an improvement. Evenness weighs more than
   * any number of copies, and a copy more than any number of hops.
   */
  private List<Integer> chain(double[] offsets) {
    long copy = nowhere + 2;
    long replica = 4 * copy * copy * copy;
    long[] levels = new long[nowhere + 1];
    Arrays.setAll(
        levels,
        b ->
            b == nowhere
                ? Long.MAX_VALUE / 2
                : counts[b] * replica + Math.round(offsets[b] * replica));
    long[] prices = Arrays.stream(levels).map(level -> -level).toArray();
    int[] previous = new int[nowhere + 1];
    Arrays.fill(previous, -1);
    for (boolean hasChanged = true; hasChanged; ) {
      hasChanged = false;
      for (int from = nowhere; from >= 0; from--) {
        for (int to = 0; to < nowhere; to++) {
          int cost = cheapest(from, to);
          long price = prices[from] + (cost - 1) * copy + 1;
          if (cost < COSTS && price < prices[to]) {
            prices[to] = price;
            previous[to] = from;
            hasChanged = true;
          }
        }
      }
    }
    int last =
        IntStream.range(0, nowhere)
            .boxed()
            .min(Comparator.comparing(b -> prices[b] + levels[b]))
            .orElse(-1);
    List<Integer> chain = new ArrayList<>();
    if (last >= 0 && prices[last] + levels[last] + replica < 0) {
      for (int b = last; b >= 0; b = previous[b]) {
        chain.add(0, b);
      }
    }
    return chain;
  }

  /** {@link #COSTS} if nothing may hop. */
  private int cheapest(int from, int to) {
    int cost = 0;
    while (cost < COSTS && hops[from][to][cost].isEmpty()) {
      cost++;
    }
    return cost;
  }

  /** Among the cheapest hops, the one that does most to even out its topic and the bytes. */
  private int choose(int from, int to) {
    double surplus = from == nowhere ? -surplus(to) : (surplus(from) - surplus(to)) / 2;
    return best(
        hops[from][to][cheapest(from, to)],
        p -> {
          double misfit = (parts.get(p).bytes() - meanBytes - surplus) / toleranceBytes;
          return misfit * misfit + topicCounts[p][to] - topicCounts[p][from];
        });
  }

  /** The bytes that a broker has beyond as many replicas of the mean size. */
  private double surplus(int broker) {
    return bytes[broker] - counts[broker] * meanBytes;
  }

  /** The part with the lowest finite score; -1 if there is none. */
  private static int best(BitSet among, IntToDoubleFunction score) {
    int best = -1;
    double lowest = Double.POSITIVE_INFINITY;
    for (int p = among.nextSetBit(0); p >= 0; p = among.nextSetBit(p + 1)) {
      double its = score.applyAsDouble(p);
      if (its < lowest) {
        best = p;
        lowest = its;
      }
    }
    return best;
  }

  /**
   * Swaps large replicas for small ones until no broker has more bytes than another by more than
   * the largest replica. The counts stay as even as they are.
   */
  public Balance evenBytes() {
    while (swapAny()) {
      // Each swap makes the bytes more even, so this ends.
    }
    return this;
  }

  private boolean swapAny() {
    int[] order =
        IntStream.range(0, nowhere)
            .boxed()
            .sorted(Comparator.comparing(b -> bytes[b]))
            .mapToInt(b -> b)
            .toArray();
    for (int heavy = nowhere - 1; heavy > 0; heavy--) {
      for (int light = 0; bytes[order[heavy]] - bytes[order[light]] > toleranceBytes; light++) {
        if (swap(order[heavy], order[light])) {
          return true;
        }
      }
    }
    return false;
  }

  /** Makes the swap that gains most for each copy that it needs, if any gains. */
  private boolean swap(int heavy, int light) {
    int going = -1;
    int coming = -1;
    double most = 0;
    for (int there = 0; there < COSTS; there++) {
      int large = best(hops[heavy][light][there], p -> -parts.get(p).bytes());
      for (int back = 0; large >= 0 && back < COSTS; back++) {
        boolean isAlone = back == 1 && counts[heavy] > counts[light];
        int small = isAlone ? -1 : best(hops[light][heavy][back], p -> parts.get(p).bytes());
        long shifted = parts.get(large).bytes() - (small < 0 ? 0 : parts.get(small).bytes());
        double gain = shifted / Math.max(0.1, there + back - 2);
        if ((isAlone || small >= 0) && gain > most) {
          going = large;
          coming = small;
          most = gain;
        }
      }
    }
    return exchange(going, heavy, coming, light);
  }

  /**
   * Moves one replica between two brokers, and another of about its size back if the counts need
   * it. Returns whether there were such replicas.
   *
   * @param mayGo the parts that may go to the second broker
   * @param mayCome the parts that may come back
   */
  public boolean trade(int fromId, int toId, IntPredicate mayGo, IntPredicate mayCome) {
    int from = ids.indexOf(fromId);
    int to = ids.indexOf(toId);
    int going = nearest(from, to, mayGo, 0);
    if (going < 0 || counts[from] > counts[to]) {
      return exchange(going, from, -1, to);
    }
    int coming = nearest(to, from, mayCome, parts.get(going).bytes());
    return coming >= 0 && exchange(going, from, coming, to);
  }

  /** The cheapest hop among these parts, as near to this size as possible; -1 if there is none. */
  private int nearest(int from, int to, IntPredicate among, long size) {
    IntToDoubleFunction distance =
        p -> among.test(p) ? Math.abs(parts.get(p).bytes() - size) : Double.POSITIVE_INFINITY;
    return Arrays.stream(hops[from][to])
        .mapToInt(all -> best(all, distance))
        .filter(p -> p >= 0)
        .findFirst()
        .orElse(-1);
  }

  /** Either part may be -1 for none. */
  private boolean exchange(int going, int one, int coming, int other) {
    if (going >= 0) {
      move(going, one, other);
    }
    if (coming >= 0) {
      move(coming, other, one);
    }
    return going >= 0;
  }
}
