package milena.broker.controller;

import java.util.concurrent.atomic.AtomicLong;
import milena.metadata.decision.RiskyElection;
import milena.metrics.Distribution;

/** Counts what this node's controllers do, in all terms. Thread-safe. */
public final class ControllerCounts {
  private static final long NANOS_PER_MICRO = 1_000;

  private final AtomicLong unclean = new AtomicLong();
  private final AtomicLong lastKnownLeader = new AtomicLong();
  private final AtomicLong eligible = new AtomicLong();
  private final AtomicLong terms = new AtomicLong();
  private final AtomicLong silent = new AtomicLong();
  private final Distribution queued = new Distribution();
  private final Distribution handled = new Distribution();
  private final Distribution committed = new Distribution();

  /**
   * Counts a committed election that may have lost records. Returns how many of its kind there were
   * since the node started, this one included.
   */
  long add(RiskyElection election) {
    return (election.ofLastKnownLeader() ? lastKnownLeader : unclean).incrementAndGet();
  }

  /** The elections that may have lost records. */
  long risky() {
    return unclean.get() + lastKnownLeader.get();
  }

  /** Counts committed elections of eligible replicas, which have all records (KIP-966). */
  void addEligible(long elections) {
    eligible.addAndGet(elections);
  }

  long eligible() {
    return eligible.get();
  }

  /** This node has become the active controller. */
  void addTerm() {
    terms.incrementAndGet();
  }

  long terms() {
    return terms.get();
  }

  /** Counts brokers that are fenced since their heartbeats stay away. */
  void addSilent(int brokers) {
    silent.addAndGet(brokers);
  }

  long silent() {
    return silent.get();
  }

  /** A command has waited so long for the controller. */
  void queued(long nanos) {
    queued.record(nanos / NANOS_PER_MICRO);
  }

  /** The controller has decided on a command. */
  void handled(long nanos) {
    handled.record(nanos / NANOS_PER_MICRO);
  }

  /** Events are in the metadata log. */
  void committed(long nanos) {
    committed.record(nanos / NANOS_PER_MICRO);
  }

  /** Microseconds that commands have waited for the controller. */
  Distribution queueTimes() {
    return queued;
  }

  /** Microseconds that the controller has taken for commands. */
  Distribution handlingTimes() {
    return handled;
  }

  /** Microseconds that commits have taken. */
  public Distribution commitTimes() {
    return committed;
  }
}
