package milena.kafka.api.share.delivery;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import milena.broker.share.delivery.ShareHandle;
import milena.broker.share.delivery.ShareLeaders;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.kafka.api.data.LeaderHint;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.share.delivery.Acknowledgement;
import milena.share.state.SharePartitionKey;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * Handles ShareAcknowledge. It passes a consumer's acknowledgements to the share leaders, and may
 * close the session. It also handles the acknowledgements in a ShareFetch.
 */
record ShareAcknowledgeHandler(
    GroupProtocols protocols,
    ShareLeaders leaders,
    LocalPartitions partitions,
    ShareSessions sessions,
    ShareCounters counters)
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
    return take(consumer, read(request), request.isRenewAck(), mayRead)
        .thenApply(
            errors -> {
              if (closes) {
                sessions.end(session);
              }
              return respond(context, consumer.groupId(), errors);
            });
  }

  private static Map<TopicIdPartition, List<Acknowledgement>> read(
      ShareAcknowledgeRequestData request) {
    Map<TopicIdPartition, List<Acknowledgement>> all = new LinkedHashMap<>();
    for (AcknowledgeTopic topic : request.topics()) {
      for (AcknowledgePartition partition : topic.partitions()) {
        all.put(
            id(topic.topicId(), partition.partitionIndex()),
            partition.acknowledgementBatches().stream()
                .map(
                    each ->
                        new Acknowledgement(
                            each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()))
                .toList());
      }
    }
    all.values().removeIf(List::isEmpty);
    return all;
  }

  private ShareAcknowledgeResponseData respond(
      RequestContext context, String groupId, Map<TopicIdPartition, Errors> errors) {
    ShareAcknowledgeResponseData response =
        new ShareAcknowledgeResponseData()
            .setAcquisitionLockTimeoutMs(leaders.settings(groupId).lockMs());
    errors.forEach(
        (id, error) -> {
          ShareAcknowledgeTopicResponse topic = response.responses().find(id.topicId());
          if (topic == null) {
            topic = new ShareAcknowledgeTopicResponse().setTopicId(id.topicId());
            Keyed.add(response.responses(), topic);
          }
          PartitionData data =
              new PartitionData().setPartitionIndex(id.partition()).setErrorCode(error.code());
          topic.partitions().add(data);
          if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            hint(context, id, data, response);
          }
        });
    return response;
  }

  private void hint(
      RequestContext context,
      TopicIdPartition id,
      PartitionData data,
      ShareAcknowledgeResponseData response) {
    ClusterImage image = partitions.image();
    LeaderHint hint =
        LeaderHint.of(image, image.topic(id.topicId()), id.partition(), context.listenerName());
    data.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
    if (hint.endpoint().isPresent() && response.nodeEndpoints().find(hint.leaderId()) == null) {
      Keyed.add(
          response.nodeEndpoints(),
          new NodeEndpoint()
              .setNodeId(hint.leaderId())
              .setHost(hint.endpoint().get().host())
              .setPort(hint.endpoint().get().port())
              .setRack(hint.rack().orElse(null)));
    }
  }

  /** The partition that a request names. */
  static TopicIdPartition id(Uuid topicId, int partition) {
    if (partition < 0) {
      throw Errors.INVALID_REQUEST.exception("There is no partition " + partition + ".");
    }
    return new TopicIdPartition(topicId, partition);
  }

  /**
   * Responds for each partition when its acknowledgements are stored.
   *
   * @param mayRenew whether the request announces renewals
   */
  CompletableFuture<Map<TopicIdPartition, Errors>> take(
      ShareSession.Key consumer,
      Map<TopicIdPartition, List<Acknowledgement>> all,
      boolean mayRenew,
      Predicate<String> mayRead) {
    return Responses.byKey(
        all.keySet(),
        id -> {
          List<Acknowledgement> its = all.get(id);
          Errors error = check(id, its, mayRenew, mayRead);
          return error == Errors.NONE
              ? take(consumer, id, its)
              : CompletableFuture.completedFuture(error);
        });
  }

  private Errors check(
      TopicIdPartition id, List<Acknowledgement> all, boolean mayRenew, Predicate<String> mayRead) {
    TopicImage topic = partitions.image().topic(id.topicId());
    if (topic == null) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    if (!mayRead.test(topic.name())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return Acknowledgement.areValid(all, mayRenew) ? Errors.NONE : Errors.INVALID_REQUEST;
  }

  private CompletableFuture<Errors> take(
      ShareSession.Key consumer, TopicIdPartition id, List<Acknowledgement> all) {
    ShareHandle leader = leaders.find(new SharePartitionKey(consumer.groupId(), id));
    if (leader == null) {
      return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return leader
        .acknowledge(consumer.member(), all)
        .handle(
            (error, failure) -> {
              if (error == Errors.NONE) {
                counters.count(all);
              }
              return failure == null ? error : Errors.forException(failure);
            });
  }
}
