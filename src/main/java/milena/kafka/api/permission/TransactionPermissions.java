package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the APIs of producer ids and transactions. */
public final class TransactionPermissions {
  /** The first version of AddPartitionsToTxn that only brokers use. */
  private static final short FROM_BROKERS = 4;

  private TransactionPermissions() {}

  public static PermissionCheck<InitProducerIdRequestData, InitProducerIdResponseData>
      initProducerId() {
    return (access, request, handler) -> {
      String id = request.transactionalId();
      if (id != null) {
        requireWrite(access, id);
        if (request.enable2Pc()) {
          access.require(
              Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
              AclOperation.TWO_PHASE_COMMIT,
              ResourceType.TRANSACTIONAL_ID,
              id);
        }
      } else if (!access.allowsAny(AclOperation.WRITE, ResourceType.TOPIC)) {
        access.requireOnCluster(AclOperation.IDEMPOTENT_WRITE);
      }
      return handler.apply(request);
    };
  }

  private static void requireWrite(Access access, String transactionalId) {
    access.require(
        Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
        AclOperation.WRITE,
        ResourceType.TRANSACTIONAL_ID,
        transactionalId);
  }

  /** Adds all partitions or none. */
  public static PermissionCheck<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData>
      addPartitions() {
    return (access, request, handler) -> {
      if (access.context().apiVersion() >= FROM_BROKERS) {
        access.requireOnCluster(AclOperation.CLUSTER_ACTION);
        return handler.apply(request);
      }
      requireWrite(access, request.v3AndBelowTransactionalId());
      List<String> names =
          request.v3AndBelowTopics().stream().map(AddPartitionsToTxnTopic::name).toList();
      Set<String> allowed = access.allowed(AclOperation.WRITE, ResourceType.TOPIC, names);
      allowed.removeIf(Topic::isInternal);
      return allowed.containsAll(names)
          ? handler.apply(request)
          : CompletableFuture.completedFuture(refused(request, allowed));
    };
  }

  private static AddPartitionsToTxnResponseData refused(
      AddPartitionsToTxnRequestData request, Set<String> allowed) {
    AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
    for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
      Errors error =
          allowed.contains(topic.name())
              ? Errors.OPERATION_NOT_ATTEMPTED
              : Errors.TOPIC_AUTHORIZATION_FAILED;
      AddPartitionsToTxnTopicResult result =
          new AddPartitionsToTxnTopicResult().setName(topic.name());
      topic
          .partitions()
          .forEach(
              index ->
                  result
                      .resultsByPartition()
                      .add(
                          new AddPartitionsToTxnPartitionResult()
                              .setPartitionIndex(index)
                              .setPartitionErrorCode(error.code())));
      response.resultsByTopicV3AndBelow().add(result);
    }
    return response;
  }

  public static PermissionCheck<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData>
      addOffsets() {
    return PermissionCheck.<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData>whole(
            AclOperation.WRITE,
            ResourceType.TRANSACTIONAL_ID,
            AddOffsetsToTxnRequestData::transactionalId)
        .then(
            PermissionCheck.whole(
                AclOperation.READ, ResourceType.GROUP, AddOffsetsToTxnRequestData::groupId));
  }

  public static PermissionCheck<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData>
      writeMarkers() {
    return (access, request, handler) -> {
      if (!access.allowsOnCluster(AclOperation.ALTER)) {
        access.requireOnCluster(AclOperation.CLUSTER_ACTION);
      }
      return handler.apply(request);
    };
  }

  public static PermissionCheck<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData>
      commitOffsets() {
    return PermissionCheck.<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData>whole(
            AclOperation.WRITE,
            ResourceType.TRANSACTIONAL_ID,
            TxnOffsetCommitRequestData::transactionalId)
        .then(
            PermissionCheck.whole(
                AclOperation.READ, ResourceType.GROUP, TxnOffsetCommitRequestData::groupId))
        .then(
            PermissionCheck.each(
                AclOperation.READ,
                ResourceType.TOPIC,
                TxnOffsetCommitRequestData::topics,
                TxnOffsetCommitRequestTopic::name,
                (response, forbidden) ->
                    response.setTopics(
                        joined(response.topics(), forbidden, TransactionPermissions::refused))));
  }

  private static TxnOffsetCommitResponseTopic refused(
      TxnOffsetCommitRequestTopic topic, Errors error) {
    return new TxnOffsetCommitResponseTopic()
        .setName(topic.name())
        .setPartitions(
            topic.partitions().stream()
                .map(
                    partition ->
                        new TxnOffsetCommitResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()))
                .toList());
  }

  public static PermissionCheck<DescribeTransactionsRequestData, DescribeTransactionsResponseData>
      describe() {
    PermissionCheck<DescribeTransactionsRequestData, DescribeTransactionsResponseData> ids =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.TRANSACTIONAL_ID,
            DescribeTransactionsRequestData::transactionalIds,
            id -> id,
            (response, forbidden) ->
                response.setTransactionStates(
                    joined(
                        response.transactionStates(),
                        forbidden,
                        (id, error) ->
                            new TransactionState()
                                .setTransactionalId(id)
                                .setErrorCode(error.code()))));
    return (access, request, handler) ->
        ids.serve(access, request, handler)
            .thenApply(
                response -> {
                  response.transactionStates().forEach(state -> hideTopics(access, state));
                  return response;
                });
  }

  private static void hideTopics(Access access, TransactionState state) {
    Set<String> visible =
        access.visible(
            AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            state.topics().stream().map(TopicData::topic).toList());
    state.topics().removeIf(topic -> !visible.contains(topic.topic()));
  }

  public static PermissionCheck<ListTransactionsRequestData, ListTransactionsResponseData> list() {
    return (access, request, handler) ->
        handler
            .apply(request)
            .thenApply(
                response -> {
                  Set<String> visible =
                      access.visible(
                          AclOperation.DESCRIBE,
                          ResourceType.TRANSACTIONAL_ID,
                          response.transactionStates().stream()
                              .map(ListTransactionsResponseData.TransactionState::transactionalId)
                              .toList());
                  return response.setTransactionStates(
                      response.transactionStates().stream()
                          .filter(state -> visible.contains(state.transactionalId()))
                          .toList());
                });
  }
}
