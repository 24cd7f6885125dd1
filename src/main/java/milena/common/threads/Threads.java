package milena.common.threads;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates named daemon threads, and pools that hold no thread while they are idle. */
public final class Threads {
  private Threads() {}

  /** Creates a daemon thread without starting it. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Starts a daemon thread. */
  public static Thread start(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.start();
    return thread;
  }

  /**
   * Creates a pool whose threads exit after ten idle seconds.
   *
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
