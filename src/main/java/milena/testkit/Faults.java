package milena.testkit;

import java.time.Duration;

/**
 * Injects faults into a test's brokers. A fault is active when its call returns, on all nodes, also
 * on those that start later. It affects the requests of Kafka's clients; replication, streams
 * inside the JVM and {@link Contents} continue. It is thread-safe.
 *
 * <p>An API is named as Kafka names it, in any case: {@code "Produce"}, {@code "OffsetCommit"} or
 * {@code "OFFSET_COMMIT"}. An invalid argument, such as an unknown error, API, topic, group or id,
 * is an {@link IllegalArgumentException}.
 */
public interface Faults {
  /**
   * Rejects the topic's next writes, and stores none of their records. A write is a request with
   * records for the topic, so each retry of a producer counts. Other topics in the request are
   * served. A write with acks=0 has its connection closed. Several calls for a topic take effect
   * one after the other.
   *
   * @param error a name from Kafka's table of error codes, such as {@code "NOT_ENOUGH_REPLICAS"}
   */
  void refuseWrites(String topic, int count, String error);

  /** The same with a constant of {@code Errors}, of any release of kafka-clients. */
  default void refuseWrites(String topic, int count, Enum<?> error) {
    refuseWrites(topic, count, error.name());
  }

  /** Processes the API's requests at once, and delays each response. Zero clears the fault. */
  void delayAnswers(String api, Duration delay);

  /**
   * Serves the API's next requests, and closes their connections instead of responding. So a client
   * can't tell whether its request took effect.
   */
  void dropAnswers(String api, int count);

  /**
   * Delays responses to writes to the partition, and responses with its records. Zero clears the
   * fault.
   */
  void slowPartition(String topic, int partition, Duration delay);

  /**
   * Makes each member of a group give up its partitions and join again, with its next heartbeat.
   * Doesn't wait for that. A classic group rebalances as when a member joins. The members of a
   * consumer, share or streams group are fenced, so their listeners are notified of lost
   * partitions.
   *
   * @throws IllegalStateException when the group has no members
   */
  void rebalance(String group);

  /**
   * Aborts a producer's open transaction as its timeout would, and waits until it is aborted.
   *
   * @throws IllegalStateException when the producer has no open transaction
   */
  void expireTransaction(String transactionalId);

  /** Clears all faults, and sends the delayed responses. */
  void clear();
}
