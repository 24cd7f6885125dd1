package milena.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.runner.Description;
import org.junit.runner.notification.RunListener;

/**
 * Maven registers this listener for all tests. It appends each class's wall time and CPU time to
 * {@code target/test-times.txt}, which tells the classes that compute from those that wait.
 */
public final class ClassTimes extends RunListener {
  private static final Path REPORT = Path.of("target", "test-times.txt");
  private static final Path PROCESS_STATUS = Path.of("/proc/self/stat");
  private static final int MS_PER_TICK = 10;

  private Description running;
  private long startNanos;
  private Duration startCpu;

  @Override
  public void testSuiteStarted(Description suite) throws IOException {
    if (running == null && suite.getTestClass() != null) {
      running = suite;
      startNanos = System.nanoTime();
      startCpu = cpuTime();
    }
  }

  @Override
  public void testSuiteFinished(Description suite) throws IOException {
    if (suite.equals(running)) {
      running = null;
      String line =
          String.format(
              Locale.ROOT,
              "%7.1f s wall %7.1f s CPU  %s%n",
              (System.nanoTime() - startNanos) / 1e9,
              cpuTime().minus(startCpu).toMillis() / 1e3,
              suite.getClassName());
      Files.writeString(REPORT, line, CREATE, APPEND);
    }
  }

  /** Returns the CPU time of this JVM and, on Linux, of the child processes that have exited. */
  private static Duration cpuTime() throws IOException {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    if (!Files.exists(PROCESS_STATUS)) {
      return own;
    }
    // cutime and cstime are the 14th and 15th field after the command's name: see proc(5).
    String status = Files.readString(PROCESS_STATUS);
    String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ");
    return own.plusMillis((Long.parseLong(fields[13]) + Long.parseLong(fields[14])) * MS_PER_TICK);
  }
}
