package milena.streams.source;

import java.time.Duration;
import java.util.Optional;
import milena.streams.ConnectionCheckerSettings;

/** Schedules a source's connection checks. */
public final class ConnectionCheck {
  private static final double LONGEST_MS = Duration.ofDays(1).toMillis();

  private final ConnectionCheckerSettings settings;
  private int failures;

  public ConnectionCheck(ConnectionCheckerSettings settings) {
    this.settings = settings;
  }

  /** The time until the next check; empty if the retries are used up. */
  public Optional<Duration> after(boolean hasSucceeded) {
    failures = hasSucceeded ? 0 : failures + 1;
    double waitMs = settings.checkInterval().toMillis() * Math.pow(settings.factor(), failures);
    return failures > settings.maxRetries()
        ? Optional.empty()
        : Optional.of(Duration.ofMillis((long) Math.min(waitMs, LONGEST_MS)));
  }
}
