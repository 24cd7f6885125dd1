package milena.streams;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.common.Backoff;
import org.apache.kafka.common.config.ConfigException;

/** Configures a {@code Processor}'s retries and dead-letter topic. Instances are immutable. */
public final class DeadLetterSettings {
  private final ProducerSettings<byte[], byte[]> producerSettings;
  private final String topic;
  private final int maxRetries;
  private final Duration minBackoff;
  private final Duration maxBackoff;
  private final Predicate<Throwable> isRetriable;

  private DeadLetterSettings(
      ProducerSettings<byte[], byte[]> producerSettings,
      String topic,
      int maxRetries,
      Duration minBackoff,
      Duration maxBackoff,
      Predicate<Throwable> isRetriable) {
    this.producerSettings = Objects.requireNonNull(producerSettings);
    this.topic = Objects.requireNonNull(topic);
    this.maxRetries = maxRetries;
    this.minBackoff = minBackoff;
    this.maxBackoff = maxBackoff;
    this.isRetriable = Objects.requireNonNull(isRetriable);
  }

  /**
   * Three retries of any failure, after 100, 200 and 400 ms.
   *
   * @param topic the dead-letter topic
   * @throws ConfigException with {@code acks=0}, which would commit records that may be lost
   */
  public static DeadLetterSettings create(
      ProducerSettings<byte[], byte[]> producerSettings, String topic) {
    if (producerSettings.acks() == 0) {
      throw new ConfigException(
          "acks", "0", "A dead-letter record must be acknowledged before its offset is committed");
    }
    return new DeadLetterSettings(
        producerSettings, topic, 3, Duration.ofMillis(100), Duration.ofSeconds(10), any -> true);
  }

  /** Sets the number of attempts after the first one. */
  public DeadLetterSettings withMaxRetries(int retries) {
    if (retries < 0) {
      throw new ConfigException("maxRetries", retries, "It must not be negative");
    }
    return new DeadLetterSettings(
        producerSettings, topic, retries, minBackoff, maxBackoff, isRetriable);
  }

  /**
   * Sets the delay before the first retry, which doubles with each retry up to {@code max}. The
   * defaults are 100 ms and 10 seconds.
   */
  public DeadLetterSettings withBackoff(Duration min, Duration max) {
    if (min.isNegative() || max.compareTo(min) < 0) {
      throw new ConfigException("backoff", min + " to " + max, "It must be 0 <= min <= max");
    }
    return new DeadLetterSettings(producerSettings, topic, maxRetries, min, max, isRetriable);
  }

  /**
   * Retries only these failures; records with others go to the dead-letter topic at once. A
   * deserializer's failure is a {@code RecordDeserializationException}.
   */
  public DeadLetterSettings withRetryIf(Predicate<Throwable> retriable) {
    return new DeadLetterSettings(
        producerSettings, topic, maxRetries, minBackoff, maxBackoff, retriable);
  }

  /** The settings with which dead-letter records are written. */
  public ProducerSettings<byte[], byte[]> producerSettings() {
    return producerSettings;
  }

  /** The dead-letter topic. */
  public String topic() {
    return topic;
  }

  /** The delay before the next attempt, or empty if the record goes to the dead-letter topic. */
  public Optional<Duration> backoffAfter(int failedAttempts, Throwable failure) {
    if (failedAttempts > maxRetries || !isRetriable.test(failure)) {
      return Optional.empty();
    }
    Backoff nanos =
        new Backoff(
            TimeUnit.NANOSECONDS.convert(minBackoff), TimeUnit.NANOSECONDS.convert(maxBackoff));
    return Optional.of(Duration.ofNanos(nanos.afterFailures(failedAttempts)));
  }
}
