package milena.share.deadletter;

import java.util.List;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes one attempt to write the dead-letter records of a partition. It holds only offsets: the
 * records are built from the log when they are sent, so waiting records take no memory. An attempt
 * sends as many as fit into one batch.
 *
 * @param records in the order of their offsets; not empty
 * @param producerId negative if the sender must get a new one
 * @param sequence of the first dead-letter record
 */
public record DeadLetterWrite(
    List<DeadRecords> records, Form form, long producerId, short producerEpoch, int sequence) {

  /** How much is sent. A batch that the topic rejects is retried in the next form. */
  public enum Form {
    /** As many dead-letter records as fit. */
    MANY,
    /** One dead-letter record, so that a bad one doesn't take the others with it. */
    ONE,
    /** One dead-letter record without its record's content. */
    BARE
  }

  public long lastOffset() {
    return records.get(records.size() - 1).last();
  }

  public DeadLetterWrite withProducerId(long id) {
    return new DeadLetterWrite(records, form, id, producerEpoch, sequence);
  }

  /** The result if no batch was sent. */
  public DeadLetterResult unsent(Errors error, String reason) {
    return new DeadLetterResult(error, reason, lastOffset(), 0, producerId);
  }
}
