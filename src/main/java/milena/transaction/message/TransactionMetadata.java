package milena.transaction.message;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the state of a transactional id, as {@code __transaction_state} stores it.
 *
 * @param producer the identity in effect; in the Prepare states also the markers' identity
 * @param lastProducer the identity before, with which the same client may repeat the call that
 *     replaced it; {@link ProducerIdAndEpoch#NONE} when there is none or another client took over
 * @param nextProducerId replaces the producer id, whose epochs are used up, once all markers are
 *     written; -1 otherwise
 * @param timeoutMs how long a transaction may stay open; {@link Integer#MAX_VALUE} forever
 * @param partitions in the transaction; in the Prepare states those still without a marker
 * @param startMs when the transaction began, in milliseconds since 1970; -1 when there was none
 *     since the last InitProducerId
 * @param updatedMs when this state was decided, in milliseconds since 1970; each stored state of an
 *     id has a later time than the one before
 * @param transactionVersion the level of the feature {@code transaction.version} that the client
 *     follows, 0-2; markers carry it
 */
public record TransactionMetadata(
    ProducerIdAndEpoch producer,
    ProducerIdAndEpoch lastProducer,
    long nextProducerId,
    int timeoutMs,
    TransactionState state,
    Set<TopicPartition> partitions,
    long startMs,
    long updatedMs,
    short transactionVersion) {

  public static final long NO_PRODUCER_ID = ProducerIdAndEpoch.NONE.producerId();

  public TransactionMetadata {
    partitions =
        partitions.isEmpty() // as in all ids at rest, which must be small
            ? Collections.emptySet()
            : Collections.unmodifiableSet(new LinkedHashSet<>(partitions));
  }

  /** The identity with which the client continues after the current transaction. */
  public ProducerIdAndEpoch producerAfterwards() {
    return nextProducerId == NO_PRODUCER_ID
        ? producer
        : new ProducerIdAndEpoch(nextProducerId, (short) 0);
  }

  public TransactionMetadata withPartitions(Set<TopicPartition> others) {
    return new TransactionMetadata(
        producer,
        lastProducer,
        nextProducerId,
        timeoutMs,
        state,
        others,
        startMs,
        updatedMs,
        transactionVersion);
  }

  /** Whether a transaction has been open for longer than its timeout. */
  public boolean hasTimedOut(long nowMs) {
    return state == TransactionState.ONGOING
        && timeoutMs != Integer.MAX_VALUE
        && nowMs - startMs > timeoutMs;
  }

  /** Whether no transaction is open and none was for this time. */
  public boolean hasBeenIdleFor(long expirationMs, long nowMs) {
    return state != TransactionState.ONGOING
        && !state.isPrepared()
        && nowMs - updatedMs >= expirationMs;
  }
}
