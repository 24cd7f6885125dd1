package milena.node;

import java.util.concurrent.CompletableFuture;
import milena.metrics.Family;

/**
 * Tracks the lifecycle phase of a run, and whether the cluster has removed the run. The first
 * caller of {@link #beginEnd} performs the shutdown, and the others wait. This class is
 * thread-safe.
 */
final class RunState {
  static final Family BROKER_STATE =
      Family.gauge(
          "kafka.server",
          "KafkaServer",
          "BrokerState",
          "0 not running, 1 starting, 3 running, 6 handing over its partitions.");

  private enum Phase {
    STARTING,
    RUNNING,
    ENDING,
    ENDED
  }

  /** The reaction to the cluster's removal of a run. */
  enum Removal {
    /** Nothing: it is known, or the run is ending. */
    IGNORED,
    /** Fail the start. */
    WHILE_STARTING,
    /** End the run. */
    WHILE_RUNNING
  }

  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private Phase phase = Phase.STARTING;
  private boolean isRemoved;

  /** Marks the run as started; false if the cluster has removed it meanwhile. */
  synchronized boolean started() {
    if (isRemoved) {
      return false;
    }
    phase = Phase.RUNNING;
    return true;
  }

  synchronized boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  /** The state as a number of Kafka's {@code BrokerState}. */
  synchronized int number() {
    return switch (phase) {
      case STARTING -> 1;
      case RUNNING -> 3;
      case ENDING -> 6;
      case ENDED -> 0;
    };
  }

  /** Whether the caller must end the run; if not, it calls {@link #awaitEnd}. */
  synchronized boolean beginEnd() {
    boolean first = phase == Phase.STARTING || phase == Phase.RUNNING;
    if (first) {
      phase = Phase.ENDING;
    }
    return first;
  }

  /** Marks the run as ended. Returns {@code clean}. */
  boolean ended(boolean clean) {
    synchronized (this) {
      phase = Phase.ENDED;
    }
    end.complete(clean);
    return clean;
  }

  /** Waits for the end; returns whether it was clean. */
  boolean awaitEnd() {
    return end.join();
  }

  /** The cluster has removed this run. */
  synchronized Removal removed() {
    if (phase == Phase.ENDING || phase == Phase.ENDED || isRemoved) {
      return Removal.IGNORED;
    }
    isRemoved = true;
    return phase == Phase.STARTING ? Removal.WHILE_STARTING : Removal.WHILE_RUNNING;
  }

  /** Whether the cluster has removed this run. */
  synchronized boolean isRemoved() {
    return isRemoved;
  }

  @Override
  public synchronized String toString() {
    return phase.toString();
  }
}
