package milena.transaction.message;

import java.util.Map;
import java.util.Set;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Defines the requests about one transactional id. The handlers have already checked authorization,
 * settings and whether the id is empty.
 *
 * <p>{@code transactionVersion} is the level of the feature {@code transaction.version} that the
 * client follows, as its API version tells.
 */
public sealed interface TransactionRequest {
  /** The level at which a producer keeps its epoch from one transaction to the next. */
  short SAME_EPOCH = 0;

  /** The level of Produce v12, TxnOffsetCommit v5 and EndTxn v5 and later. */
  short EPOCH_PER_TRANSACTION = 2;

  /**
   * InitProducerId. The response is {@link TransactionResponse.Identity}. An open transaction is
   * aborted first: the response is then CONCURRENT_TRANSACTIONS, and the client asks again.
   *
   * @param producer the client's present identity, {@link ProducerIdAndEpoch#NONE} when it has none
   *     or takes over from another client
   * @param timeoutMs above 0; {@link Integer#MAX_VALUE} for transactions that never time out
   */
  record Init(ProducerIdAndEpoch producer, int timeoutMs) implements TransactionRequest {}

  /**
   * AddPartitionsToTxn and AddOffsetsToTxn: adds partitions, and opens the transaction with the
   * first ones. The response is {@link TransactionResponse.Done}.
   *
   * @param topicIds of the partitions
   */
  record AddPartitions(
      ProducerIdAndEpoch producer,
      Set<TopicPartition> partitions,
      short transactionVersion,
      Set<Uuid> topicIds)
      implements TransactionRequest {
    /** As a client sends it, with names only. */
    public AddPartitions(
        ProducerIdAndEpoch producer, Set<TopicPartition> partitions, short transactionVersion) {
      this(producer, partitions, transactionVersion, Set.of());
    }
  }

  /**
   * AddPartitionsToTxn with VerifyOnly: asks which partitions are in the transaction. The response
   * is {@link TransactionResponse.Verified}.
   */
  record VerifyPartitions(ProducerIdAndEpoch producer, Set<TopicPartition> partitions)
      implements TransactionRequest {}

  /**
   * A request that waits for the last transaction's markers, if they are being written, instead of
   * being rejected at once.
   */
  record AfterMarkers(TransactionRequest request) implements TransactionRequest {}

  /** EndTxn. The response is {@link TransactionResponse.Identity}, before markers are written. */
  record End(ProducerIdAndEpoch producer, boolean commit, short transactionVersion)
      implements TransactionRequest {}

  /**
   * Aborts the transaction if it has been open for longer than its timeout. The response is always
   * {@link TransactionResponse.Done}.
   */
  record AbortTimedOut() implements TransactionRequest {}

  /**
   * Forgets the id if it has been idle for this time. The response is always {@link
   * TransactionResponse.Done}.
   */
  record Expire(long expirationMs) implements TransactionRequest {}

  /**
   * Partitions of a prepared transaction need no marker any more: it is written, the partition no
   * longer exists, or it can't have one. With the last partition the transaction is complete; one
   * without partitions is completed by an empty set. The response is always {@link
   * TransactionResponse.Done}; any other response means that the request must be sent again.
   *
   * @param preparedMs {@link TransactionMetadata#updatedMs()} of the prepared state whose markers
   *     were sent; results for another state are ignored
   * @param deleted the names of the transaction's topics that are in their grace period; their
   *     partitions get {@link DeferredMarkers}
   */
  record MarkersWritten(long preparedMs, Set<TopicPartition> partitions, Map<Uuid, String> deleted)
      implements TransactionRequest {
    public MarkersWritten(long preparedMs, Set<TopicPartition> partitions) {
      this(preparedMs, partitions, Map.of());
    }
  }

  /** Like {@link MarkersWritten}, for {@link DeferredMarkers}. */
  record DeferredMarkersWritten(Uuid topicId, Set<TopicPartition> partitions)
      implements TransactionRequest {}

  /** DescribeTransactions. The response is {@link TransactionResponse.Described}. */
  record Describe() implements TransactionRequest {}

  /**
   * A request that got {@link TransactionResponse.NeedsProducerId}, together with an unused
   * producer id.
   */
  record WithProducerId(TransactionRequest request, long producerId)
      implements TransactionRequest {}
}
