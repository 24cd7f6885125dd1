package milena.broker.partition;

import akka.actor.typed.ActorRef;
import milena.broker.partition.FetcherCommand.Follow;
import milena.common.TopicIdPartition;

/**
 * A partition that a fetcher fetches: the replica's position, and whether the next request may
 * include it.
 */
final class FetcherPartition {
  private final TopicIdPartition id;
  private final int leaderEpoch;
  private final ActorRef<PartitionReplica.Command> replica;
  private long offset;
  private int lastEpoch;
  private long logStart;

  /** Whether the replica is still processing fetched data. */
  private boolean processing;

  /** The leader's high watermark; MAX_VALUE before it is known. */
  private long highWatermark = Long.MAX_VALUE;

  private long pausedUntilNanos;
  private boolean paused;
  private int failures;

  FetcherPartition(Follow follow) {
    this.id = follow.id();
    this.leaderEpoch = follow.leaderEpoch();
    this.replica = follow.replica();
    this.offset = follow.offset();
    this.lastEpoch = follow.lastEpoch();
    this.logStart = follow.logStart();
  }

  TopicIdPartition id() {
    return id;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  ActorRef<PartitionReplica.Command> replica() {
    return replica;
  }

  long offset() {
    return offset;
  }

  int lastEpoch() {
    return lastEpoch;
  }

  long logStart() {
    return logStart;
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
    return offset >= highWatermark;
  }

  /**
   * The replica has processed the data and reports its position.
   *
   * @return whether the position has changed
   */
  boolean processed(long newOffset, int newLastEpoch, long newLogStart) {
    boolean moved = newOffset != offset || newLastEpoch != lastEpoch || newLogStart != logStart;
    processing = false;
    failures = 0;
    offset = newOffset;
    lastEpoch = newLastEpoch;
    logStart = newLogStart;
    return moved;
  }

  /** Pauses the partition after a failure; the pause doubles with each failure in a row. */
  void pause(long nowNanos, long shortestNanos, long longestNanos) {
    processing = false;
    pauseUntil(nowNanos + Math.min(longestNanos, shortestNanos << Math.min(failures, 20)));
    failures++;
  }

  /** Leaves the partition out of requests until this time. */
  void pauseUntil(long nanos) {
    paused = true;
    pausedUntilNanos = nanos;
  }

  boolean isPaused() {
    return paused;
  }

  long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  void resume() {
    paused = false;
  }
}
