package milena.metadata;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * Holds what a broker's heartbeat says about how safely it stores acknowledged records.
 *
 * @param minInSync its static {@code min.insync.replicas}
 * @param generations of its log directories that have had an fsync promise in this run
 */
public record DurabilityReport(int minInSync, List<Generation> generations) {
  private static final String MIN_IN_SYNC = "min.insync.replicas";

  /** A counter that a log directory has fsynced. A snapshot has a lower one. */
  public record Generation(Uuid directory, long number) {}

  public DurabilityReport {
    generations = List.copyOf(generations);
  }

  /** The static {@code min.insync.replicas} that a broker has last reported. */
  public static OptionalInt minInSyncOf(ClusterImage image, int brokerId) {
    String reported = HiddenConfig.minInSync(brokerId).in(image).get(MIN_IN_SYNC);
    return reported == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(reported));
  }

  /** The entries of {@link HiddenConfig#minInSync}. */
  public Map<String, String> minInSyncEntries() {
    return Map.of(MIN_IN_SYNC, Integer.toString(minInSync));
  }
}
