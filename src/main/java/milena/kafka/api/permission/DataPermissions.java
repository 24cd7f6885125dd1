package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemRule.need;

import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.common.LibraryBridge;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.permission.ItemRule.Rejected;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes the APIs that read and write records, except Fetch, which has its own check. */
public final class DataPermissions {
  private DataPermissions() {}

  public static PermissionCheck<ProduceRequestData, ProduceResponseData> produce(
      ImageSource images) {
    ItemRule<TopicProduceData> writable =
        ItemRule.needOnTopic(
            AclOperation.WRITE, images, TopicProduceData::name, TopicProduceData::topicId);
    PermissionCheck<ProduceRequestData, ProduceResponseData> responded =
        ItemList.keyed(ProduceRequestData::topicData, ProduceResponseData::responses)
            .rejectWith(writable, DataPermissions::rejected);
    return (access, request, handler) -> {
      if (isTransactional(request)) {
        String id = request.transactionalId();
        if (id == null) {
          throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        access.require(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
      }
      if (request.acks() != 0) {
        return responded.serve(access, request, handler);
      }
      List<Rejected<TopicProduceData>> rejected = writable.take(access, request.topicData());
      CompletionStage<ProduceResponseData> served = handler.apply(request);
      return rejected.isEmpty()
          ? served
          : served.thenApply(
              none -> {
                throw new ConnectionClosing(
                    "Produce with acks=0 failed: " + rejected.get(0).error());
              });
    };
  }

  private static boolean isTransactional(ProduceRequestData request) {
    return request.transactionalId() != null
        || request.topicData().stream()
            .flatMap(topic -> topic.partitionData().stream())
            .anyMatch(
                partition ->
                    partition.records() instanceof AbstractRecords records
                        && beginsInTransaction(records));
  }

  private static boolean beginsInTransaction(AbstractRecords records) {
    for (RecordBatch batch : records.batches()) {
      return batch.isTransactional();
    }
    return false;
  }

  /** The library's response would shuffle the partitions, and fail on one without records. */
  private static TopicProduceResponse rejected(TopicProduceData topic, Errors error) {
    TopicProduceResponse response =
        new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
    for (PartitionProduceData partition : topic.partitionData()) {
      response
          .partitionResponses()
          .add(
              new PartitionProduceResponse()
                  .setIndex(partition.index())
                  .setErrorCode(error.code())
                  .setBaseOffset(-1));
    }
    return response;
  }

  public static PermissionCheck<ListOffsetsRequestData, ListOffsetsResponseData> listOffsets() {
    return ItemList.plain(
            ListOffsetsRequestData::topics,
            ListOffsetsResponseData::topics,
            ListOffsetsResponseData::setTopics)
        .reject(need(AclOperation.DESCRIBE, ResourceType.TOPIC, ListOffsetsTopic::name));
  }

  public static PermissionCheck<DeleteRecordsRequestData, DeleteRecordsResponseData>
      deleteRecords() {
    return ItemList.keyed(DeleteRecordsRequestData::topics, DeleteRecordsResponseData::topics)
        .reject(need(AclOperation.DELETE, ResourceType.TOPIC, DeleteRecordsTopic::name));
  }

  public static PermissionCheck<DescribeProducersRequestData, DescribeProducersResponseData>
      describeProducers() {
    return ItemList.plain(
            LibraryBridge::topics,
            DescribeProducersResponseData::topics,
            DescribeProducersResponseData::setTopics)
        .reject(need(AclOperation.READ, ResourceType.TOPIC, TopicRequest::name));
  }

  /** Followers ask for any topic. */
  public static PermissionCheck<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData>
      offsetForLeaderEpoch() {
    return ItemList.keyed(
            OffsetForLeaderEpochRequestData::topics, OffsetForLeaderEpochResponseData::topics)
        .reject(need(AclOperation.DESCRIBE, ResourceType.TOPIC, OffsetForLeaderTopic::topic))
        .unlessOnCluster(AclOperation.CLUSTER_ACTION);
  }
}
