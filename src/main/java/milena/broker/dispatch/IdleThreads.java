package milena.broker.dispatch;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes thread pools for rare work. Their threads end after ten idle seconds. */
public final class IdleThreads {
  private IdleThreads() {}

  /**
   * @param waitingMax tasks that wait for a thread; further ones are rejected
   */
  public static ThreadPoolExecutor pool(int count, int waitingMax, ThreadFactory factory) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), factory);
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Changes the number of threads. Calls for one pool must not overlap. */
  public static void resize(ThreadPoolExecutor threads, int count) {
    threads.setMaximumPoolSize(Math.max(count, threads.getCorePoolSize()));
    threads.setCorePoolSize(count);
    threads.setMaximumPoolSize(count);
  }
}
