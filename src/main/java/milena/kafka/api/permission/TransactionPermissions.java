package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemRule.need;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.SinceKafka;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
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
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes the APIs for producer ids and transactions. */
public final class TransactionPermissions {
  /** The first version of AddPartitionsToTxn that only brokers use. */
  private static final short FROM_BROKERS = 4;

  /** The first version of TxnOffsetCommit that names topics by their ids. */
  private static final short COMMITS_BY_TOPIC_ID = 6;

  private TransactionPermissions() {}

  public static PermissionCheck<InitProducerIdRequestData, InitProducerIdResponseData>
      initProducerId() {
    return (access, request, handler) -> {
      String id = request.transactionalId();
      if (id != null) {
        access.require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
        if (request.enable2Pc()) {
          access.require(AclOperation.TWO_PHASE_COMMIT, ResourceType.TRANSACTIONAL_ID, id);
        }
      } else if (!access.allowsAny(AclOperation.WRITE, ResourceType.TOPIC)) {
        access.requireOnCluster(AclOperation.IDEMPOTENT_WRITE);
      }
      return handler.apply(request);
    };
  }

  /** Adds all partitions or none. */
  public static PermissionCheck<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData>
      addPartitions() {
    return (access, request, handler) -> {
      short version = access.context().apiVersion();
      if (version >= FROM_BROKERS) {
        access.requireOnCluster(AclOperation.CLUSTER_ACTION);
        return handler.apply(request);
      }
      access.require(
          AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.v3AndBelowTransactionalId());
      List<String> names =
          request.v3AndBelowTopics().stream().map(AddPartitionsToTxnTopic::name).toList();
      Set<String> allowed = access.allowed(AclOperation.WRITE, ResourceType.TOPIC, names);
      allowed.removeIf(Topic::isInternal);
      return allowed.containsAll(names)
          ? handler.apply(request)
          : CompletableFuture.completedFuture(rejected(request, version, allowed));
    };
  }

  private static AddPartitionsToTxnResponseData rejected(
      AddPartitionsToTxnRequestData request, short version, Set<String> allowed) {
    AddPartitionsToTxnResponseData response =
        new AddPartitionsToTxnRequest(request, version)
            .getErrorResponse(0, Errors.OPERATION_NOT_ATTEMPTED.exception())
            .data();
    response.resultsByTopicV3AndBelow().stream()
        .filter(topic -> !allowed.contains(topic.name()))
        .flatMap(topic -> topic.resultsByPartition().stream())
        .forEach(each -> each.setPartitionErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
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
    return PermissionCheck.<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData>cluster(
            AclOperation.CLUSTER_ACTION)
        .unlessOnCluster(AclOperation.ALTER);
  }

  public static PermissionCheck<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData>
      commitOffsets(ImageSource images) {
    ItemRule<TxnOffsetCommitRequestTopic> byName =
        need(AclOperation.READ, ResourceType.TOPIC, TxnOffsetCommitRequestTopic::name);
    return ItemList.plain(
            TxnOffsetCommitRequestData::topics,
            TxnOffsetCommitResponseData::topics,
            TxnOffsetCommitResponseData::setTopics)
        .reject(
            (access, topics) ->
                (access.context().apiVersion() < COMMITS_BY_TOPIC_ID ? byName : readsById(images))
                    .take(access, topics))
        .after(AclOperation.READ, ResourceType.GROUP, TxnOffsetCommitRequestData::groupId)
        .after(
            AclOperation.WRITE,
            ResourceType.TRANSACTIONAL_ID,
            TxnOffsetCommitRequestData::transactionalId);
  }

  @SinceKafka("4.4")
  private static ItemRule<TxnOffsetCommitRequestTopic> readsById(ImageSource images) {
    return ItemRule.needOnTopic(
        AclOperation.READ,
        images,
        TxnOffsetCommitRequestTopic::name,
        TxnOffsetCommitRequestTopic::topicId);
  }

  public static PermissionCheck<DescribeTransactionsRequestData, DescribeTransactionsResponseData>
      describe() {
    return ItemList.plain(
            DescribeTransactionsRequestData::transactionalIds,
            DescribeTransactionsResponseData::transactionStates,
            DescribeTransactionsResponseData::setTransactionStates)
        .reject(need(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id -> id))
        .then(PermissionCheck.hiding(TransactionPermissions::hideTopics));
  }

  private static void hideTopics(Access access, DescribeTransactionsResponseData response) {
    for (TransactionState state : response.transactionStates()) {
      access.hide(ResourceType.TOPIC, state.topics(), TopicData::topic);
    }
  }

  public static PermissionCheck<ListTransactionsRequestData, ListTransactionsResponseData> list() {
    return PermissionCheck.hiding(
        (access, response) ->
            response.setTransactionStates(
                access.shown(
                    ResourceType.TRANSACTIONAL_ID,
                    response.transactionStates(),
                    state -> state.transactionalId())));
  }
}
