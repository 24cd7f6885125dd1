package milena.http.login;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What strangers can make the console's login compute. */
public class LoginQueueTest extends JUnitSuite {
  private static final InetAddress FROM = InetAddress.getLoopbackAddress();

  private final LoginQueue queue = new LoginQueue();

  @Test
  public void onePasswordIsCheckedAtATimeAndFewWait() {
    CompletableFuture<String> plugIn = new CompletableFuture<>();
    AtomicInteger checking = new AtomicInteger();
    List<CompletableFuture<Integer>> logins = new ArrayList<>();
    for (int i = 0; i < LoginQueue.WAITING_MAX; i++) {
      logins.add(
          queue.submit(
              FROM,
              () -> {
                checking.incrementAndGet();
                plugIn.join();
                return checking.getAndDecrement();
              }));
    }
    assertTrue(queue.submit(FROM, () -> 1).isCompletedExceptionally());
    plugIn.complete("answers");
    logins.forEach(login -> assertEquals(1, (int) login.join()));
    assertEquals("in", queue.submit(FROM, () -> "in").join());
  }

  @Test
  public void afterWrongPasswordsTheDelayComesBeforeTheCheck() {
    List<CompletableFuture<Object>> wrong = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      wrong.add(queue.submit(FROM, () -> null));
    }
    wrong.forEach(CompletableFuture::join);
    long requestedNanos = System.nanoTime();
    long checkedNanos = queue.submit(FROM, System::nanoTime).join();
    assertTrue(checkedNanos - requestedNanos >= TimeUnit.MILLISECONDS.toNanos(50));
  }
}
