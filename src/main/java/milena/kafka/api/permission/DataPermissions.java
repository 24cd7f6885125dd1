package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.permission.PermissionCheck.Refused;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the APIs that read and write records, but for Fetch, which asks by itself. */
public final class DataPermissions {
  private DataPermissions() {}

  public static PermissionCheck<ProduceRequestData, ProduceResponseData> produce(
      ImageSource images) {
    return (access, request, handler) -> {
      if (isTransactional(request)) {
        String id = request.transactionalId();
        if (id == null) {
          throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        access.require(
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            AclOperation.WRITE,
            ResourceType.TRANSACTIONAL_ID,
            id);
      }
      List<Refused<TopicProduceData>> refused =
          new TopicsById<>(images.current(), TopicProduceData::name, TopicProduceData::topicId)
              .takeForbidden(access, AclOperation.WRITE, request.topicData());
      CompletionStage<ProduceResponseData> answer = handler.apply(request);
      if (request.acks() == 0 && !refused.isEmpty()) {
        return answer.thenApply(
            none -> {
              throw new ConnectionClosing("Produce with acks=0 failed: " + refused.get(0).error());
            });
      }
      return PermissionCheck.withRefused(answer, refused, DataPermissions::refuseProduce);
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

  private static void refuseProduce(
      ProduceResponseData response, List<Refused<TopicProduceData>> refused) {
    for (Refused<TopicProduceData> each : refused) {
      TopicProduceData topic = each.item();
      response
          .responses()
          .add(
              new TopicProduceResponse()
                  .setName(topic.name())
                  .setTopicId(topic.topicId())
                  .setPartitionResponses(
                      topic.partitionData().stream()
                          .map(
                              partition ->
                                  new PartitionProduceResponse()
                                      .setIndex(partition.index())
                                      .setErrorCode(each.error().code())
                                      .setBaseOffset(-1)
                                      .setLogAppendTimeMs(-1)
                                      .setLogStartOffset(-1))
                          .toList()));
    }
  }

  public static PermissionCheck<ListOffsetsRequestData, ListOffsetsResponseData> listOffsets() {
    return PermissionCheck.each(
        AclOperation.DESCRIBE,
        ResourceType.TOPIC,
        ListOffsetsRequestData::topics,
        ListOffsetsTopic::name,
        (response, forbidden) ->
            response.setTopics(
                joined(
                    response.topics(),
                    forbidden,
                    (topic, error) ->
                        new ListOffsetsTopicResponse()
                            .setName(topic.name())
                            .setPartitions(
                                topic.partitions().stream()
                                    .map(
                                        partition ->
                                            new ListOffsetsPartitionResponse()
                                                .setPartitionIndex(partition.partitionIndex())
                                                .setErrorCode(error.code()))
                                    .toList()))));
  }

  public static PermissionCheck<DeleteRecordsRequestData, DeleteRecordsResponseData>
      deleteRecords() {
    return PermissionCheck.each(
        AclOperation.DELETE,
        ResourceType.TOPIC,
        DeleteRecordsRequestData::topics,
        DeleteRecordsTopic::name,
        (response, forbidden) -> {
          for (Refused<DeleteRecordsTopic> each : forbidden) {
            DeleteRecordsTopic topic = each.item();
            DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
            topic
                .partitions()
                .forEach(
                    partition ->
                        result
                            .partitions()
                            .add(
                                new DeleteRecordsPartitionResult()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setLowWatermark(-1)
                                    .setErrorCode(each.error().code())));
            response.topics().add(result);
          }
        });
  }

  public static PermissionCheck<DescribeProducersRequestData, DescribeProducersResponseData>
      describeProducers() {
    return PermissionCheck.each(
        AclOperation.READ,
        ResourceType.TOPIC,
        DescribeProducersRequestData::topics,
        TopicRequest::name,
        (response, forbidden) ->
            response.setTopics(
                joined(
                    response.topics(),
                    forbidden,
                    (topic, error) ->
                        new TopicResponse()
                            .setName(topic.name())
                            .setPartitions(
                                topic.partitionIndexes().stream()
                                    .map(
                                        index ->
                                            new PartitionResponse()
                                                .setPartitionIndex(index)
                                                .setErrorCode(error.code()))
                                    .toList()))));
  }

  /** Followers ask for any topic. */
  public static PermissionCheck<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData>
      offsetForLeaderEpoch() {
    PermissionCheck<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData> ofClients =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            OffsetForLeaderEpochRequestData::topics,
            OffsetForLeaderTopic::topic,
            (response, forbidden) ->
                forbidden.forEach(
                    topic -> response.topics().add(refused(topic.item(), topic.error()))));
    return (access, request, handler) ->
        access.allowsOnCluster(AclOperation.CLUSTER_ACTION)
            ? handler.apply(request)
            : ofClients.serve(access, request, handler);
  }

  private static OffsetForLeaderTopicResult refused(OffsetForLeaderTopic topic, Errors error) {
    Function<Integer, EpochEndOffset> partition =
        index -> new EpochEndOffset().setPartition(index).setErrorCode(error.code());
    return new OffsetForLeaderTopicResult()
        .setTopic(topic.topic())
        .setPartitions(
            topic.partitions().stream().map(each -> partition.apply(each.partition())).toList());
  }
}
