package milena.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds items until an offset reaches their target, like Kafka's purgatory. It completes acks=all
 * appends when the high watermark passes their last record, a coordinator's or controller's
 * responses when their events are committed. Items complete in the order of their targets; equal
 * targets complete in the order of their arrival.
 *
 * <p>Adding at the end, as appends do, and completing at the front take constant time and allocate
 * one small object.
 */
public final class DeferredUntil<T> {
  private record Deferred<T>(long target, long deadline, T item) {}

  private final Deque<Deferred<T>> waiting = new ArrayDeque<>();
  private long earliestDeadline = Long.MAX_VALUE;

  /**
   * Keeps {@code item} until {@link #reached} is called with {@code target} or more.
   *
   * @param deadline in the unit of {@link #expire}; Long.MAX_VALUE for none
   */
  public void add(long target, long deadline, T item) {
    Deferred<T> added = new Deferred<>(target, deadline, item);
    if (waiting.isEmpty() || waiting.peekLast().target() <= target) {
      waiting.addLast(added);
    } else {
      insert(added);
    }
    earliestDeadline = Math.min(earliestDeadline, deadline);
  }

  /**
   * Inserts a target below the last one. This is rare: it takes a repeated append of an older
   * batch.
   */
  private void insert(Deferred<T> added) {
    Deque<Deferred<T>> above = new ArrayDeque<>();
    while (!waiting.isEmpty() && waiting.peekLast().target() > added.target()) {
      above.addFirst(waiting.removeLast());
    }
    waiting.addLast(added);
    waiting.addAll(above);
  }

  /** Completes all items with a target at or below {@code offset}. */
  public void reached(long offset, Consumer<? super T> complete) {
    while (!waiting.isEmpty() && waiting.peekFirst().target() <= offset) {
      complete.accept(waiting.removeFirst().item());
    }
    if (waiting.isEmpty()) {
      earliestDeadline = Long.MAX_VALUE;
    }
  }

  /** Removes the items past their deadline and passes them to {@code giveUp}, in order. */
  public void expire(long now, Consumer<? super T> giveUp) {
    if (now < earliestDeadline) {
      return;
    }
    List<T> expired = new ArrayList<>();
    earliestDeadline = Long.MAX_VALUE;
    for (Iterator<Deferred<T>> all = waiting.iterator(); all.hasNext(); ) {
      Deferred<T> deferred = all.next();
      if (deferred.deadline() <= now) {
        all.remove();
        expired.add(deferred.item());
      } else {
        earliestDeadline = Math.min(earliestDeadline, deferred.deadline());
      }
    }
    expired.forEach(giveUp);
  }

  /** Removes all items and passes them to {@code giveUp}, in order. */
  public void abandon(Consumer<? super T> giveUp) {
    List<T> all = new ArrayList<>(waiting.size());
    waiting.forEach(deferred -> all.add(deferred.item()));
    waiting.clear();
    earliestDeadline = Long.MAX_VALUE;
    all.forEach(giveUp);
  }

  /**
   * A lower bound of all deadlines; Long.MAX_VALUE when none is set. Completed items may leave it
   * too early, never too late.
   */
  public long earliestDeadline() {
    return earliestDeadline;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public int size() {
    return waiting.size();
  }
}
