package milena.broker.fetcher;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.throttle.ReplicationThrottle;
import milena.client.FetcherSession;
import milena.common.Backoff;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Tracks the partitions that a {@link ReplicaFetcher} fetches, and builds their part of the next
 * request. A partition is active, paused, or its replica is processing fetched data; the next
 * request waits until no replica is processing.
 */
final class FetcherPartitions {
  /** The shortest pause of a partition. */
  static final long SHORTEST_PAUSE_MS = 20;

  private final Map<TopicIdPartition, FetcherPartition> all = new HashMap<>();

  /** Partitions whose position the leader doesn't know yet. */
  private final Map<TopicIdPartition, FetcherPartition> changed = new LinkedHashMap<>();

  private final FetcherSession session = new FetcherSession();
  private final Backoff backoffMs;
  private int processing;
  private int paused;

  /** When {@link #resume} next looks at the partitions; valid while one is paused. */
  private long resumeAtNanos;

  /**
   * @param backoffMs the longest pause of a partition whose fetches fail
   */
  FetcherPartitions(long backoffMs) {
    this.backoffMs = new Backoff(SHORTEST_PAUSE_MS, Math.max(backoffMs, SHORTEST_PAUSE_MS));
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  int size() {
    return all.size();
  }

  /** Whether a replica is still processing fetched data. */
  boolean isAnyProcessing() {
    return processing > 0;
  }

  /** Whether a partition is not paused. */
  boolean isAnyActive() {
    return all.size() > paused;
  }

  boolean isAnyPaused() {
    return paused > 0;
  }

  /** Whether the next request has a changed position. */
  boolean isAnyChanged() {
    return !changed.isEmpty();
  }

  /** Adds a partition, or replaces it with its new position. */
  void add(Follow follow) {
    remove(follow.position().id());
    FetcherPartition partition = new FetcherPartition(follow);
    all.put(partition.id(), partition);
    changed.put(partition.id(), partition);
  }

  void remove(TopicIdPartition id) {
    FetcherPartition before = all.remove(id);
    if (before != null) {
      changed.remove(id);
      session.remove(id);
      if (before.isProcessing()) {
        processing--;
      }
      if (before.isPaused()) {
        paused--;
      }
    }
  }

  /** Adds the partitions to the next request. */
  void fill(FetchRequestData request, int maxBytes) {
    if (session.isNew()) {
      for (FetcherPartition partition : all.values()) {
        if (!partition.isPaused()) {
          changed.put(partition.id(), partition);
        }
      }
    }
    session.fill(request, changed.keySet(), id -> message(changed.get(id).position(), maxBytes));
    changed.clear();
  }

  private static FetchPartition message(Position position, int maxBytes) {
    return new FetchPartition()
        .setPartition(position.id().partition())
        .setCurrentLeaderEpoch(position.leaderEpoch())
        .setFetchOffset(position.offset())
        .setLastFetchedEpoch(position.lastEpoch())
        .setLogStartOffset(position.logStart())
        .setPartitionMaxBytes(maxBytes);
  }

  void responded(FetchResponseData response) {
    session.responded(response);
  }

  /**
   * The leader has dropped the session; the next request starts a new one. False when there was no
   * session.
   */
  boolean sessionLost() {
    boolean wasKnown = !session.isNew();
    session.restart();
    return wasKnown;
  }

  /** The connection was closed, so the result of the last request is unknown. */
  void disconnected() {
    session.restart();
  }

  /**
   * The partition that fetched data belongs to; null when the data is outdated, because the
   * partition has changed since and is about to be fetched again.
   */
  FetcherPartition awaiting(TopicIdPartition id) {
    FetcherPartition partition = all.get(id);
    return partition == null || partition.isPaused() || changed.containsKey(id) ? null : partition;
  }

  /** The replica begins to process fetched data. */
  void startProcessing(FetcherPartition partition, long leadersHighWatermark) {
    partition.startProcessing(leadersHighWatermark);
    processing++;
  }

  /** The replica has processed the data; false for another leader epoch. */
  boolean processed(Position processed) {
    FetcherPartition partition = processing(processed.id(), processed.leaderEpoch());
    if (partition == null) {
      return false;
    }
    processing--;
    if (partition.processed(processed)) {
      changed.put(partition.id(), partition);
    }
    return true;
  }

  /**
   * The replica could not use the data, so the partition is paused; false for another leader epoch.
   */
  boolean rejected(Rejected rejected, long nowNanos) {
    FetcherPartition partition = processing(rejected.id(), rejected.leaderEpoch());
    if (partition == null) {
      return false;
    }
    processing--;
    pause(partition, nowNanos);
    return true;
  }

  private FetcherPartition processing(TopicIdPartition id, int leaderEpoch) {
    FetcherPartition partition = all.get(id);
    return partition != null
            && partition.position().leaderEpoch() == leaderEpoch
            && partition.isProcessing()
        ? partition
        : null;
  }

  /** Pauses a partition after a failure; the pause doubles with each failure in a row. */
  void pause(FetcherPartition partition, long nowNanos) {
    partition.pause(nowNanos, backoffMs);
    exclude(partition);
  }

  /** Pauses a partition briefly, because the last response had no room for it. */
  void postpone(FetcherPartition partition, long nowNanos) {
    partition.pauseUntil(nowNanos + TimeUnit.MILLISECONDS.toNanos(SHORTEST_PAUSE_MS));
    exclude(partition);
  }

  /**
   * Pauses the throttled partitions that are not caught up, while the node exceeds its replication
   * quota.
   */
  void throttle(ReplicationThrottle throttle, long nowNanos) {
    long waitMs = throttle.waitMs();
    if (waitMs > 0) {
      for (FetcherPartition partition : all.values()) {
        if (!partition.isPaused() && !partition.isCaughtUp() && throttle.covers(partition.id())) {
          partition.pauseUntil(nowNanos + TimeUnit.MILLISECONDS.toNanos(waitMs));
          exclude(partition);
        }
      }
    }
  }

  private void exclude(FetcherPartition partition) {
    if (paused++ == 0 || partition.pausedUntilNanos() - resumeAtNanos < 0) {
      resumeAtNanos = partition.pausedUntilNanos();
    }
    changed.remove(partition.id());
    session.remove(partition.id());
  }

  /** The time until a paused partition is due; MAX_VALUE if none is paused. */
  long msUntilResume(long nowNanos) {
    return paused == 0
        ? Long.MAX_VALUE
        : TimeUnit.NANOSECONDS.toMillis(Math.max(0, resumeAtNanos - nowNanos)) + 1;
  }

  /** Resumes the partitions whose pause is over. */
  void resume(long nowNanos) {
    if (paused == 0 || resumeAtNanos - nowNanos > 0) {
      return;
    }
    long restNanos = Long.MAX_VALUE;
    for (FetcherPartition partition : all.values()) {
      if (partition.resume(nowNanos)) {
        paused--;
        changed.put(partition.id(), partition);
      } else if (partition.isPaused()) {
        restNanos = Math.min(restNanos, partition.pausedUntilNanos() - nowNanos);
      }
    }
    // Pauses that end close together share one pass over all partitions.
    resumeAtNanos =
        nowNanos + Math.max(restNanos, TimeUnit.MILLISECONDS.toNanos(SHORTEST_PAUSE_MS));
  }
}
