package milena.http.login;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.quota.LoginFailures;

/**
 * Checks one password at a time on a separate thread, because hashing is expensive and needs no
 * prior authentication. After wrong passwords, an address waits before its next check. Thread-safe.
 */
public final class LoginQueue {
  /** Logins that wait for their delay or their turn. Beyond, they are rejected. */
  static final int WAITING_MAX = 256;

  private final LoginFailures failures = new LoginFailures();
  private final Semaphore places = new Semaphore(WAITING_MAX);
  private final Executor thread =
      Threads.pool(1, WAITING_MAX, ThreadFactories.lowPriority("milena-http-login"));

  /**
   * Returns the check's result, or fails with a {@link RejectedExecutionException} when too many
   * wait.
   *
   * @param check returns null if the password is wrong
   */
  public <T> CompletableFuture<T> submit(InetAddress from, Supplier<T> check) {
    if (!places.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("Too many logins are in progress. Retry shortly."));
    }
    long delayMs = failures.delayMs(from, nowMs());
    return CompletableFuture.supplyAsync(
            check, CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, thread))
        .whenComplete(
            (result, failure) -> {
              if (result == null) {
                failures.add(from, nowMs());
              }
              places.release();
            });
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
