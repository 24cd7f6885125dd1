package milena.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertSame;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import milena.common.Backoff;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RetryPolicyTest extends JUnitSuite {
  private static final Backoff NO_DELAY = new Backoff(0, 0);
  private final RetryPolicy unlimited = new RetryPolicy(NO_DELAY, Long.MAX_VALUE);
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  public void aRetriableResultIsReturnedOnlyAfterTheTimeout() {
    Supplier<CompletionStage<Integer>> count =
        () -> CompletableFuture.completedFuture(attempts.incrementAndGet());

    assertEquals(3, (int) unlimited.retryWhile(count, result -> result < 3).join());
    assertEquals(4, (int) new RetryPolicy(NO_DELAY, 0).retryWhile(count, result -> true).join());
  }

  @Test
  public void aFatalFailureStopsTheRetries() {
    RuntimeException fatal = new SaslAuthenticationException("wrong password");

    var result =
        unlimited.retryFailures(
            () -> {
              throw attempts.incrementAndGet() < 3 ? new DisconnectException() : fatal;
            });

    assertSame(fatal, causeOf(result));
    assertEquals(3, attempts.get());
  }

  @Test
  public void theTimeoutInterruptsAnAttemptAndNamesTheLastFailure() {
    RuntimeException lost = new DisconnectException();

    var result =
        new RetryPolicy(NO_DELAY, 20)
            .retryFailures(
                () ->
                    attempts.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(lost)
                        : new CompletableFuture<>());

    assertEquals(TimeoutException.class, causeOf(result).getClass());
    assertSame(lost, causeOf(result).getCause());
  }

  private static Throwable causeOf(CompletableFuture<?> result) {
    return Assert.assertThrows(CompletionException.class, result::join).getCause();
  }
}
