package milena.tiering.runtime;

import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;

/**
 * Owns the thread pools in which a node calls remote storage. Each kind of work has its own pool,
 * so that listings, deletions and downloads don't wait behind uploads. Threads exist only while
 * there is work. The queues have no limit, because each caller limits its own pending tasks.
 *
 * @param uploads runs segment uploads
 * @param listings runs the leaders' other tasks, such as listings and deletions
 * @param downloads fills the chunk cache
 * @param upkeep uploads metadata and committed offsets, and deletes the objects of deleted topics
 * @param probe checks that the configured remote storage belongs to this cluster
 */
public record TierThreads(
    ThreadPoolExecutor uploads,
    ThreadPoolExecutor listings,
    ThreadPoolExecutor downloads,
    ThreadPoolExecutor upkeep,
    ThreadPoolExecutor probe) {
  /** Creates pools of one thread each. */
  public TierThreads(int nodeId) {
    this(
        pool(nodeId, "copy"),
        pool(nodeId, "list"),
        pool(nodeId, "read"),
        pool(nodeId, "upkeep"),
        pool(nodeId, "probe"));
  }

  private static ThreadPoolExecutor pool(int nodeId, String job) {
    ThreadPoolExecutor pool =
        Threads.pool(
            1, Integer.MAX_VALUE, ThreadFactories.numbered("milena-" + nodeId + "-tier-" + job));
    pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after the stop
    return pool;
  }

  /**
   * Drops the queued downloads and lets idle threads exit. Running calls are neither awaited nor
   * interrupted, because an interrupt would close the segment file that they read.
   */
  public void stop() {
    List.of(uploads, listings, downloads, upkeep, probe).forEach(ThreadPoolExecutor::shutdown);
    downloads.getQueue().clear();
  }
}
