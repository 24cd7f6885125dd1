package milena.node.plugins;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.group.modern.AssignorFailure;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs the calls of one plug-in on threads of their own, so that a slow one holds up only the
 * callers that need it. Thread-safe.
 */
final class PluginThreads implements AutoCloseable {
  private static final int THREADS = 16;
  private static final int WAITING_MAX = 1_000;

  private final Object plugin;
  private final Duration limit;
  private final ThreadPoolExecutor threads;

  /**
   * @param limit of each call, with its wait for a thread
   */
  PluginThreads(Object plugin, Duration limit) {
    this.plugin = plugin;
    this.limit = limit;
    this.threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            limit.toMillis(),
            TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            new DefaultThreadFactory("milena-plug-in", true));
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Fails with what the call throws, at once if too many wait, and with a {@link TimeoutException}
   * at the limit. Then the call's thread is interrupted.
   */
  <T> CompletableFuture<T> call(Callable<? extends CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      Future<?> running = threads.submit(() -> run(call, result));
      result.whenComplete((value, failure) -> running.cancel(failure instanceof TimeoutException));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(e);
    }
    return result.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static <T> void run(
      Callable<? extends CompletionStage<T>> call, CompletableFuture<T> result) {
    try {
      call.call()
          .whenComplete(
              (value, failure) -> {
                if (failure == null) {
                  result.complete(value);
                } else {
                  result.completeExceptionally(failure);
                }
              });
    } catch (Throwable failure) {
      result.completeExceptionally(failure);
    }
  }

  /**
   * Waits for an assignor. A fork-join pool lets another thread stand in for the waiting one.
   *
   * @throws AssignorFailure when {@link #call} fails
   */
  <T> T assign(Callable<T> assignment) {
    try {
      return call(() -> CompletableFuture.completedFuture(assignment.call())).join();
    } catch (CompletionException e) {
      throw new AssignorFailure(plugin.getClass().getName(), e.getCause());
    }
  }

  /** Closes the plug-in, too. */
  @Override
  public void close() {
    threads.shutdownNow();
    if (plugin instanceof AutoCloseable closeable) {
      Utils.closeQuietly(closeable, plugin.getClass().getName());
    }
  }
}
