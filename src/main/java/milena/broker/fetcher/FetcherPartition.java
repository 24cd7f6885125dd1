package milena.broker.fetcher;

import java.util.concurrent.TimeUnit;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.Recipient;
import milena.common.Backoff;
import milena.common.TopicIdPartition;

/**
 * Tracks one partition of a fetcher: the replica's fetch position, and whether the next request may
 * include it.
 */
final class FetcherPartition {

  private final Recipient<PartitionReplica.Command> replica;
  private Position position;

  /** Whether the replica is still processing fetched data. */
  private boolean processing;

  /** The leader's high watermark; MAX_VALUE before it is known. */
  private long highWatermark = Long.MAX_VALUE;

  private long pausedUntilNanos;
  private boolean paused;
  private int failures;

  FetcherPartition(Follow follow) {
    this.replica = follow.replica();
    this.position = follow.position();
  }

  TopicIdPartition id() {
    return position.id();
  }

  Recipient<PartitionReplica.Command> replica() {
    return replica;
  }

  Position position() {
    return position;
  }

  boolean isProcessing() {
    return processing;
  }

  /** The replica begins to process fetched data. */
  void startProcessing(long leadersHighWatermark) {
    processing = true;
    highWatermark = leadersHighWatermark;
  }

  /** Whether the replica has all committed records, as an in-sync replica has. */
  boolean isCaughtUp() {
    return position.offset() >= highWatermark;
  }

  /**
   * The replica has processed the data and reports its position.
   *
   * @return whether the position has changed
   */
  boolean processed(Position now) {
    boolean moved = !now.equals(position);
    processing = false;
    failures = 0;
    position = now;
    return moved;
  }

  /** Pauses the partition after a failure; the pause doubles with each failure in a row. */
  void pause(long nowNanos, Backoff backoffMs) {
    processing = false;
    pauseUntil(nowNanos + TimeUnit.MILLISECONDS.toNanos(backoffMs.afterFailures(++failures)));
  }

  /** Leaves the partition out of requests until this time. */
  void pauseUntil(long nanos) {
    paused = true;
    pausedUntilNanos = nanos;
  }

  long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  boolean isPaused() {
    return paused;
  }

  /** Ends the pause if it is over; false if there is none, or it goes on. */
  boolean resume(long nowNanos) {
    boolean isOver = paused && pausedUntilNanos - nowNanos <= 0;
    paused &= !isOver;
    return isOver;
  }
}
