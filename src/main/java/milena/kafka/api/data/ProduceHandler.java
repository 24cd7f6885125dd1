package milena.kafka.api.data;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.record.AppendOrigin;
import milena.record.RecordBatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Produce: sends each partition's records to its replica, without a copy, and answers when all
 * replicas have.
 */
public final class ProduceHandler implements ApiHandler<ProduceRequestData> {
  /** The client id of Kafka's own tools, which may write to internal topics. */
  private static final String ADMIN_CLIENT = "__admin_client";

  private static final short ZSTD_SINCE_VERSION = 7;

  private final LocalPartitions partitions;
  private final OpeningReplicas opening;
  private final ProduceTransactions transactions;

  public ProduceHandler(LocalPartitions partitions, int nodeId, ProduceTransactions transactions) {
    this.partitions = partitions;
    this.opening = new OpeningReplicas(nodeId, partitions.registry());
    this.transactions = transactions;
  }

  /** Each replica receives the appends of a connection in order. */
  @Override
  public boolean overlaps() {
    return true;
  }

  @Override
  public CompletionStage<ProduceResponseData> handle(
      RequestContext context, ProduceRequestData request) {
    ProduceResponseData response = new ProduceResponseData();
    TransactionalAppends transaction = transactions.begin(context, request);
    Errors refusal = refusal(request, transaction);
    ClusterImage image = partitions.image();
    int count = 0;
    for (TopicProduceData topic : request.topicData()) {
      count += topic.partitionData().size();
    }
    ProduceCall call = new ProduceCall(context, request.acks(), count, response, image);
    long deadlineNanos =
        context.receivedNanos() + TimeUnit.MILLISECONDS.toNanos(Math.max(0, request.timeoutMs()));
    for (TopicProduceData data : request.topicData()) {
      TopicImage topic = image.topic(data.name(), data.topicId());
      TopicProduceResponse topicResponse =
          new TopicProduceResponse().setName(data.name()).setTopicId(data.topicId());
      response.responses().add(topicResponse);
      for (PartitionProduceData partition : data.partitionData()) {
        PartitionProduceResponse answer =
            new PartitionProduceResponse().setIndex(partition.index()).setBaseOffset(-1);
        topicResponse.partitionResponses().add(answer);
        ProduceCall.Part part = call.part(answer);
        ByteBuffer records = buffer(partition.records());
        Errors error = refusal;
        PartitionHandle handle = null;
        if (error == Errors.NONE) {
          handle = partitions.find(topic, partition.index());
          error = check(context, data, topic, partition, handle, records);
        }
        if (error == Errors.NONE) {
          context.body().retain();
          Append append =
              new Append(records, request.acks(), AppendOrigin.CLIENT, -1, deadlineNanos, part);
          if (transaction != null && ProduceTransactions.isTransactional(records)) {
            transaction.add(handle, new TopicPartition(topic.name(), partition.index()), append);
          } else if (handle != null && !opening.isQueueing()) {
            handle.replica().tell(append);
          } else {
            appendWhenOpen(context, new TopicIdPartition(topic.id(), partition.index()), append);
          }
        } else {
          part.refused(error);
        }
      }
    }
    if (transaction != null) {
      transaction.send();
    }
    return count == 0 ? CompletableFuture.completedFuture(call.answer()) : call;
  }

  private void appendWhenOpen(RequestContext context, TopicIdPartition id, Append append) {
    opening.append(
        id,
        append,
        append.deadlineNanos() - System.nanoTime(),
        context.connection().eventLoop(),
        () -> append.refuse(Errors.NOT_LEADER_OR_FOLLOWER));
  }

  private static Errors refusal(ProduceRequestData request, TransactionalAppends transaction) {
    Errors error = transaction == null ? Errors.NONE : transaction.refusal();
    short acks = request.acks();
    return error == Errors.NONE && (acks < -1 || acks > 1) ? Errors.INVALID_REQUIRED_ACKS : error;
  }

  /** Whether the records begin with a complete batch header. */
  static boolean isBatch(ByteBuffer records) {
    return records != null
        && records.remaining() >= RecordBatch.HEADER_SIZE
        && RecordBatch.at(records, records.position()).magic() == RecordBatch.MAGIC_V2;
  }

  private Errors check(
      RequestContext context,
      TopicProduceData data,
      TopicImage topic,
      PartitionProduceData partition,
      PartitionHandle handle,
      ByteBuffer records) {
    if (topic != null
        && Topic.isInternal(topic.name())
        && !ADMIN_CLIENT.equals(context.clientId())) {
      return Errors.INVALID_TOPIC_EXCEPTION;
    }
    if (handle == null && !opening.expects(topic, partition.index())) {
      return LocalPartitions.whyMissing(topic, data.topicId(), partition.index());
    }
    if (records == null) {
      return Errors.INVALID_RECORD;
    }
    boolean zstd =
        isBatch(records)
            && RecordBatch.at(records, records.position()).compressionId()
                == CompressionType.ZSTD.id;
    return zstd && context.apiVersion() < ZSTD_SINCE_VERSION
        ? Errors.UNSUPPORTED_COMPRESSION_TYPE
        : Errors.NONE;
  }

  static ByteBuffer buffer(BaseRecords records) {
    return records == null ? null : ((MemoryRecords) records).buffer();
  }
}
