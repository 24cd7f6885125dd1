package milena.kafka.api.data;

import milena.broker.reading.ReadResult.Loading;
import milena.metrics.RecentRate;
import milena.quota.RequestQuota;

/**
 * Measures how one consumer reads a partition. Times are milliseconds of a monotonic clock. This
 * class is thread-safe.
 */
final class ConsumerMeter {
  private static final long NEVER = -1;

  private final long sinceMs;
  private final RecentRate reads;
  private final RecentRate writes;
  private final RecentRate fetches;
  private final RecentRate pauses;
  private final Waits disk;
  private final Waits store;
  private volatile long requestedMs;

  private long bytesRead;
  private long bytesWritten;
  private long logBytes = NEVER;
  private long responses;

  /** The offset after the last record that the client got. */
  private long nextOffset = NEVER;

  private long pausedMs;

  /** The quota of the last response, which asks the client to pause. */
  private RequestQuota quota = RequestQuota.NONE;

  private long responseMs;

  ConsumerMeter(long nowMs) {
    this.sinceMs = nowMs;
    this.reads = new RecentRate(0, nowMs);
    this.writes = new RecentRate(0, nowMs);
    this.fetches = new RecentRate(0, nowMs);
    this.pauses = new RecentRate(0, nowMs);
    this.disk = new Waits(nowMs);
    this.store = new Waits(nowMs);
  }

  long requestedMs() {
    return requestedMs;
  }

  void requested(long nowMs) {
    requestedMs = nowMs;
  }

  /** Notes that the consumer waits for its next records to be loaded. */
  synchronized void waits(Loading cause, long nowMs) {
    (cause == Loading.FROM_DISK ? disk : store).begin(nowMs);
  }

  /**
   * The client gets a response.
   *
   * @param bytes 0 if its quota holds the records back
   * @param next the offset after them
   * @param by tells how long the client must pause after it
   */
  synchronized void responded(long bytes, long next, RequestQuota by, long nowMs) {
    pausedMs += pausedSince(nowMs);
    disk.end(nowMs);
    store.end(nowMs);
    quota = by;
    responseMs = nowMs;
    bytesRead += bytes;
    if (bytes > 0) {
      responses++;
      nextOffset = next;
    }
  }

  private long pausedSince(long nowMs) {
    return Math.min(quota.pauseMs(), nowMs - responseMs);
  }

  /** The share of the records between two offsets that the client has got already, in percent. */
  synchronized long inHandPercent(long from, long end) {
    return 100 * Math.max(0, Math.min(nextOffset, end) - from) / Math.max(1, end - from);
  }

  /**
   * Returns the statistics of about the last 30 seconds. See {@link ConsumerStats} for the
   * parameters.
   *
   * @param size the log's size; deletions between two calls hide writes
   */
  synchronized ConsumerStats pace(
      int leader, long size, long recordMs, long inHandPercent, long nowMs) {
    bytesWritten += logBytes == NEVER ? 0 : Math.max(0, size - logBytes);
    logBytes = size;
    return new ConsumerStats(
        leader,
        recordMs,
        nowMs - sinceMs,
        (long) reads.perSecond(bytesRead, nowMs),
        (long) writes.perSecond(bytesWritten, nowMs),
        roundMs(fetches.perSecond(responses, nowMs)),
        percent(pauses.perSecond(pausedMs + pausedSince(nowMs), nowMs)),
        disk.percentOfTime(nowMs),
        inHandPercent,
        store.percentOfTime(nowMs));
  }

  private static long roundMs(double perSecond) {
    return perSecond == 0 ? 0 : Math.max(1, Math.round(1000 / perSecond));
  }

  private static long percent(double msPerSecond) {
    return Math.min(100, Math.round(msPerSecond / 10));
  }

  /** The waits for one cause. Each lasts until the client gets records. */
  private static final class Waits {
    private final RecentRate rate;
    private long endedMs;
    private long sinceMs = NEVER;

    Waits(long nowMs) {
      this.rate = new RecentRate(0, nowMs);
    }

    void begin(long nowMs) {
      if (sinceMs == NEVER) {
        sinceMs = nowMs;
      }
    }

    void end(long nowMs) {
      endedMs = totalMs(nowMs);
      sinceMs = NEVER;
    }

    long percentOfTime(long nowMs) {
      return percent(rate.perSecond(totalMs(nowMs), nowMs));
    }

    private long totalMs(long nowMs) {
      return endedMs + (sinceMs == NEVER ? 0 : nowMs - sinceMs);
    }
  }
}
