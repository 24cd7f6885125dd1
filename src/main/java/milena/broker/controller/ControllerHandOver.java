package milena.broker.controller;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import milena.broker.raft.MetadataLog;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the active controller's role from an impaired node to a healthy one. It is thread-safe,
 * because it must work while the controller's actor waits for a commit.
 */
public final class ControllerHandOver {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  /** The controller commits nothing during an attempt. */
  private static final long RETRY_MS = 5_000;

  /** If the role comes back sooner, the other voters are no better. */
  private static final long REPEAT_MS = 60_000;

  private final int self;
  private final MetadataLog log;
  private final Executor blocking;
  private final LongSupplier clockMs;
  private List<Integer> lost = List.of();
  private boolean isAttempting;
  private long nextAttemptMs = Long.MIN_VALUE;

  public ControllerHandOver(int self, MetadataLog log, Executor blocking, LongSupplier clockMs) {
    this.self = self;
    this.log = log;
    this.blocking = blocking;
    this.clockMs = clockMs;
  }

  /**
   * Call it periodically.
   *
   * @param hasHungDisk whether the metadata log's disk hangs, so that no degradation is committed
   */
  public synchronized void check(int leader, boolean hasHungDisk) {
    if (leader != self) {
      nextAttemptMs = isAttempting ? clockMs.getAsLong() + REPEAT_MS : nextAttemptMs;
      isAttempting = false;
      lost = List.of();
    } else if (hasHungDisk || !lost.isEmpty() || Degradation.affects(log.image(), self)) {
      attempt();
    } else {
      isAttempting = false;
    }
  }

  /**
   * A controller with a lossy link would fence working brokers that it doesn't hear. They don't get
   * the role, because the fault may be theirs.
   */
  public synchronized void onLost(List<Integer> brokers) {
    lost = brokers;
    if (!lost.isEmpty()) {
      attempt();
    }
  }

  private void attempt() {
    ClusterImage image = log.image();
    List<Integer> unheard = lost;
    IntPredicate isSuccessor = id -> id != self && !unheard.contains(id) && isHealthy(image, id);
    if (clockMs.getAsLong() >= nextAttemptMs
        && log.voters().keySet().stream().anyMatch(isSuccessor::test)) {
      LOG.info("Node {} is impaired, so it hands over the controller's role.", self);
      isAttempting = true;
      nextAttemptMs = clockMs.getAsLong() + RETRY_MS;
      blocking.execute(() -> log.handOver(isSuccessor));
    }
  }

  private static boolean isHealthy(ClusterImage image, int node) {
    BrokerImage broker = image.brokers().get(node);
    return image.membership().nodes().containsKey(node)
        && (broker == null || broker.active())
        && !Degradation.affects(image, node);
  }
}
