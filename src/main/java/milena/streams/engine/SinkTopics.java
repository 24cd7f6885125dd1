package milena.streams.engine;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.streams.core.SinkConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Keeps the metadata of a sink's topics current, and holds the records whose topic or partition is
 * unknown, each for up to {@code max.block.ms}. Only a record that is being sent may create its
 * topic. It is owned by the sink's actor.
 */
final class SinkTopics {
  /** Akka rejects timers of many months. */
  private static final long REFRESH_INTERVAL_MAX_MS = TimeUnit.DAYS.toMillis(1);

  /**
   * A record that waits for metadata.
   *
   * @param partition null for any
   */
  record Waiting(
      Integer partition, long sinceNanos, Runnable onFound, Consumer<RuntimeException> onFailure) {}

  private final SinkConfig config;
  private final SinkMetrics metrics;
  private final TopicDirectory directory;
  private final RecordAccumulator accumulator;
  private final SerialExecutor owner;
  private final long maxIdleNanos;
  private final Map<String, UsedTopic> topics = new HashMap<>();
  private int waitingRecords;

  SinkTopics(
      ProducerSession.Parts<?, ?, ?> parts, RecordAccumulator accumulator, SerialExecutor owner) {
    this.config = parts.config();
    this.metrics = parts.metrics();
    this.directory = new TopicDirectory(parts.link(), true);
    this.accumulator = accumulator;
    this.owner = owner;
    this.maxIdleNanos = TimeUnit.MILLISECONDS.toNanos(config.getLong("metadata.max.idle.ms"));
    owner.then(this::refreshAll);
  }

  /** Notes that a topic is in use, and returns whether a record can go into a batch now. */
  boolean use(String topic, Integer partition, long nowNanos) {
    return used(topic, nowNanos).has(partition);
  }

  private UsedTopic used(String name, long nowNanos) {
    UsedTopic topic = topics.get(name);
    if (topic == null) {
      topic = new UsedTopic(name);
      topics.put(name, topic);
    } else if (topic.isIdle(nowNanos)) {
      topic.partitions = 0;
    }
    topic.usedNanos = nowNanos;
    return topic;
  }

  /** Holds a record that {@link #use} has just rejected. */
  void await(String name, Waiting record) {
    UsedTopic topic = topics.get(name);
    topic.waiting.add(record);
    waitingRecords++;
    if (topic.waiting.size() == 1) {
      topic.findOrCreate();
    }
  }

  boolean haveWaitingRecords() {
    return waitingRecords > 0;
  }

  /** Looks up the leaders for a batch that will be retried. */
  void findLeaders(String topic) {
    used(topic, System.nanoTime()).findOrCreate();
  }

  /** Runs from time to time, for the case that partitions were added. */
  private void refreshAll() {
    long nowNanos = System.nanoTime();
    for (UsedTopic topic : List.copyOf(topics.values())) {
      if (topic.isIdle(nowNanos)) {
        // The accumulator keeps the sequence numbers, since the leaders still expect them.
        topics.remove(topic.name);
        directory.forget(topic.name);
        metrics.forget(topic.name);
      } else if (topic.partitions > 0) {
        owner.onComplete(directory.renew(topic.name), topic::onLookup);
      }
    }
    long ageMs =
        Math.max(config.getLong("retry.backoff.ms"), config.getLong("metadata.max.age.ms"));
    owner.later(Duration.ofMillis(Math.min(ageMs, REFRESH_INTERVAL_MAX_MS)), this::refreshAll);
  }

  private final class UsedTopic {
    private final String name;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private boolean isRetryDue;
    private long usedNanos;

    /** 0 while the topic is unknown. */
    private int partitions;

    UsedTopic(String name) {
      this.name = name;
    }

    boolean has(Integer partition) {
      return (partition == null ? 0 : partition) < partitions;
    }

    boolean isIdle(long nowNanos) {
      return nowNanos - usedNanos > maxIdleNanos && waiting.isEmpty();
    }

    void findOrCreate() {
      owner.onComplete(directory.renewOrCreate(name), this::onLookup);
    }

    private void retry() {
      isRetryDue = false;
      if (!waiting.isEmpty()) {
        findOrCreate();
      }
    }

    void onLookup(Topic found, Throwable failure) {
      RuntimeException cause = failure == null ? null : Calls.cause(failure);
      if (cause == null && found.partitions() > 0) {
        partitions = found.partitions();
        accumulator.found(found);
      } else if (cause instanceof UnknownTopicOrPartitionException) {
        partitions = 0;
      }
      if (!waiting.isEmpty()) {
        resolveWaiting(
            cause != null
                ? cause
                : new UnknownTopicOrPartitionException(
                    "Topic %s has no partition %d or higher".formatted(name, partitions)));
      }
    }

    /** Keeps a partition's order: its waiting records are all written before any newer one. */
    private void resolveWaiting(RuntimeException cause) {
      usedNanos = System.nanoTime();
      waitingRecords -= waiting.size();
      for (int left = waiting.size(); left > 0; left--) {
        Waiting record = waiting.remove();
        if (has(record.partition())) {
          record.onFound().run();
        } else if (config.mayRetry(cause, usedNanos - record.sinceNanos())) {
          waiting.add(record);
        } else {
          record.onFailure().accept(cause instanceof RetriableException ? timeout(cause) : cause);
        }
      }
      waitingRecords += waiting.size();
      if (!waiting.isEmpty() && !isRetryDue) {
        isRetryDue = true;
        owner.later(config.retryBackoff(), this::retry);
      }
    }

    private TimeoutException timeout(RuntimeException cause) {
      return new TimeoutException(
          "No metadata for topic %s within max.block.ms: %s".formatted(name, cause.getMessage()),
          cause);
    }
  }
}
