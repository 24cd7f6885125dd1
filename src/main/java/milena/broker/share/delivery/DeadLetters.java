package milena.broker.share.delivery;

import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.share.deadletter.DeadLetterResult;
import milena.share.deadletter.DeadLetterWrite;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes the dead-letter records of share groups to their topics. Implementations are thread-safe
 * and never block.
 */
public interface DeadLetters {

  /**
   * Tries once to send dead-letter records. Completes on any thread, never exceptionally.
   *
   * @param source has their records
   */
  CompletionStage<DeadLetterResult> send(String group, ShareLog source, DeadLetterWrite parcel);

  /** Whether a dead-letter record of this group may be dropped if it can't be written. */
  boolean mayDrop(String group);

  /** Tells the operator that a partition's dead-letter records have been failing for a while. */
  void late(String group, TopicPartition source, String reason);

  /**
   * Tells the operator of records that were archived without their dead-letter records, and counts
   * them.
   */
  void lost(String group, TopicPartition source, List<DeadRecords> records, String reason);
}
