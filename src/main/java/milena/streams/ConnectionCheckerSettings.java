package milena.streams;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * Makes a source fail with {@link KafkaConnectionFailed} when no broker responds. Without the
 * checker, a source waits for its brokers indefinitely.
 *
 * @param maxRetries number of retries after a failed check
 * @param checkInterval time between two checks
 * @param factor multiplies the interval after each failed check
 */
public record ConnectionCheckerSettings(
    boolean enable, int maxRetries, FiniteDuration checkInterval, double factor) {

  public ConnectionCheckerSettings {
    if (maxRetries < 0 || !(factor > 0)) {
      throw new IllegalArgumentException(
          "The connection checker needs maxRetries >= 0 and a positive factor");
    }
  }

  /** The name of the checker's section within a consumer's. */
  public static String configPath() {
    return "connection-checker";
  }

  /** The path of the checker's section from the root of the configuration. */
  public static String fullConfigPath() {
    return ConsumerSettings.configPath() + "." + configPath();
  }

  /** No checks; the other values are the defaults. */
  public static ConnectionCheckerSettings Disabled() {
    return create(ConfigFactory.empty());
  }

  /** Reads a {@code connection-checker} section. */
  public static ConnectionCheckerSettings create(Config section) {
    return create(
            section.hasPath("max-retries") ? section.getInt("max-retries") : 3,
            section.hasPath("check-interval")
                ? section.getDuration("check-interval")
                : Duration.ofSeconds(15),
            section.hasPath("backoff-factor") ? section.getDouble("backoff-factor") : 2)
        .withEnable(section.hasPath("enable") && section.getBoolean("enable"));
  }

  /** An enabled checker. */
  public static ConnectionCheckerSettings create(
      int maxRetries, Duration checkInterval, double factor) {
    return create(maxRetries, DurationConverters.toScala(checkInterval), factor);
  }

  /** An enabled checker. */
  public static ConnectionCheckerSettings create(
      int maxRetries, FiniteDuration checkInterval, double factor) {
    return new ConnectionCheckerSettings(true, maxRetries, checkInterval, factor);
  }

  /** Turns the checker on or off. */
  public ConnectionCheckerSettings withEnable(boolean isEnabled) {
    return new ConnectionCheckerSettings(isEnabled, maxRetries, checkInterval, factor);
  }

  /** Sets the number of retries after a failed check. */
  public ConnectionCheckerSettings withMaxRetries(int retries) {
    return new ConnectionCheckerSettings(enable, retries, checkInterval, factor);
  }

  /** Sets the factor by which the interval grows after each failed check. */
  public ConnectionCheckerSettings withFactor(double multiplier) {
    return new ConnectionCheckerSettings(enable, maxRetries, checkInterval, multiplier);
  }

  /** Sets the time between two checks. */
  public ConnectionCheckerSettings withCheckInterval(Duration interval) {
    return withCheckInterval(DurationConverters.toScala(interval));
  }

  /** As {@link #withCheckInterval(Duration)}, for Scala. */
  public ConnectionCheckerSettings withCheckInterval(FiniteDuration interval) {
    return new ConnectionCheckerSettings(enable, maxRetries, interval, factor);
  }
}
