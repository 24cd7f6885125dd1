package milena.broker.partition;

import java.time.Duration;
import java.util.function.BiConsumer;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Expire;
import milena.broker.partition.PartitionReplica.FlushDue;
import milena.broker.partition.PartitionReplica.Tick;

/**
 * Schedules the messages that a replica sends to itself: write, flush, expire. At most one of each
 * is pending. The replica's actor, which reports their arrival owns this object.
 */
final class ReplicaTimers {
  private static final long NEVER = Long.MAX_VALUE;
  private static final Duration LONGEST = Duration.ofDays(7);
  private static final FlushDue NO_FLUSH = new FlushDue(NEVER);

  private final Recipient<Command> self;
  private final BiConsumer<Duration, Command> later;
  private boolean awaitsWrite;
  private FlushDue pendingFlush = NO_FLUSH;
  private long expiryAtNanos = NEVER;

  /**
   * @param later sends the replica a message after a delay
   */
  ReplicaTimers(Recipient<Command> self, BiConsumer<Duration, Command> later) {
    this.self = self;
    this.later = later;
  }

  /** The delay for a topic's setting, which may be longer than the scheduler allows. */
  static Duration delay(long ms) {
    return Duration.ofMillis(Math.min(ms, LONGEST.toMillis()));
  }

  /** Schedules {@link Tick#WRITE} after the messages that are already queued. */
  void write() {
    if (!awaitsWrite) {
      awaitsWrite = true;
      self.tell(Tick.WRITE);
    }
  }

  void writeArrived() {
    awaitsWrite = false;
  }

  /** Schedules {@link FlushDue}, unless one with at most this delay is pending. */
  void flush(long flushMs) {
    if (flushMs < pendingFlush.afterMs()) {
      pendingFlush = new FlushDue(flushMs);
      later.accept(delay(flushMs), pendingFlush);
    }
  }

  /** Whether this instance is the pending one; see {@link #expiryArrived}. */
  boolean flushArrived(FlushDue due) {
    if (due != pendingFlush) {
      return false;
    }
    pendingFlush = NO_FLUSH;
    return true;
  }

  /**
   * Schedules {@link Tick#TIER} for the end of a backoff. The caller does so once for each backoff.
   */
  void tier(long inMs) {
    later.accept(delay(inMs + 1), Tick.TIER);
  }

  /**
   * Schedules {@link Expire}, unless an earlier one is pending.
   *
   * @param atNanos by {@code System.nanoTime()}; Long.MAX_VALUE for never
   */
  void expire(long atNanos, long nowNanos) {
    if (atNanos < expiryAtNanos) {
      expiryAtNanos = atNanos;
      long inNanos = Math.min(Math.max(atNanos, nowNanos) - nowNanos, LONGEST.toNanos());
      later.accept(Duration.ofNanos(inNanos).plusMillis(1), new Expire(atNanos));
    }
  }

  /**
   * Whether this message is the pending one. Those replaced by an earlier one must be ignored, or
   * each would schedule another.
   */
  boolean expiryArrived(Expire expire) {
    if (expire.atNanos() != expiryAtNanos) {
      return false;
    }
    expiryAtNanos = NEVER;
    return true;
  }
}
