package milena.streams;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Objects;
import scala.concurrent.duration.FiniteDuration;

/**
 * Configures how offsets are committed in batches. A batch is committed when it is full or its
 * interval has elapsed.
 *
 * @param maxBatch maximum number of offsets in a batch
 * @param maxInterval maximum time before a batch is committed
 * @param parallelism maximum number of commits in progress; they are made in order
 * @param delivery whether the committer waits for the results of commits
 * @param when when an offset is added to the batch
 */
public record CommitterSettings(
    long maxBatch,
    Duration maxInterval,
    int parallelism,
    CommitDelivery delivery,
    CommitWhen when) {

  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          max-batch = 1000
          max-interval = 10s
          parallelism = 100
          delivery = WaitForAck
          when = OffsetFirstObserved
          """);

  public CommitterSettings {
    if (maxBatch < 1 || parallelism < 1) {
      throw new IllegalArgumentException("maxBatch and parallelism must be at least 1");
    }
    Objects.requireNonNull(delivery, "delivery");
    Objects.requireNonNull(when, "when");
  }

  public CommitterSettings(long maxBatch, Duration maxInterval, int parallelism) {
    this(
        maxBatch,
        maxInterval,
        parallelism,
        CommitDelivery.WaitForAck,
        CommitWhen.OffsetFirstObserved);
  }

  /** The defaults: 1,000 offsets, 10 seconds and 100 commits. */
  public static CommitterSettings create() {
    return create(DEFAULTS);
  }

  /** Reads {@code milena.streams.committer}, with {@code akka.kafka.committer} as its fallback. */
  public static CommitterSettings create(ClassicActorSystemProvider system) {
    return create(ConfigSections.of(system, "committer"));
  }

  /**
   * Reads a section with any of {@code max-batch}, {@code max-interval}, {@code parallelism},
   * {@code delivery} and {@code when}.
   */
  public static CommitterSettings create(Config section) {
    Config all = section.withFallback(DEFAULTS);
    return new CommitterSettings(
        all.getLong("max-batch"),
        all.getDuration("max-interval"),
        all.getInt("parallelism"),
        all.getEnum(CommitDelivery.class, "delivery"),
        all.getEnum(CommitWhen.class, "when"));
  }

  /** The path of Alpakka Kafka's configuration section, which always exists. */
  public static String configPath() {
    return "akka.kafka.committer";
  }

  /** Sets the number of offsets at which a batch is committed. */
  public CommitterSettings withMaxBatch(long offsets) {
    return new CommitterSettings(offsets, maxInterval, parallelism, delivery, when);
  }

  /** Sets the time after which an unfinished batch is committed. */
  public CommitterSettings withMaxInterval(Duration interval) {
    return new CommitterSettings(maxBatch, interval, parallelism, delivery, when);
  }

  /** As {@link #withMaxInterval(Duration)}, for Scala. */
  public CommitterSettings withMaxInterval(FiniteDuration interval) {
    return withMaxInterval(Duration.ofNanos(interval.toNanos()));
  }

  /** Sets the number of unfinished commits at which the committer backpressures. */
  public CommitterSettings withParallelism(int commits) {
    return new CommitterSettings(maxBatch, maxInterval, commits, delivery, when);
  }

  /** Sets whether the committer waits for the results of its commits. */
  public CommitterSettings withDelivery(CommitDelivery value) {
    return new CommitterSettings(maxBatch, maxInterval, parallelism, value, when);
  }

  /** Sets when an offset is added to the batch. */
  public CommitterSettings withCommitWhen(CommitWhen value) {
    return new CommitterSettings(maxBatch, maxInterval, parallelism, delivery, value);
  }
}
