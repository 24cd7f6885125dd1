package milena.kafka.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import milena.common.Backoff;

/**
 * Retries an asynchronous request with exponential backoff.
 *
 * @param giveUpMs after this time, the last result is returned
 */
public record RetryPolicy(Backoff backoffMs, long giveUpMs) {

  /**
   * Retries until the result is final or the time is up. Completes on any thread.
   *
   * @param isPassing whether a result is retriable
   */
  public <T> CompletionStage<T> ask(Supplier<CompletionStage<T>> question, Predicate<T> isPassing) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(giveUpMs);
    return ask(question, isPassing, 0, deadlineNanos);
  }

  private <T> CompletionStage<T> ask(
      Supplier<CompletionStage<T>> question,
      Predicate<T> isPassing,
      long lastDelayMs,
      long deadlineNanos) {
    return question
        .get()
        .thenCompose(
            answer -> {
              if (!isPassing.test(answer) || System.nanoTime() >= deadlineNanos) {
                return CompletableFuture.completedFuture(answer);
              }
              long nextMs = backoffMs.next(lastDelayMs);
              return CompletableFuture.supplyAsync(
                      () -> ask(question, isPassing, nextMs, deadlineNanos),
                      CompletableFuture.delayedExecutor(
                          nextMs, TimeUnit.MILLISECONDS, Runnable::run))
                  .thenCompose(next -> next);
            });
  }
}
