package milena.kafka.api.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.TaggedField;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.CopyOffsets;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;

/** Handles OffsetCommit, by topic name or, from version 10, by topic id. */
record OffsetCommitHandler(GroupCoordinators groups, ImageSource images)
    implements ApiHandler<OffsetCommitRequestData> {
  private static final short WITH_GROUP_NOT_FOUND = 9;
  private static final short BY_TOPIC_ID = 10;

  @Override
  public CompletionStage<OffsetCommitResponseData> handle(
      RequestContext context, OffsetCommitRequestData request) {
    boolean byId = context.apiVersion() >= BY_TOPIC_ID;
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    OffsetsToCommit accepted = new OffsetsToCommit(byId);
    for (OffsetCommitRequestTopic topic : request.topics()) {
      OffsetCommitResponseTopic reply =
          new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
      response.topics().add(reply);
      TopicImage known =
          byId ? images.current().topic(topic.topicId()) : images.current().topic(topic.name());
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        OffsetCommitResponsePartition result =
            new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        reply.partitions().add(result);
        accepted.add(
            known,
            partition.partitionIndex(),
            partition.committedOffset(),
            partition.committedLeaderEpoch(),
            partition.committedMetadata(),
            error -> result.setErrorCode(error.code()));
      }
    }
    if (accepted.isEmpty()) {
      return CompletableFuture.completedFuture(response);
    }
    long[] readMs = TaggedField.COPIED_OFFSETS.getLongs(request);
    GroupRequest commit =
        readMs.length == 1
            ? copy(accepted.offsets(), readMs[0])
            : new CommitOffsets(
                request.memberId(),
                request.groupInstanceId(),
                request.generationIdOrMemberEpoch(),
                request.retentionTimeMs(),
                accepted.offsets(),
                context.apiVersion() >= WITH_GROUP_NOT_FOUND);
    return accepted.sendTo(groups, request.groupId(), commit).thenApply(done -> response);
  }

  private CopyOffsets copy(List<OffsetToCommit> offsets, long readMs) {
    Map<String, Long> sinceMs = new HashMap<>();
    for (OffsetToCommit offset : offsets) {
      sinceMs.computeIfAbsent(
          offset.topic(),
          name ->
              MirrorTopic.find(images.current(), name)
                  .map(topic -> topic.config().sinceMs())
                  .orElse(null));
    }
    return new CopyOffsets(offsets, readMs, sinceMs);
  }
}
