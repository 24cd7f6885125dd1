package milena.common.threads;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.common.threads.GuardedCalls.Option;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Each test has one thread, so a call that hangs makes the next call queue. */
public class GuardedCallsTest extends JUnitSuite {
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofMinutes(1);

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  @After
  public void stop() {
    thread.shutdownNow();
  }

  private GuardedCalls calls(Duration timeout, Option... options) {
    return new GuardedCalls(thread, timeout, Set.of(options));
  }

  private static void assertTimesOut(CompletableFuture<?> call) {
    assertEquals(
        TimeoutException.class,
        Assert.assertThrows(CompletionException.class, call::join).getCause().getClass());
  }

  @Test
  public void anInterruptFreesTheThread() {
    assertTimesOut(calls(SHORT, Option.INTERRUPT, Option.EXCLUDE_QUEUE_TIME).call(gate::get));
    assertEquals("next", calls(LONG).call(() -> "next").join());
  }

  @Test
  public void aLateCallRunsOnByDefault() throws Exception {
    CompletableFuture<String> finished = new CompletableFuture<>();
    assertTimesOut(calls(SHORT).call(() -> finished.complete(gate.get())));
    gate.complete("late");
    assertEquals("late", finished.get(1, TimeUnit.MINUTES));
  }

  @Test
  public void queueTimeCountsUnlessExcluded() {
    calls(LONG).call(gate::get);
    CompletableFuture<String> queued = calls(SHORT, Option.EXCLUDE_QUEUE_TIME).call(() -> "a");
    assertTimesOut(calls(SHORT).call(() -> "b"));
    assertFalse(queued.isDone());
  }
}
