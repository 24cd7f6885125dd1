package milena.kafka.api.data;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.RejectedFirstBatches;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.transaction.TransactionVerifier;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.record.AppendOrigin;
import milena.record.RecordBatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Handles Produce. It passes each partition's records to the replica without copying them, and
 * responds when all partitions have a result.
 */
public final class ProduceHandler implements ApiHandler<ProduceRequestData> {
  /** The client id of Kafka's own tools, which may write to internal topics. */
  private static final String ADMIN_CLIENT = "__admin_client";

  private static final short ZSTD_SINCE_VERSION = 7;

  private final LocalPartitions partitions;
  private final OpeningReplicas opening;
  private final TransactionVerifier verifier;
  private final BrokerConfig.Transactions transactions;
  private final ProduceCheck checks;

  public ProduceHandler(
      LocalPartitions partitions,
      int nodeId,
      TransactionVerifier verifier,
      BrokerConfig.Transactions transactions,
      ProduceCheck checks) {
    this.partitions = partitions;
    this.opening = new OpeningReplicas(nodeId, partitions.registry());
    this.verifier = verifier;
    this.transactions = transactions;
    this.checks = checks;
  }

  /** Each replica receives the appends of a connection in order. */
  @Override
  public boolean overlaps() {
    return true;
  }

  @Override
  public CompletionStage<ProduceResponseData> handle(
      RequestContext context, ProduceRequestData request) {
    TransactionalAppends transaction =
        TransactionalAppends.of(context, request, verifier, transactions);
    Errors rejection = transaction == null ? Errors.NONE : transaction.rejection();
    ClusterImage image = partitions.image();
    ProduceCall call = new ProduceCall(context, request.acks(), partitions.images());
    for (TopicProduceData data : request.topicData()) {
      TopicImage topic = image.topic(data.name(), data.topicId());
      TopicProduceResponse topicResponse = call.topic(data);
      boolean isChecked = topic != null && checks.applies(image, topic.name());
      long bytes = 0;
      for (PartitionProduceData partition : data.partitionData()) {
        int index = partition.index();
        ProduceCall.Part part = call.part(topicResponse, index);
        ByteBuffer records = buffer(partition);
        part.onRetriable = rememberingFirstBatch(data, topic, index, records);
        PartitionHandle handle = partitions.find(topic, index);
        Errors error =
            rejection != Errors.NONE
                ? rejection
                : check(context, request.acks(), data, topic, index, handle, records);
        if (error != Errors.NONE) {
          part.rejected(error);
          continue;
        }
        bytes += records.remaining();
        context.body().retain();
        long deadlineNanos =
            context.receivedNanos() + timeoutNanos(request, topic.partition(index));
        Append append =
            new Append(records, request.acks(), AppendOrigin.CLIENT, -1, deadlineNanos, part);
        Consumer<Append> replica =
            valid -> opening.append(topic, index, handle, valid, context.connection().eventLoop());
        if (isChecked) {
          replica = checks.before(replica, context, image, new TopicPartition(topic.name(), index));
        }
        if (transaction != null && isTransactional(records)) {
          transaction.add(handle, new TopicPartition(topic.name(), index), append, replica);
        } else {
          replica.accept(append);
        }
      }
      if (bytes > 0) {
        partitions.producers().count(topic.id(), context, bytes);
      }
    }
    if (transaction != null) {
      transaction.send();
    }
    context.body().releaseEarly(); // appended records wait for followers in the log
    return call.allSent();
  }

  private static long timeoutNanos(ProduceRequestData request, PartitionImage partition) {
    boolean awaitsFollowers = request.acks() < 0 && partition != null && partition.isr().size() > 1;
    return TimeUnit.MILLISECONDS.toNanos(
        Math.max(request.timeoutMs(), awaitsFollowers ? 0 : LocalPartitions.LEADER_TIMEOUT_MS));
  }

  /** A first batch may be rejected on its way to the replica. Returns null for other batches. */
  private Runnable rememberingFirstBatch(
      TopicProduceData data, TopicImage topic, int partition, ByteBuffer records) {
    long producerId = RejectedFirstBatches.producerOfFirst(records);
    if (producerId == RejectedFirstBatches.NO_PRODUCER) {
      return null;
    }
    Uuid id = topic == null ? data.topicId() : topic.id();
    Object known = id.equals(Uuid.ZERO_UUID) ? data.name() : id;
    return () ->
        partitions
            .registry()
            .rejectedFirstBatches()
            .add(known, partition, producerId, System.nanoTime());
  }

  /**
   * The batch with which the records begin; null without a whole header. Valid ones have no other.
   */
  static RecordBatch firstBatch(ByteBuffer records) {
    if (records == null || records.remaining() < RecordBatch.HEADER_SIZE) {
      return null;
    }
    RecordBatch batch = RecordBatch.at(records, records.position());
    return batch.magic() == RecordBatch.MAGIC_V2 ? batch : null;
  }

  private static boolean isTransactional(ByteBuffer records) {
    RecordBatch batch = firstBatch(records);
    return batch != null && batch.isTransactional();
  }

  /** Checks in Kafka's order, which decides the error code if several things are wrong. */
  private Errors check(
      RequestContext context,
      short acks,
      TopicProduceData data,
      TopicImage topic,
      int partition,
      PartitionHandle handle,
      ByteBuffer records) {
    Errors missing =
        handle == null && !opening.expects(topic, partition)
            ? LocalPartitions.whyMissing(topic, data.topicId(), partition)
            : Errors.NONE;
    if (missing == Errors.UNKNOWN_TOPIC_OR_PARTITION || missing == Errors.UNKNOWN_TOPIC_ID) {
      return missing;
    }
    if (records == null) {
      return Errors.INVALID_RECORD;
    }
    RecordBatch batch = firstBatch(records);
    boolean zstd = batch != null && batch.compressionId() == CompressionType.ZSTD.id;
    if (zstd && context.apiVersion() < ZSTD_SINCE_VERSION) {
      return Errors.UNSUPPORTED_COMPRESSION_TYPE;
    }
    if (acks < -1 || acks > 1) {
      return Errors.INVALID_REQUIRED_ACKS;
    }
    return Topic.isInternal(topic.name()) && !ADMIN_CLIENT.equals(context.clientId())
        ? Errors.INVALID_TOPIC_EXCEPTION
        : isDeposed(handle, topic, partition) ? Errors.NOT_LEADER_OR_FOLLOWER : missing;
  }

  /** A replica that waits for its disk can neither resign nor reject an append. */
  private boolean isDeposed(PartitionHandle handle, TopicImage topic, int partition) {
    PartitionImage decided = handle == null ? null : topic.partition(partition);
    return decided != null
        && decided.leaderEpoch() > handle.view().leaderEpoch()
        && !opening.expects(topic, partition);
  }

  static ByteBuffer buffer(PartitionProduceData partition) {
    return partition.records() == null ? null : ((MemoryRecords) partition.records()).buffer();
  }
}
