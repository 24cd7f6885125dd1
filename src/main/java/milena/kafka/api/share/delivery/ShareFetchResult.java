package milena.kafka.api.share.delivery;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.kafka.api.data.LeaderHint;
import milena.kafka.api.data.RecordsResponse;
import milena.kafka.api.data.RecordsSlice;
import milena.metadata.ClusterImage;
import milena.share.delivery.Acquired;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Holds a ShareFetch response, and keeps the segment files of its records open. */
final class ShareFetchResult extends ShareFetchResponseData implements RecordsResponse {
  private final ClusterImage image;
  private final String listenerName;
  private final Map<TopicIdPartition, PartitionData> partitions = new HashMap<>();

  /**
   * @param listenerName decides the addresses of leaders
   */
  ShareFetchResult(ClusterImage image, String listenerName) {
    this.image = image;
    this.listenerName = listenerName;
  }

  ShareFetchResult add(
      Map<TopicIdPartition, ShareFetchCall.Result> fetched,
      Map<TopicIdPartition, Errors> acknowledged) {
    fetched.forEach(this::add);
    acknowledged.forEach((id, error) -> partition(id, error).setAcknowledgeErrorCode(error.code()));
    return this;
  }

  private void add(TopicIdPartition id, ShareFetchCall.Result result) {
    PartitionData data = partition(id, result.error()).setErrorCode(result.error().code());
    if (result.delivery() != null) {
      data.setRecords(new RecordsSlice(result.delivery().records()));
      for (Acquired each : result.delivery().acquired()) {
        data.acquiredRecords()
            .add(
                new AcquiredRecords()
                    .setFirstOffset(each.first())
                    .setLastOffset(each.last())
                    .setDeliveryCount((short) each.deliveries()));
      }
    }
  }

  /** Returns the partition's data, with the current leader if the client must switch brokers. */
  private PartitionData partition(TopicIdPartition id, Errors error) {
    PartitionData data = partitions.computeIfAbsent(id, this::newPartition);
    if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
      hint(id, data);
    }
    return data;
  }

  private PartitionData newPartition(TopicIdPartition id) {
    ShareFetchableTopicResponse topic = responses().find(id.topicId());
    if (topic == null) {
      topic = new ShareFetchableTopicResponse().setTopicId(id.topicId());
      Keyed.add(responses(), topic);
    }
    PartitionData data =
        new PartitionData().setPartitionIndex(id.partition()).setRecords(MemoryRecords.EMPTY);
    topic.partitions().add(data);
    return data;
  }

  private void hint(TopicIdPartition id, PartitionData data) {
    LeaderHint hint = LeaderHint.of(image, image.topic(id.topicId()), id.partition(), listenerName);
    data.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
    if (hint.endpoint().isPresent() && nodeEndpoints().find(hint.leaderId()) == null) {
      Keyed.add(
          nodeEndpoints(),
          new NodeEndpoint()
              .setNodeId(hint.leaderId())
              .setHost(hint.endpoint().get().host())
              .setPort(hint.endpoint().get().port())
              .setRack(hint.rack().orElse(null)));
    }
  }

  @Override
  public void forEachRecords(Consumer<BaseRecords> consumer) {
    for (ShareFetchableTopicResponse topic : responses()) {
      for (PartitionData partition : topic.partitions()) {
        consumer.accept(partition.records());
      }
    }
  }
}
