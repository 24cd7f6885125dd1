package milena.common.threads;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs foreign code, such as a plugin or a KMS client, on separate threads and with a timeout. A
 * call that hangs or throws an {@link Error} therefore fails only its own caller. This class is
 * thread-safe.
 *
 * @param threads limits the running and the queued calls, and sets their context class loader
 */
public record GuardedCalls(ExecutorService threads, Duration timeout, Set<Option> options) {
  /** Selects how the timeout applies. */
  public enum Option {
    /** A call that times out is interrupted. Otherwise it runs on, and its result is dropped. */
    INTERRUPT,
    /** The timeout starts when the call gets a thread, and not when it is submitted. */
    EXCLUDE_QUEUE_TIME
  }

  /** Returns a guard that shares these threads and has another timeout. */
  public GuardedCalls withTimeout(Duration other) {
    return new GuardedCalls(threads, other, options);
  }

  /**
   * Starts a call. The result fails with the call's own exception, with a {@link TimeoutException},
   * or with a {@link RejectedExecutionException} if the pool is full or shut down.
   */
  public <T> CompletableFuture<T> call(Callable<T> call) {
    return callAsync(() -> CompletableFuture.completedFuture(call.call()));
  }

  /** Works like {@link #call}. The timeout also covers the stage that the call returns. */
  public <T> CompletableFuture<T> callAsync(Callable<? extends CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      Future<?> task = threads.submit(() -> run(call, result));
      if (options.contains(Option.INTERRUPT)) {
        result.whenComplete((value, failure) -> task.cancel(failure instanceof TimeoutException));
      }
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(e);
    }
    if (!options.contains(Option.EXCLUDE_QUEUE_TIME)) {
      result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
    return result;
  }

  private <T> void run(Callable<? extends CompletionStage<T>> call, CompletableFuture<T> result) {
    if (options.contains(Option.EXCLUDE_QUEUE_TIME)) {
      result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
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
}
