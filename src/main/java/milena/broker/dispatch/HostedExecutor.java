package milena.broker.dispatch;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;

/**
 * Runs a dispatcher's actors on the event loop that sent them a message ({@link LoopHost}), and
 * otherwise on a fork-join pool, which {@code fork-join-executor} configures. Use it only for
 * actors that block on nothing but the page cache. A dispatcher selects it by its {@code executor}
 * setting.
 */
public final class HostedExecutor extends ExecutorServiceConfigurator {
  private final ForkJoinExecutorConfigurator pools;

  /** Called by Akka with the dispatcher's settings. */
  public HostedExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    pools = new ForkJoinExecutorConfigurator(config.getConfig("fork-join-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ExecutorServiceFactory factory = pools.createExecutorServiceFactory(id, threads);
    return () -> new LoopOrPool(factory::createExecutorService);
  }
}
