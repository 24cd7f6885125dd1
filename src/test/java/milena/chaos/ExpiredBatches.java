package milena.chaos;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Recognizes the records of one producer that failed because their batch reached {@code
 * delivery.timeout.ms}. A batch that is in flight at that time fails with its last retried error.
 * That is a wrong sequence number if the batch before it has just expired.
 */
final class ExpiredBatches {
  /** The producer's default, less a second, since the producer uses another clock. */
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(119);

  private record Expiry(Exception error, long atNanos) {}

  private final Map<TopicPartition, Expiry> latest = new ConcurrentHashMap<>();

  /**
   * Must be called in the order of the callbacks. A batch is as old as its first record, and its
   * younger records fail with the same exception object.
   */
  boolean hasExpired(TopicPartition partition, Exception error, long sentNanos) {
    if (error instanceof TimeoutException) {
      return true;
    }
    long nowNanos = System.nanoTime();
    boolean isRetried =
        error instanceof RetriableException || error instanceof OutOfOrderSequenceException;
    if (isRetried && nowNanos - sentNanos > DELIVERY_TIMEOUT.toNanos()) {
      latest.put(partition, new Expiry(error, nowNanos));
    }
    Expiry expiry = latest.get(partition);
    return expiry != null && expiry.error() == error && sentNanos - expiry.atNanos() < 0;
  }
}
