package milena.node.tier;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.tier.cache.TierCache;
import milena.common.Problems;
import milena.common.config.TierConfig;
import milena.threads.Threads;
import org.apache.kafka.common.utils.Time;

/**
 * A broker's cache of stored records, with its settings in force and its threads, which exist only
 * while there is work. Thread-safe.
 */
public final class NodeCache {
  private final ThreadPoolExecutor threads;
  private final TierCache cache;
  private volatile TierConfig.Reading limits;

  /**
   * @param directories the broker's log directories, which it has locked
   */
  public NodeCache(
      NodeStore store,
      TierConfig.Reading first,
      List<ReplicaDirectory> directories,
      Problems problems) {
    this.limits = first;
    this.threads =
        Threads.pool(
            first.threads(),
            Integer.MAX_VALUE, // the cache bounds its loads
            Threads.numbered("milena-" + problems.nodeId() + "-tier-read"));
    threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after the stop
    this.cache =
        new TierCache(
            new TierCache.Setup(
                store.segments(),
                () -> limits,
                () ->
                    directories.stream()
                        .filter(ReplicaDirectory::isOnline)
                        .map(ReplicaDirectory::path)
                        .toList(),
                threads,
                CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, threads),
                Time.SYSTEM::hiResClockMs,
                problems));
  }

  public TierCache cache() {
    return cache;
  }

  /** Applies the settings that may change while the node runs. */
  public synchronized void change(TierConfig.Reading now) {
    limits = now;
    Threads.resize(threads, now.threads());
  }

  /** Drops the loads that wait. Those that run end by themselves: a store takes no interrupt. */
  public void stop() {
    threads.shutdown();
    threads.getQueue().clear();
  }
}
