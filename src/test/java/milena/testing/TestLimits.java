package milena.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Timer;
import java.util.TimerTask;
import java.util.stream.Stream;
import org.junit.experimental.categories.Category;
import org.junit.runner.Description;
import org.junit.runner.notification.RunListener;

/**
 * Maven registers this listener for all tests. It gives a timeout to each test and to each class's
 * setup and teardown, and tells {@link Programs} whether the running test is {@link Slow}.
 *
 * <p>After a timeout the JVM prints its threads and exits, because a thread that spins or is
 * deadlocked cannot be interrupted.
 */
public final class TestLimits extends RunListener {
  private static final Duration FAST_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(20);

  private static volatile boolean fastTestRunning;

  private final Timer timer = new Timer("test-timeout", true);
  private TimerTask deadline;

  static boolean isFastTestRunning() {
    return fastTestRunning;
  }

  @Override
  public void testSuiteStarted(Description suite) {
    limit(suite);
  }

  @Override
  public void testStarted(Description test) {
    limit(test);
  }

  private synchronized void limit(Description test) {
    fastTestRunning = !isSlow(test);
    if (deadline != null) {
      deadline.cancel();
    }
    long timeoutMs = timeoutMs();
    if (timeoutMs > 0) {
      deadline =
          new TimerTask() {
            @Override
            public void run() {
              exit(test + " did not finish within " + timeoutMs + " ms.");
            }
          };
      timer.schedule(deadline, timeoutMs);
    }
  }

  /** Zero means no timeout, which is the default if the caller chose how long a test runs. */
  private static long timeoutMs() {
    boolean longRun =
        System.getProperties().stringPropertyNames().stream()
            .anyMatch(name -> name.equals("long") || name.endsWith(".minutes"));
    Duration standard = fastTestRunning ? FAST_TIMEOUT : SLOW_TIMEOUT;
    return Long.getLong("test.timeout.ms", longRun ? 0 : standard.toMillis());
  }

  private static boolean isSlow(Description test) {
    Class<?> type = test.getTestClass();
    // The group of a parameterized test's cases has no class.
    return type == null
        || Stream.of(test.getAnnotation(Category.class), type.getAnnotation(Category.class))
            .filter(Objects::nonNull)
            .flatMap(category -> Stream.of(category.value()))
            .anyMatch(Slow.class::isAssignableFrom);
  }

  private static void exit(String reason) {
    // Maven may redirect System.err to a file.
    PrintStream console = new PrintStream(new FileOutputStream(FileDescriptor.err), true);
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              console.println(thread.getName() + " " + thread.getState());
              Stream.of(frames).forEach(frame -> console.println("\tat " + frame));
            });
    console.println(reason);
    System.exit(1);
  }
}
