package milena.kafka.api.share.delivery;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.LeaderHint;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.share.delivery.Acknowledgement;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** ShareAcknowledge: takes acknowledgements without a fetch, and may end the session. */
record ShareAcknowledgeHandler(
    GroupProtocols protocols, ShareAcknowledgements acknowledgements, ShareSessions sessions)
    implements ShareApi<ShareAcknowledgeRequestData> {

  @Override
  public String groupId(ShareAcknowledgeRequestData request) {
    return ShareSession.Key.of(request.groupId(), request.memberId()).groupId();
  }

  @Override
  public CompletionStage<ShareAcknowledgeResponseData> handle(
      RequestContext context, ShareAcknowledgeRequestData request, Predicate<String> mayRead) {
    protocols.requireShareGroups();
    ShareSession.Key consumer = ShareSession.Key.of(request.groupId(), request.memberId());
    if (request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
    ShareSession session = sessions.find(consumer);
    boolean closes = request.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH;
    if (!closes) {
      session.advance(request.shareSessionEpoch());
    }
    return acknowledgements
        .take(consumer, read(request), request.isRenewAck(), mayRead)
        .thenApply(
            errors -> {
              if (closes) {
                sessions.end(session);
              }
              return answer(context, consumer.groupId(), errors);
            });
  }

  private static Map<TopicIdPartition, List<Acknowledgement>> read(
      ShareAcknowledgeRequestData request) {
    Map<TopicIdPartition, List<Acknowledgement>> all = new LinkedHashMap<>();
    for (AcknowledgeTopic topic : request.topics()) {
      for (AcknowledgePartition partition : topic.partitions()) {
        all.put(
            ShareAcknowledgements.id(topic.topicId(), partition.partitionIndex()),
            partition.acknowledgementBatches().stream()
                .map(
                    each ->
                        new Acknowledgement(
                            each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()))
                .toList());
      }
    }
    return all;
  }

  private ShareAcknowledgeResponseData answer(
      RequestContext context, String groupId, Map<TopicIdPartition, Errors> errors) {
    ShareAcknowledgeResponseData answer =
        new ShareAcknowledgeResponseData()
            .setAcquisitionLockTimeoutMs(acknowledgements.leaders().settings(groupId).lockMs());
    errors.forEach(
        (id, error) -> {
          ShareAcknowledgeTopicResponse topic = answer.responses().find(id.topicId());
          if (topic == null) {
            topic = new ShareAcknowledgeTopicResponse().setTopicId(id.topicId());
            answer.responses().add(topic);
          }
          PartitionData data =
              new PartitionData().setPartitionIndex(id.partition()).setErrorCode(error.code());
          topic.partitions().add(data);
          if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            hint(context, id, data, answer);
          }
        });
    return answer;
  }

  private void hint(
      RequestContext context,
      TopicIdPartition id,
      PartitionData data,
      ShareAcknowledgeResponseData answer) {
    ClusterImage image = acknowledgements.partitions().image();
    LeaderHint hint =
        LeaderHint.of(image, image.topic(id.topicId()), id.partition(), context.listenerName());
    data.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
    if (hint.endpoint().isPresent() && answer.nodeEndpoints().find(hint.leaderId()) == null) {
      answer
          .nodeEndpoints()
          .add(
              new NodeEndpoint()
                  .setNodeId(hint.leaderId())
                  .setHost(hint.endpoint().get().host())
                  .setPort(hint.endpoint().get().port())
                  .setRack(hint.rack().orElse(null)));
    }
  }
}
