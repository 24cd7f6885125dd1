package milena.streams;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Carries a record that this stream has acquired from a share group. Acknowledge it once, from any
 * thread; further calls return the result of the first.
 *
 * <p>The result is true when the broker has stored the acknowledgement. It is false if the lock was
 * lost or the outcome is unknown, as after a leader change: the record may then be delivered again.
 *
 * @param <K> type of the record's key
 * @param <V> type of the record's value
 */
public interface ShareMessage<K, V> {
  /** The record, with its {@link ConsumerRecord#deliveryCount}. */
  ConsumerRecord<K, V> record();

  /** The record is processed. */
  CompletionStage<Boolean> accept();

  /** The record is to be delivered again, up to the group's {@code share.delivery.count.limit}. */
  CompletionStage<Boolean> release();

  /** The record can't be processed. It goes to the group's dead-letter topic, if there is one. */
  CompletionStage<Boolean> reject();
}
