package milena.tiering.runtime.cache;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.RecentQuantiles;
import milena.metrics.RecentRate;
import milena.metrics.Samples;

/**
 * Measures downloads from remote storage, under Kafka's metric names. This class is thread-safe.
 */
public final class ReadMeters {
  private static final String POOL = "RemoteStorageThreadPool";
  private static final String GROUP = "kafka.log.remote";

  private static final Family QUEUE =
      Family.gauge(
          GROUP,
          POOL,
          "RemoteLogReaderTaskQueueSize",
          "Downloads from remote storage that wait for a thread.");
  private static final Family IDLE =
      Family.gauge(
          GROUP,
          POOL,
          "RemoteLogReaderAvgIdlePercent",
          "Idle fraction of the download threads, 0 to 1.");
  private static final Family LOADS =
      Family.summary(
          GROUP,
          "RemoteLogManager",
          "RemoteLogReaderFetchRateAndTimeMs",
          "Latency of a download from remote storage, in milliseconds.");
  private static final Family FETCHES_EXPIRED =
      Family.counter(
          "kafka.server",
          "DelayedRemoteFetchMetrics",
          "ExpiresPerSec",
          "Fetches that expired while waiting for remote storage.");
  private static final Family SEARCHES_EXPIRED =
      Family.counter(
          "kafka.server",
          "DelayedRemoteListOffsetsMetrics",
          "ExpiresPerSec",
          "Offset lookups by timestamp that expired while waiting for remote storage.");
  private static final Family THROTTLE_AVG = throttleTime("avg", "Mean");
  private static final Family THROTTLE_MAX = throttleTime("max", "Longest");
  private static final Family CACHE =
      Family.own(
          Kind.GAUGE, "milena_tier_cache_bytes", "Bytes of remote segments cached on this disk.");

  private final LongSupplier clockMs;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();
  private final LongAdder busyMicros = new LongAdder();
  private final RecentRate busy;
  private final Distribution loadMicros = new Distribution();
  private final RecentQuantiles loads = new RecentQuantiles(1000, loadMicros);
  private final Distribution throttleMs = new Distribution();
  private final RecentQuantiles throttles = new RecentQuantiles(1, throttleMs);
  private final LongAdder fetchesExpired = new LongAdder();
  private final LongAdder searchesExpired = new LongAdder();

  ReadMeters(LongSupplier clockMs) {
    this.clockMs = clockMs;
    this.busy = new RecentRate(0, clockMs.getAsLong());
  }

  private static Family throttleTime(String kind, String word) {
    return Family.attribute(
        Kind.GAUGE,
        "kafka_server_remotelogmanager_remote_fetch_throttle_time_" + kind,
        "kafka.server",
        "RemoteLogManager",
        "remote-fetch-throttle-time-" + kind,
        word + " time in milliseconds that the quota has throttled a download.");
  }

  public void fetchExpired() {
    fetchesExpired.increment();
  }

  public void searchExpired() {
    searchesExpired.increment();
  }

  void throttled(long waitMs) {
    throttleMs.record(waitMs);
  }

  /** Wraps a download, which counts as queued until it runs. */
  Runnable measured(Runnable load) {
    waiting.incrementAndGet();
    return () -> {
      waiting.decrementAndGet();
      running.incrementAndGet();
      long beganNanos = System.nanoTime();
      try {
        load.run();
      } finally {
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beganNanos);
        loadMicros.record(micros);
        busyMicros.add(micros);
        running.decrementAndGet();
      }
    };
  }

  void read(Samples samples, int threads, long cacheBytes) {
    long nowMs = clockMs.getAsLong();
    // A download counts when it ends, so those that hang would look like idleness.
    double busyThreads = Math.max(running.get(), busy.perSecond(busyMicros.sum(), nowMs) / 1e6);
    RecentQuantiles.Values throttled = throttles.read(nowMs);
    samples.add(QUEUE, waiting.get());
    samples.add(IDLE, Math.max(0, 1 - busyThreads / threads));
    samples.add(LOADS, loads);
    samples.add(FETCHES_EXPIRED, fetchesExpired.sum());
    samples.add(SEARCHES_EXPIRED, searchesExpired.sum());
    samples.add(THROTTLE_AVG, throttled.mean());
    samples.add(THROTTLE_MAX, throttled.quantile(1));
    samples.add(CACHE, cacheBytes);
  }
}
