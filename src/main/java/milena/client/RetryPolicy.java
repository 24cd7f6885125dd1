package milena.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import milena.common.Backoff;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Time;

/**
 * Retries an asynchronous request with exponential backoff. Attempts must not block, since they run
 * on a shared timer thread.
 */
public record RetryPolicy(Backoff backoffMs, long timeoutMs) {
  /** Uses the backoff for brokers that are starting or failing over. */
  public static RetryPolicy upTo(Duration timeout) {
    return new RetryPolicy(new Backoff(20, 500), timeout.toMillis());
  }

  /**
   * Retries while the result is retriable. After the timeout, it returns the last attempt's result.
   */
  public <T> CompletableFuture<T> retryWhile(
      Supplier<CompletionStage<T>> request, Predicate<T> isRetriable) {
    long startMs = Time.SYSTEM.hiResClockMs();
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(
        request,
        (value, failure) ->
            failure == null
                && isRetriable.test(value)
                && Time.SYSTEM.hiResClockMs() - startMs < timeoutMs,
        0,
        result);
    return result;
  }

  /**
   * Retries after each RetriableException. At the timeout, even during an attempt, it fails with a
   * TimeoutException whose cause is the last failure.
   */
  public <T> CompletableFuture<T> retryFailures(Supplier<CompletionStage<T>> request) {
    return retryFailures("The request", request);
  }

  /** The same, with the subject of the timeout's message. */
  public <T> CompletableFuture<T> retryFailures(
      String operation, Supplier<CompletionStage<T>> request) {
    AtomicReference<Throwable> last = new AtomicReference<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(
        request,
        (value, failure) -> {
          last.set(failure);
          return failure instanceof RetriableException;
        },
        0,
        result);
    return Calls.within(timeoutMs, result, operation, last::get);
  }

  private <T> void attempt(
      Supplier<CompletionStage<T>> request,
      BiPredicate<T, Throwable> isRetriable,
      long lastDelayMs,
      CompletableFuture<T> result) {
    if (result.isDone()) {
      return;
    }
    CompletableFuture.completedFuture(request)
        .thenCompose(Supplier::get)
        .whenComplete(
            (value, failure) -> {
              Throwable cause = failure == null ? null : Calls.cause(failure);
              if (isRetriable.test(value, cause)) {
                long delayMs = backoffMs.next(lastDelayMs);
                CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> attempt(request, isRetriable, delayMs, result));
              } else if (cause == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(cause);
              }
            });
  }
}
