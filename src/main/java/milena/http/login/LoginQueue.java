package milena.http.login;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;

/**
 * Checks one password at a time on a separate thread, because hashing is expensive and needs no
 * prior authentication. Only rejections are delayed, because other users may share an address.
 * Thread-safe.
 */
final class LoginQueue {
  /** Logins that wait for their turn. Beyond, they are rejected. */
  static final int WAITING_MAX = 256;

  /** Keeps a client that retries a wrong password from filling the queue. */
  static final long REJECTION_DELAY_MS = 500;

  private final Semaphore places = new Semaphore(WAITING_MAX);
  private final Executor thread =
      Threads.pool(1, WAITING_MAX, ThreadFactories.lowPriority("milena-http-login"));

  /**
   * Returns the check's result, or fails with a {@link RejectedExecutionException} when too many
   * wait.
   *
   * @param check returns null if the password is wrong
   */
  <T> CompletableFuture<T> submit(Supplier<T> check) {
    if (!places.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("Too many logins are in progress. Retry shortly."));
    }
    Executor later =
        CompletableFuture.delayedExecutor(REJECTION_DELAY_MS, TimeUnit.MILLISECONDS, Runnable::run);
    return CompletableFuture.supplyAsync(check, thread)
        .whenComplete((result, failure) -> places.release())
        .thenCompose(
            result ->
                result == null
                    ? CompletableFuture.supplyAsync(() -> null, later)
                    : CompletableFuture.completedFuture(result));
  }
}
