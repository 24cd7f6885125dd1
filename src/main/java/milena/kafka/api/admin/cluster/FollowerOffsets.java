package milena.kafka.api.admin.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.DescribeFollowers;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.kafka.api.Responses;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.replication.FollowerPosition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reports the replication progress of a topic's followers. Kafka's protocol has no request for
 * this, so Milena extends DescribeQuorum, which in Kafka covers only the metadata partition.
 *
 * @param clockMs wall clock
 */
record FollowerOffsets(ImageSource images, PartitionRegistry registry, LongSupplier clockMs) {
  /** A replica that is deleted meanwhile doesn't respond. */
  private static final int TIMEOUT_S = 5;

  CompletionStage<DescribeQuorumResponseData> describe(DescribeQuorumRequestData request) {
    List<CompletionStage<TopicData>> topics = new ArrayList<>();
    for (DescribeQuorumRequestData.TopicData topic : request.topics()) {
      TopicImage image = images.current().topic(topic.topicName());
      topics.add(
          Responses.all(
                  topic.partitions().stream()
                      .map(partition -> describe(image, partition.partitionIndex()))
                      .toList())
              .thenApply(
                  partitions ->
                      new TopicData().setTopicName(topic.topicName()).setPartitions(partitions)));
    }
    return Responses.all(topics).thenApply(all -> new DescribeQuorumResponseData().setTopics(all));
  }

  private CompletionStage<PartitionData> describe(TopicImage topic, int index) {
    PartitionHandle handle =
        topic == null ? null : registry.find(new TopicIdPartition(topic.id(), index));
    if (handle == null || !handle.view().leading()) {
      return CompletableFuture.completedFuture(unknown(index));
    }
    CompletableFuture<List<FollowerPosition>> followers = new CompletableFuture<>();
    handle.replica().tell(new DescribeFollowers(followers));
    return followers
        .completeOnTimeout(List.of(), TIMEOUT_S, TimeUnit.SECONDS)
        .thenApply(positions -> partition(index, handle.view(), positions));
  }

  static PartitionData unknown(int index) {
    return new PartitionData()
        .setPartitionIndex(index)
        .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
        .setErrorMessage(Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
  }

  private PartitionData partition(int index, PartitionView view, List<FollowerPosition> positions) {
    long nowMs = clockMs.getAsLong();
    PartitionData partition =
        new PartitionData()
            .setPartitionIndex(index)
            .setLeaderId(view.leaderId())
            .setLeaderEpoch(view.leaderEpoch())
            .setHighWatermark(view.highWatermark());
    partition.currentVoters().add(replica(view.leaderId(), view.log().logEndOffset(), nowMs));
    for (FollowerPosition each : positions) {
      partition
          .currentVoters()
          .add(replica(each.broker(), each.end(), nowMs - each.fetchedMsAgo()));
    }
    return partition;
  }

  private static ReplicaState replica(int broker, long end, long fetchedMs) {
    return new ReplicaState()
        .setReplicaId(broker)
        .setReplicaDirectoryId(Uuid.ZERO_UUID)
        .setLogEndOffset(end)
        .setLastFetchTimestamp(fetchedMs);
  }
}
