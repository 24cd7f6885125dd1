package milena.kafka.api;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/** Logs lines that any client can cause: ten a second, then the number of omitted ones. */
public final class RateLimitedLog {
  private static final int LINES_PER_SECOND = 10;
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final Logger log;
  private final AtomicLong secondStartedNanos = new AtomicLong(System.nanoTime() - SECOND_NANOS);
  private final AtomicLong linesInSecond = new AtomicLong();

  public RateLimitedLog(Logger log) {
    this.log = log;
  }

  public void info(String format, Object... arguments) {
    if (mayLog()) {
      log.info(format, arguments);
    }
  }

  public void warn(String format, Object... arguments) {
    if (mayLog()) {
      log.warn(format, arguments);
    }
  }

  public void error(String format, Object... arguments) {
    if (mayLog()) {
      log.error(format, arguments);
    }
  }

  private boolean mayLog() {
    long now = System.nanoTime();
    long started = secondStartedNanos.get();
    if (now - started >= SECOND_NANOS && secondStartedNanos.compareAndSet(started, now)) {
      long omitted = linesInSecond.getAndSet(0) - LINES_PER_SECOND;
      if (omitted > 0) {
        log.info("{} more such lines were omitted", omitted);
      }
    }
    return linesInSecond.incrementAndGet() <= LINES_PER_SECOND;
  }
}
