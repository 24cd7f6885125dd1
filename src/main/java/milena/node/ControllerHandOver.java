package milena.node;

import java.util.function.IntPredicate;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.node.actors.NodeCore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the active controller's role from a degraded node to a healthy one. Not thread-safe. */
final class ControllerHandOver {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  /** The controller commits nothing during an attempt. */
  private static final long RETRY_MS = 5_000;

  /** If the role comes back sooner, the other voters are no better. */
  private static final long REPEAT_MS = 60_000;

  private final NodeCore core;
  private boolean isAttempting;
  private long nextAttemptMs = Long.MIN_VALUE;

  ControllerHandOver(NodeCore core) {
    this.core = core;
  }

  /**
   * @param hasHungDisk whether the metadata log's disk hangs, so that no degradation is committed
   */
  void check(ClusterImage image, int leader, boolean hasHungDisk, long nowMs) {
    int self = core.config().nodeId();
    if (leader != self) {
      nextAttemptMs = isAttempting ? nowMs + REPEAT_MS : nextAttemptMs;
      isAttempting = false;
      return;
    }
    IntPredicate isSuccessor = id -> id != self && isHealthy(image, id);
    isAttempting &= hasHungDisk || Degradation.affects(image, self);
    if (nowMs >= nextAttemptMs
        && (hasHungDisk || Degradation.affects(image, self))
        && core.log().voters().keySet().stream().anyMatch(isSuccessor::test)) {
      LOG.info("Node {} is impaired, so it hands over the controller's role.", self);
      isAttempting = true;
      nextAttemptMs = nowMs + RETRY_MS;
      core.forRequests().execute(() -> core.log().handOver(isSuccessor));
    }
  }

  private static boolean isHealthy(ClusterImage image, int node) {
    BrokerImage broker = image.brokers().get(node);
    return image.membership().nodes().containsKey(node)
        && (broker == null || broker.active())
        && !Degradation.affects(image, node);
  }
}
