package milena.kafka.api.data;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.common.Keyed;
import milena.common.OffsetAndEpoch;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Handles OffsetForLeaderEpoch, with which clients detect log truncation. */
public record OffsetForLeaderEpochHandler(LocalPartitions partitions)
    implements ApiHandler<OffsetForLeaderEpochRequestData> {

  @Override
  public CompletionStage<OffsetForLeaderEpochResponseData> handle(
      RequestContext context, OffsetForLeaderEpochRequestData request) {
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    ClusterImage image = partitions.image();
    for (OffsetForLeaderTopic topic : request.topics()) {
      OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      Keyed.add(response.topics(), result);
      TopicImage topicImage = image.topic(topic.topic());
      for (OffsetForLeaderPartition wanted : topic.partitions()) {
        result.partitions().add(respond(topicImage, wanted, request.replicaId() >= 0));
      }
    }
    return CompletableFuture.completedFuture(response);
  }

  private EpochEndOffset respond(
      TopicImage topic, OffsetForLeaderPartition wanted, boolean isFollower) {
    EpochEndOffset response = new EpochEndOffset().setPartition(wanted.partition());
    PartitionHandle handle = partitions.find(topic, wanted.partition());
    if (handle == null) {
      return response.setErrorCode(
          LocalPartitions.whyMissing(topic, Uuid.ZERO_UUID, wanted.partition()).code());
    }
    PartitionView view = handle.view();
    Errors error = LocalPartitions.checkLeader(handle, view, wanted.currentLeaderEpoch());
    if (error == Errors.NONE
        && wanted.leaderEpoch() > view.leaderEpoch()
        && handle.mayHaveSuccessor()) {
      error = Errors.NOT_LEADER_OR_FOLLOWER; // an undefined end would make the consumer reset
    }
    if (error == Errors.NONE && !isFollower && handle.mayLackCommitted()) {
      error = Errors.NOT_LEADER_OR_FOLLOWER; // a lost tail would look like a truncation
    }
    if (error != Errors.NONE) {
      return response.setErrorCode(error.code());
    }
    OffsetAndEpoch end =
        isFollower
            ? view.log().endOffsetForEpoch(wanted.leaderEpoch())
            : view.consumerEpochEnd(wanted.leaderEpoch());
    return response.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.offset());
  }
}
