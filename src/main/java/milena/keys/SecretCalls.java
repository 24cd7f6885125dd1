package milena.keys;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import milena.common.Amounts;

/**
 * Runs calls to providers and a KMS, which may hang or put secrets into their exceptions. It has
 * threads only while it has calls. Thread-safe.
 */
final class SecretCalls {
  /** Further calls wait for their turn. */
  private static final int THREADS = 8;

  private final int timeoutMs;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), SecretCalls::daemon);

  /**
   * @param timeoutMs a call is interrupted when it has run for so long
   */
  SecretCalls(int timeoutMs) {
    this.timeoutMs = timeoutMs;
    threads.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "milena-keys");
    thread.setDaemon(true);
    return thread;
  }

  /** The result fails with nothing but a {@link KeyFailure}. */
  <T> CompletableFuture<T> run(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Future<?> task = threads.submit(() -> run(call, result));
    result.whenComplete((value, failure) -> task.cancel(failure != null));
    return result;
  }

  private <T> void run(Callable<T> call, CompletableFuture<T> result) {
    KeyFailure late = new KeyFailure("there was no answer within " + Amounts.time(timeoutMs));
    CompletableFuture.delayedExecutor(timeoutMs, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> result.completeExceptionally(late));
    try {
      result.complete(call.call());
    } catch (KeyFailure e) {
      result.completeExceptionally(e);
    } catch (Throwable e) {
      result.completeExceptionally(new KeyFailure("it has failed with " + e.getClass().getName()));
    }
  }
}
