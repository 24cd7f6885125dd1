package milena.http.console;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The console's own threads, which may wait for brokers. They end when nobody looks. */
final class ConsoleThreads {
  /** Beyond, questions are refused. */
  private static final int WAITING_MAX = 500;

  private ConsoleThreads() {}

  static ThreadPoolExecutor create(String name, int count) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            count,
            count,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            new DefaultThreadFactory(name, true, Thread.MIN_PRIORITY));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }
}
