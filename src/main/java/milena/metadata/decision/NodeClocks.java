package milena.metadata.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.metadata.ClusterImage;

/**
 * Estimates the time from the system clocks that the nodes announce, so that a broker can notice
 * that its own is ahead. Each controller has an instance in memory. {@code nowMs} is monotonic.
 */
public final class NodeClocks {
  /** How long a new controller waits for a second node's announcement. */
  static final long WAIT_MS = 3_000;

  private final Map<Integer, Long> offsetsMs = new HashMap<>();
  private final long startedMs;

  public NodeClocks(long nowMs) {
    this.startedMs = nowMs;
  }

  public void announced(int nodeId, long wallMs, long nowMs) {
    offsetsMs.put(nodeId, wallMs - nowMs);
  }

  /**
   * Returns the latest time that a majority of the clocks has reached; 0 if there is only one
   * clock, and -1 if another is still expected.
   */
  public long clusterTimeMs(ClusterImage image, long nowMs) {
    Set<Integer> running = image.membership().nodes().keySet();
    offsetsMs.keySet().retainAll(running);
    if (offsetsMs.size() < 2) {
      boolean hasOthers = running.size() > 1 || image.brokers().size() > 1;
      return hasOthers && nowMs - startedMs < WAIT_MS ? -1 : 0;
    }
    return nowMs + offsetsMs.values().stream().sorted().toList().get((offsetsMs.size() - 1) / 2);
  }
}
