package milena.broker.dispatch;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.MonitorableThreadFactory;
import akka.dispatch.ThreadPoolConfig;
import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import milena.common.threads.Threads;

/**
 * Works like {@link HostedExecutor}, and has the same settings, but its pools run actors in the
 * order in which they became ready. A fork-join thread prefers its own tasks, so it stays with an
 * actor whose mailbox is never empty. A few hot partitions would starve all others.
 */
public final class FairHostedExecutor extends ExecutorServiceConfigurator {
  private final int poolSize;

  /** Called by Akka with the dispatcher's settings. */
  public FairHostedExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    Config size = config.getConfig("fork-join-executor");
    poolSize =
        ThreadPoolConfig.scaledPoolSize(
            size.getInt("parallelism-min"),
            size.getDouble("parallelism-factor"),
            size.getInt("parallelism-max"));
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ThreadFactory named =
        threads instanceof MonitorableThreadFactory akka
            ? akka.withName(akka.name() + "-" + id)
            : threads;
    // An actor waits in a queue at most once, which limits the queue's length.
    return () -> new LoopOrPool(() -> Threads.pool(poolSize, Integer.MAX_VALUE, named));
  }
}
