package milena.testkit;

import java.time.Duration;
import java.util.List;

/**
 * Reads a test cluster's records, groups and transactions for assertions. It needs no client or
 * credentials, and injected faults don't affect it. A wait that times out throws an {@link
 * AssertionError} with the last observed state. It is thread-safe.
 */
public interface Contents {
  /** The default timeout. */
  Duration TIMEOUT = Duration.ofSeconds(30);

  /** How a transaction has ended. */
  enum Outcome {
    COMMITTED,
    ABORTED
  }

  /**
   * The records of a topic so far, by partition and offset, without those of aborted and of open
   * transactions.
   *
   * @throws IllegalArgumentException when there is no such topic
   * @throws IllegalStateException when they take more than 64 MiB
   */
  List<TopicRecord> records(String topic);

  /** Like {@link #records}, but includes the records of aborted and open transactions. */
  List<TopicRecord> uncommittedRecords(String topic);

  /** Waits until the topic has at least so many {@link #records}, and returns all of them. */
  List<TopicRecord> awaitRecords(String topic, int count, Duration timeout);

  /** Waits with the default {@link #TIMEOUT}. */
  default List<TopicRecord> awaitRecords(String topic, int count) {
    return awaitRecords(topic, count, TIMEOUT);
  }

  /**
   * Waits until a group has committed its offsets past the {@link #records} that the topic has now.
   * A share group must have acknowledged them.
   *
   * @throws IllegalArgumentException when there is no such topic
   */
  void awaitConsumed(String group, String topic, Duration timeout);

  /** Waits with the default {@link #TIMEOUT}. */
  default void awaitConsumed(String group, String topic) {
    awaitConsumed(group, topic, TIMEOUT);
  }

  /**
   * Waits until a producer's latest transaction has ended, and consumers can see its outcome. If
   * one has ended and the next hasn't reached the brokers yet, that one is the latest.
   */
  Outcome awaitTransaction(String transactionalId, Duration timeout);

  /** Waits with the default {@link #TIMEOUT}. */
  default Outcome awaitTransaction(String transactionalId) {
    return awaitTransaction(transactionalId, TIMEOUT);
  }
}
