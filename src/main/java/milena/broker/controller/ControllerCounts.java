package milena.broker.controller;

import java.util.concurrent.atomic.LongAdder;
import milena.metrics.Distribution;

/**
 * Counts the elections, fencings and latencies of this node's controllers, over all terms.
 * Thread-safe.
 */
public final class ControllerCounts {

  /** Committed elections of replicas that were neither in sync nor the last known leader. */
  final LongAdder unclean = new LongAdder();

  /** Committed elections of last known leaders, which may have lost records, too. */
  final LongAdder lastKnownLeader = new LongAdder();

  /** Committed elections of eligible replicas, which have all records (KIP-966). */
  final LongAdder eligible = new LongAdder();

  /** How often this node has become the active controller. */
  final LongAdder terms = new LongAdder();

  /** Brokers that were fenced since their heartbeats timed out. */
  final LongAdder silent = new LongAdder();

  /** How long commands have waited for the controller. */
  final Distribution queueMicros = new Distribution();

  /** How long the controller has taken to decide on commands. */
  final Distribution handlingMicros = new Distribution();

  final Distribution commitMicros = new Distribution();

  /** Microseconds that commits have taken. */
  public Distribution commitTimes() {
    return commitMicros;
  }
}
