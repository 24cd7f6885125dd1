package milena.share.deadletter;

import java.util.List;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.protocol.Errors;

/**
 * One try to send the letters of a partition. It has only offsets: letters are made from the log
 * when they are sent, so those that wait take no memory. The first ones that fit a batch are sent.
 *
 * @param records in the order of their offsets; not empty
 * @param producerId negative if the sender must get a new one
 * @param sequence of the first letter
 */
public record DeadLetterWrite(
    List<DeadRecords> records, Form form, long producerId, short producerEpoch, int sequence) {

  /** How much is sent. A batch that the topic refuses is tried again in the next form. */
  public enum Form {
    /** As many letters as fit. */
    MANY,
    /** One letter, so that a bad one doesn't take the others with it. */
    ONE,
    /** One letter without its record's content. */
    BARE
  }

  public long lastOffset() {
    return records.get(records.size() - 1).last();
  }

  public DeadLetterWrite withProducerId(long id) {
    return new DeadLetterWrite(records, form, id, producerEpoch, sequence);
  }

  /** The receipt if no batch was sent. */
  public DeadLetterResult unsent(Errors error, String reason) {
    return new DeadLetterResult(error, reason, lastOffset(), 0, producerId);
  }
}
