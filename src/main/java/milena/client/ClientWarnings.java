package milena.client;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import milena.common.ClientText;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;

/** Logs each warning at most once a minute, and at most 20 different ones. It is thread-safe. */
public final class ClientWarnings {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int LINES_MAX = 20;

  private final Logger log;
  private final LongSupplier clockNanos;
  private final Set<String> logged = new HashSet<>();
  private long windowStartNanos;

  public ClientWarnings(Logger log) {
    this(log, System::nanoTime);
  }

  ClientWarnings(Logger log, LongSupplier clockNanos) {
    this.log = log;
    this.clockNanos = clockNanos;
  }

  public synchronized void warn(String text) {
    long nowNanos = clockNanos.getAsLong();
    if (logged.isEmpty() || nowNanos - windowStartNanos >= WINDOW_NANOS) {
      logged.clear();
      windowStartNanos = nowNanos;
    }
    if (logged.size() < LINES_MAX && logged.add(text)) {
      log.warn("{}", ClientText.escaped(text));
    }
  }

  /**
   * Warns if a failure is for a missing ACL, since the application may never look at the failure.
   *
   * @param client the subject of the sentence
   * @param acls all that this kind of client needs
   */
  public void warnIfDenied(Throwable failure, String client, String acls) {
    if (failure instanceof AuthorizationException) {
      warn(
          "%s lacks an ACL (%s). Grant its principal %s"
              .formatted(client, failure.getMessage(), acls));
    }
  }
}
