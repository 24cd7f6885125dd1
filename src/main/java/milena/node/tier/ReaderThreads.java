package milena.node.tier;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.IntSupplier;
import milena.broker.dispatch.IdleThreads;

/** The threads that read from the store. They exist only while there is work. Thread-safe. */
public final class ReaderThreads implements Executor {
  private final IntSupplier count;
  private final ThreadPoolExecutor threads;

  /**
   * @param count how many may run now
   */
  public ReaderThreads(int nodeId, IntSupplier count) {
    this.count = count;
    this.threads =
        IdleThreads.pool(
            1,
            Integer.MAX_VALUE, // the cache bounds its loads
            new DefaultThreadFactory("milena-" + nodeId + "-tier-read", true));
    threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after the stop
  }

  @Override
  public synchronized void execute(Runnable load) {
    int wanted = count.getAsInt();
    if (wanted != threads.getCorePoolSize()) {
      threads.setMaximumPoolSize(Math.max(wanted, threads.getCorePoolSize()));
      threads.setCorePoolSize(wanted);
      threads.setMaximumPoolSize(wanted);
    }
    threads.execute(load);
  }

  /** Drops the loads that wait. Those that run end by themselves: a store takes no interrupt. */
  public void stop() {
    threads.shutdown();
    threads.getQueue().clear();
  }
}
