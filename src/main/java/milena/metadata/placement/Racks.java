package milena.metadata.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rates how a partition's replicas are spread over the racks of the usable brokers. In the best
 * spread, the racks' replica counts differ by at most one, unless a rack has too few brokers. That
 * is also the spread with the fewest pairs of replicas that share a rack, so one number compares
 * two spreads.
 */
public final class Racks {
  private final Map<Integer, Integer> rackIndexes = new HashMap<>();
  private final int[] brokerCounts;

  /**
   * @param racksByBroker as in Kafka, all brokers without a rack (null) count as one rack
   */
  public Racks(Map<Integer, String> racksByBroker) {
    List<String> names = racksByBroker.values().stream().distinct().toList();
    racksByBroker.forEach((broker, rack) -> rackIndexes.put(broker, names.indexOf(rack)));
    brokerCounts = new int[names.size()];
    rackIndexes.values().forEach(rack -> brokerCounts[rack]++);
  }

  /** The brokers without a rack, if others have one, as while racks are being introduced. */
  public static List<Integer> lacking(Map<Integer, String> racksByBroker) {
    List<Integer> lacking =
        racksByBroker.keySet().stream()
            .filter(id -> racksByBroker.get(id) == null)
            .sorted()
            .toList();
    return lacking.size() < racksByBroker.size() ? lacking : List.of();
  }

  /**
   * Gives each broker that is {@link #lacking} a rack its own. As one rack, they would send a
   * replica of every partition to the first broker that has another.
   */
  public static Map<Integer, String> completed(Map<Integer, String> racksByBroker) {
    Map<Integer, String> all = new TreeMap<>(racksByBroker);
    lacking(racksByBroker).forEach(id -> all.put(id, "of broker " + id));
    return all;
  }

  /** Whether the usable brokers allow a better spread. */
  public boolean isPoorSpread(List<Integer> replicas) {
    return sharedPairs(replicas) > sharedPairs(new int[brokerCounts.length], replicas.size());
  }

  /** Counts the pairs of replicas that share a rack, after the best moves off unusable brokers. */
  public int sharedPairs(List<Integer> replicas) {
    int[] counts = new int[brokerCounts.length];
    int pairs = 0;
    int unplaced = 0;
    for (Integer broker : replicas) {
      Integer rack = rackIndexes.get(broker);
      if (rack == null) {
        unplaced++;
      } else {
        pairs += counts[rack]++;
      }
    }
    return pairs + sharedPairs(counts, unplaced);
  }

  /** Adds each replica to the emptiest rack with a free broker, and returns the new pairs. */
  private int sharedPairs(int[] counts, int added) {
    int pairs = 0;
    for (int i = 0; i < added; i++) {
      int emptiest = -1;
      for (int rack = 0; rack < counts.length; rack++) {
        if (counts[rack] < brokerCounts[rack]
            && (emptiest < 0 || counts[rack] < counts[emptiest])) {
          emptiest = rack;
        }
      }
      pairs += emptiest < 0 ? 0 : counts[emptiest]++;
    }
    return pairs;
  }
}
