package milena.broker.logging;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Logs a limited number of lines in each period, and then how many it omitted. Thread-safe. */
public final class RateLimitedLog {
  private final Logger log;
  private final String subject;
  private final int linesMax;
  private final long periodNanos;
  private final LongSupplier nanos;
  private final AtomicLong periodStartedNanos;
  private final AtomicLong linesInPeriod = new AtomicLong();

  /** Ten lines a second, for lines that any client can cause. */
  public RateLimitedLog(Logger log) {
    this(log, "such lines", 10, Duration.ofSeconds(1), System::nanoTime);
  }

  RateLimitedLog(Logger log, String subject, int linesMax, Duration period, LongSupplier nanos) {
    this.log = log;
    this.subject = subject;
    this.linesMax = linesMax;
    this.periodNanos = period.toNanos();
    this.nanos = nanos;
    this.periodStartedNanos = new AtomicLong(nanos.getAsLong() - periodNanos);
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

  boolean mayLog() {
    endPeriodIfDue();
    return linesInPeriod.incrementAndGet() <= linesMax;
  }

  void endPeriodIfDue() {
    long now = nanos.getAsLong();
    long started = periodStartedNanos.get();
    if (now - started >= periodNanos && periodStartedNanos.compareAndSet(started, now)) {
      long omitted = linesInPeriod.getAndSet(0) - linesMax;
      if (omitted > 0) {
        log.info("{} more {} were omitted", omitted, subject);
      }
    }
  }
}
