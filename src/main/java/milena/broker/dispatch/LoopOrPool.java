package milena.broker.dispatch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs a task on the calling event loop if the loop takes it, and otherwise on a shared pool. An
 * actor that is assigned to a directory ({@link DirectoryMailbox}) runs on that directory's pool.
 */
final class LoopOrPool extends AbstractExecutorService {
  private final Supplier<ExecutorService> newPool;
  private final ExecutorService shared;
  private final Map<Path, ExecutorService> byDirectory = new ConcurrentHashMap<>();

  LoopOrPool(Supplier<ExecutorService> newPool) {
    this.newPool = newPool;
    this.shared = newPool.get();
  }

  @Override
  public void execute(Runnable task) {
    Path directory = DirectoryMailbox.directoryOf(task);
    if (directory != null) {
      byDirectory.computeIfAbsent(directory, first -> newPool.get()).execute(task);
      return;
    }
    LoopHost host = LoopHost.current();
    if (host == null || !host.take(task, shared)) {
      shared.execute(task);
    }
  }

  private List<ExecutorService> pools() {
    List<ExecutorService> pools = new ArrayList<>(byDirectory.values());
    pools.add(shared);
    return pools;
  }

  @Override
  public void shutdown() {
    pools().forEach(ExecutorService::shutdown);
  }

  @Override
  public List<Runnable> shutdownNow() {
    return pools().stream().flatMap(pool -> pool.shutdownNow().stream()).toList();
  }

  @Override
  public boolean isShutdown() {
    return shared.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return pools().stream().allMatch(ExecutorService::isTerminated);
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + unit.toNanos(timeout);
    for (ExecutorService pool : pools()) {
      pool.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return isTerminated();
  }
}
