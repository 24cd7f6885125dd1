package milena.metadata.placement;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Decides how many bytes each broker should hold: the same part of its capacity, unless a full disk
 * allows less, or a very large or pinned replica needs more.
 */
final class ByteShares {
  /** Brokers count as even if they differ by less than this part of a share. */
  private static final double TOLERANCE = 0.06;

  /** Disks are filled only up to this much below their limit, so that growth has room. */
  private static final double MARGIN = 0.05;

  private static final double AVERAGE_MARGIN = 0.01;

  private static final int BISECTIONS = 60;

  private final ReplicaLayout layout;

  private final double[] scales;

  private final double[] limits;
  private final double[] shares;
  private final double toleranceBytes;

  ByteShares(ReplicaLayout layout, int maxDiskPercent) {
    this.layout = layout;
    int size = layout.brokers.size();
    scales = new double[size];
    limits = new double[size];
    shares = new double[size];
    Arrays.fill(scales, 1);
    Arrays.fill(limits, Double.POSITIVE_INFINITY);
    double[] floors = new double[size];
    double totalBytes = findFloors(floors);
    if (receivers().allMatch(b -> layout.brokers.get(b).capacityBytes() > 0)) {
      findLimits(totalBytes, maxDiskPercent / 100.0);
    }
    double low = 0;
    double high = totalBytes / receivers().mapToDouble(b -> scales[b]).min().orElse(1);
    for (int i = 0; i < BISECTIONS; i++) {
      double level = (low + high) / 2;
      receivers()
          .forEach(b -> shares[b] = Math.min(limits[b], Math.max(floors[b], level * scales[b])));
      if (Arrays.stream(shares).sum() < totalBytes) {
        low = level;
      } else {
        high = level;
      }
    }
    toleranceBytes = TOLERANCE * high;
  }

  private IntStream receivers() {
    return Arrays.stream(layout.receivers);
  }

  /** Finds what each broker can't give away, and returns the bytes that the receivers share. */
  private double findFloors(double[] floors) {
    double[] pinned = new double[floors.length];
    double totalBytes = 0;
    for (int p = 0; p < layout.holders.length; p++) {
      for (int position = 0; position < layout.holders[p].length; position++) {
        int b = layout.holders[p][position];
        boolean isPinned = layout.isPinned(p, position);
        if (b == ReplicaLayout.NOWHERE) {
          totalBytes += isPinned ? 0 : layout.weights[p];
        } else if (layout.brokers.get(b).receives()) {
          totalBytes += layout.weights[p];
          pinned[b] += isPinned ? layout.weights[p] : 0;
          floors[b] = Math.max(floors[b], Math.max(pinned[b], layout.weights[p]));
        }
      }
    }
    return totalBytes;
  }

  /** If the disks are too full on average, the fullest ones are still relieved. */
  private void findLimits(double totalBytes, double maxUsage) {
    double capacityBytes =
        receivers().mapToDouble(b -> layout.brokers.get(b).capacityBytes()).sum();
    double otherBytes = receivers().mapToDouble(b -> layout.brokers.get(b).otherBytes()).sum();
    double aim =
        Math.max(maxUsage - MARGIN, (totalBytes + otherBytes) / capacityBytes + AVERAGE_MARGIN);
    for (int b : layout.receivers) {
      PlanBroker broker = layout.brokers.get(b);
      scales[b] = broker.capacityBytes() * (layout.receivers.length / capacityBytes);
      double roomBytes = aim * broker.capacityBytes() - broker.otherBytes();
      boolean isTooFull =
          layout.bytes[b] + broker.otherBytes() > Math.max(aim, maxUsage) * broker.capacityBytes();
      limits[b] = isTooFull ? Math.max(0, roomBytes) : Math.max(roomBytes, layout.bytes[b]);
    }
  }

  /** The bytes beyond a broker's share, as if it had the average capacity. */
  double surplus(int broker) {
    return (layout.bytes[broker] - shares[broker]) / scales[broker];
  }

  double toleranceBytes() {
    return toleranceBytes;
  }

  /** The bytes that would give both brokers the same surplus. */
  double evenBytes(int from, int to) {
    return (surplus(from) - surplus(to)) / (1 / scales[from] + 1 / scales[to]);
  }

  /** A broker's capacity, in average capacities. */
  double scale(int broker) {
    return scales[broker];
  }

  boolean isTooFull(int broker) {
    return layout.bytes[broker] > limits[broker];
  }

  /** An empty replica needs room too, because it will grow. */
  boolean hasRoom(int broker, long bytes) {
    return layout.bytes[broker] + bytes < limits[broker] && fits(broker, bytes);
  }

  /** Whether a replica fits at all. Replication matters more than the limit. */
  boolean fits(int broker, long bytes) {
    PlanBroker its = layout.brokers.get(broker);
    return its.capacityBytes() == 0
        || its.otherBytes() + layout.bytes[broker] + bytes
            < its.capacityBytes() - PlanBroker.headroomBytes(its.capacityBytes());
  }

  /** Returns a test of how many bytes may go from one broker to another, for a lesser goal. */
  LongPredicate keepsEven(int from, int to) {
    DoubleSummaryStatistics all = receivers().mapToDouble(this::surplus).summaryStatistics();
    double evenBytes = evenBytes(from, to);
    return bytes -> {
      double left = surplus(from) - bytes / scales[from];
      double got = surplus(to) + bytes / scales[to];
      double spread =
          Math.max(all.getMax(), Math.max(left, got)) - Math.min(all.getMin(), Math.min(left, got));
      return Math.abs(evenBytes - bytes) <= Math.abs(evenBytes) || spread <= toleranceBytes;
    };
  }
}
