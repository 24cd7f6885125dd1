package milena.streams.engine;

import akka.Done;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.streams.core.Position;

/**
 * Tracks the committers and transactional sinks that hold a source's offsets, each with a lease.
 * Before its group rebalances, the source recalls all leases; a sink returns its lease when it has
 * committed. So no transaction has offsets of partitions that another member reads. It is owned by
 * the session's actor.
 */
final class SourceLeases {
  /** A committer or a transactional sink. Called on any thread. */
  interface Holder {
    /**
     * The sink may take the source's records.
     *
     * @param isCurrent whether an offset belongs to the present assignment; records with others are
     *     read by another member; thread-safe
     */
    void granted(Predicate<Position> isCurrent);

    /** The sink must end its transaction and return the lease. */
    void recalled();
  }

  private final Predicate<Position> isCurrent;
  private final Set<Holder> holders = new HashSet<>();
  private final Set<Holder> waiting = new LinkedHashSet<>();

  /** Completes when all leases are returned; null unless they are recalled. */
  private CompletableFuture<Done> returned;

  private boolean hasSinkEnded;

  SourceLeases(Predicate<Position> isCurrent) {
    this.isCurrent = isCurrent;
  }

  /** Grants a lease, now or after the rebalance. */
  void request(Holder holder) {
    hasSinkEnded = false;
    if (returned == null) {
      holders.add(holder);
      holder.granted(isCurrent);
    } else {
      waiting.add(holder);
    }
  }

  /**
   * @param hasEnded whether the sink takes no more records
   */
  void giveBack(Holder holder, boolean hasEnded) {
    waiting.remove(holder);
    holders.remove(holder);
    hasSinkEnded |= hasEnded;
    completeIfReturned();
  }

  /** Recalls all leases and grants no more until {@link #resume}. */
  CompletionStage<Done> recall() {
    if (returned == null) {
      returned = new CompletableFuture<>();
      holders.forEach(Holder::recalled);
    }
    completeIfReturned();
    return returned;
  }

  /** Makes the sinks commit what they have, without holding their next leases back. */
  void flush() {
    if (returned == null) {
      holders.forEach(Holder::recalled);
    }
  }

  boolean areReturned() {
    return holders.isEmpty();
  }

  /** Whether a sink holds a lease or waits for one. */
  boolean areWanted() {
    return !holders.isEmpty() || !waiting.isEmpty();
  }

  /** Whether all sinks of the source have ended, so that no offset is left to commit. */
  boolean areOver() {
    return hasSinkEnded && !areWanted();
  }

  /** Grants leases again, since the partitions are assigned. */
  void resume() {
    returned = null;
    Set<Holder> next = Set.copyOf(waiting);
    waiting.clear();
    next.forEach(this::request);
  }

  private void completeIfReturned() {
    if (returned != null && holders.isEmpty()) {
      returned.complete(Done.getInstance());
    }
  }
}
