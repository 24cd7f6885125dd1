package milena.http.console;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Caches the size of every topic. The brokers are queried on demand, at most once in ten seconds.
 */
final class DiskUse {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A first page comes without sizes rather than late. */
  private static final long TIMEOUT_MS = 100;

  private final ClusterAccess cluster;
  private final Executor executor;
  private final LongSupplier nanos;
  private volatile Map<String, Long> known = Map.of();
  private CompletableFuture<?> refresh;
  private long refreshedNanos;

  /**
   * @param cluster without limits; callers check whether their user may see sizes
   */
  DiskUse(ClusterAccess cluster, Executor executor, LongSupplier nanos) {
    this.cluster = cluster;
    this.executor = executor;
    this.nanos = nanos;
  }

  /** The bytes of one copy of each topic, as far as they are known. */
  Map<String, Long> byTopic() {
    current().completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    return known;
  }

  private synchronized CompletableFuture<Object> current() {
    long now = nanos.getAsLong();
    if (refresh == null || refresh.isDone() && now - refreshedNanos > FRESH_NANOS) {
      refreshedNanos = now;
      refresh = CompletableFuture.runAsync(() -> known = read(), executor);
    }
    return refresh.handle((done, failure) -> null);
  }

  private Map<String, Long> read() {
    return Replicas.byTopic(
        Replicas.sizes(
            BrokerQueries.directories(cluster, BrokerQueries.live(cluster.image()), null)));
  }
}
