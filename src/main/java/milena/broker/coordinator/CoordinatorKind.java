package milena.broker.coordinator;

import java.util.Map;
import java.util.function.Predicate;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.protocol.Errors;

/**
 * A kind of coordinator: the internal topic with its state, and how that is read. Used by any
 * thread.
 *
 * @param <Q> requests
 * @param <R> responses
 * @param <V> what other threads see of one
 */
public interface CoordinatorKind<Q, R, V> {
  String topic();

  /**
   * A group or transactional id of which nothing is stored.
   *
   * @param leaderEpoch the epoch in which this node leads the partition
   */
  Coordinated<Q, R, V> create(String id, int leaderEpoch);

  /**
   * @param leaderEpoch the epoch in which this node leads the partition
   */
  Loading<Q, R, V> load(int leaderEpoch);

  R refused(Errors error);

  /**
   * The request that removes what is stored about deleted topics; null if there is nothing to do.
   *
   * @param isDeleted by topic name, for what is stored without the topic's id
   */
  default Q topicsDeleted(Predicate<String> isDeleted) {
    return null;
  }

  /** Whether this answer to {@link #topicsDeleted} means that the request must be repeated. */
  default boolean isRefused(R response) {
    return false;
  }

  /** Builds the state of a partition from its records, which come in log order. */
  interface Loading<Q, R, V> {
    /**
     * @throws RuntimeException when the record is damaged; loading goes on with the next
     */
    void record(RecordBatch batch, RecordCursor record);

    /** The end of a transaction, for topics that producers write to in transactions. */
    default void marker(RecordBatch batch, ControlRecord marker) {}

    /** All that exist, by id. */
    Map<String, Coordinated<Q, R, V>> loaded();
  }
}
