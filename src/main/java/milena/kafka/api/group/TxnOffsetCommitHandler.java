package milena.kafka.api.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.coordinator.Coordinators;
import milena.broker.group.GroupCoordinators;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.common.LibraryBridge;
import milena.common.ProducerIdAndEpoch;
import milena.common.SinceKafka;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.transaction.TransactionVerifier;
import milena.kafka.transaction.TransactionVerifier.Mode;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.record.VerificationGuard;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Handles TxnOffsetCommit, which commits a group's offsets in a producer's transaction. The group's
 * partition of {@code __consumer_offsets} must belong to the transaction before the first offset is
 * written.
 */
record TxnOffsetCommitHandler(
    GroupCoordinators groups,
    ImageSource images,
    PartitionRegistry replicas,
    TransactionVerifier verifier)
    implements ApiHandler<TxnOffsetCommitRequestData> {
  private static final short WITH_LOADING = 2;
  private static final short WITH_ABORTABLE = 4;
  private static final short ADDS_PARTITION = 5;

  /** From this version on, clients also understand GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH. */
  private static final short BY_TOPIC_ID = 6;

  @Override
  public CompletionStage<TxnOffsetCommitResponseData> handle(
      RequestContext context, TxnOffsetCommitRequestData request) {
    short version = context.apiVersion();
    TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
    boolean byId = version >= BY_TOPIC_ID;
    OffsetsToCommit accepted = new OffsetsToCommit(byId);
    for (TxnOffsetCommitRequestTopic topic : request.topics()) {
      TxnOffsetCommitResponseTopic reply = new TxnOffsetCommitResponseTopic().setName(topic.name());
      response.topics().add(reply);
      TopicImage known = byId ? findById(topic, reply) : images.current().topic(topic.name());
      for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
        TxnOffsetCommitResponsePartition result =
            new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        reply.partitions().add(result);
        accepted.add(
            known,
            partition.partitionIndex(),
            partition.committedOffset(),
            partition.committedLeaderEpoch(),
            partition.committedMetadata(),
            error -> result.setErrorCode(toClient(error, version).code()));
      }
    }
    return accepted.isEmpty()
        ? CompletableFuture.completedFuture(response)
        : commit(request, accepted, version).thenApply(done -> response);
  }

  /** Repeats the topic's id in the response. Returns null if the topic is unknown. */
  @SinceKafka("4.4")
  private TopicImage findById(
      TxnOffsetCommitRequestTopic topic, TxnOffsetCommitResponseTopic response) {
    response.setTopicId(topic.topicId());
    return images.current().topic(topic.topicId());
  }

  private CompletionStage<Void> commit(
      TxnOffsetCommitRequestData request, OffsetsToCommit accepted, short version) {
    if (request.groupId().isEmpty()) {
      return CompletableFuture.completedFuture(accepted.reject(Errors.INVALID_GROUP_ID));
    }
    TopicImage topic = images.current().topic(Topic.GROUP_METADATA_TOPIC_NAME);
    if (topic == null) {
      return CompletableFuture.completedFuture(accepted.reject(Errors.NOT_COORDINATOR));
    }
    int partition = Coordinators.partitionFor(request.groupId(), topic.partitions().size());
    PartitionHandle replica = replicas.find(new TopicIdPartition(topic.id(), partition));
    if (replica == null || !replica.view().leading()) {
      return CompletableFuture.completedFuture(accepted.reject(Errors.NOT_COORDINATOR));
    }
    boolean addsPartition = version >= ADDS_PARTITION;
    VerificationGuard guard =
        replica
            .view()
            .log()
            .guard(
                request.producerId(),
                request.producerEpoch(),
                RecordBatch.NO_SEQUENCE,
                addsPartition);
    if (guard == null) {
      // A fenced producer must learn that, even if the group would reject the commit too.
      return replica.view().log().isFenced(request.producerId(), request.producerEpoch())
          ? CompletableFuture.completedFuture(accepted.reject(Errors.INVALID_PRODUCER_EPOCH))
          : send(request, accepted, null, version);
    }
    TopicPartition offsets = new TopicPartition(topic.name(), partition);
    return verifier
        .verify(
            request.transactionalId(),
            new ProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
            List.of(offsets),
            addsPartition ? Mode.ADD : Mode.VERIFY)
        .thenCompose(
            errors ->
                errors.get(offsets) == Errors.NONE
                    ? send(request, accepted, guard, version)
                    : CompletableFuture.completedFuture(accepted.reject(errors.get(offsets))));
  }

  private CompletionStage<Void> send(
      TxnOffsetCommitRequestData request,
      OffsetsToCommit accepted,
      VerificationGuard guard,
      short version) {
    CommitOffsets commit =
        new CommitOffsets(
            request.memberId(),
            request.groupInstanceId(),
            LibraryBridge.generation(request),
            -1,
            accepted.offsets(),
            version >= BY_TOPIC_ID);
    return accepted.sendTo(
        groups,
        request.groupId(),
        new CommitInTransaction(request.producerId(), request.producerEpoch(), guard, commit));
  }

  /** The error as clients of this version understand it, so that they retry what can be retried. */
  private static Errors toClient(Errors error, short version) {
    return switch (error) {
      case TRANSACTION_ABORTABLE -> version >= WITH_ABORTABLE ? error : Errors.INVALID_TXN_STATE;
      case NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS ->
          version >= WITH_LOADING
              ? Errors.COORDINATOR_LOAD_IN_PROGRESS
              : Errors.COORDINATOR_NOT_AVAILABLE;
      case STALE_MEMBER_EPOCH -> version >= BY_TOPIC_ID ? error : Errors.ILLEGAL_GENERATION;
      default -> error;
    };
  }
}
