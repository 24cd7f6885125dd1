package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;
import static milena.kafka.api.permission.PermissionCheck.takeForbidden;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.kafka.api.permission.PermissionCheck.Refused;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** OffsetFetch: of one group or, from version 8, several, each with some topics or all. */
public record OffsetFetchCheck(ImageSource images)
    implements PermissionCheck<OffsetFetchRequestData, OffsetFetchResponseData> {
  private static final short WITH_GROUPS = 8;

  @Override
  public CompletionStage<OffsetFetchResponseData> serve(
      Access access,
      OffsetFetchRequestData request,
      Function<OffsetFetchRequestData, CompletionStage<OffsetFetchResponseData>> handler) {
    return access.context().apiVersion() < WITH_GROUPS
        ? serveOne(access, request, handler)
        : serveSeveral(access, request, handler);
  }

  private static CompletionStage<OffsetFetchResponseData> serveOne(
      Access access,
      OffsetFetchRequestData request,
      Function<OffsetFetchRequestData, CompletionStage<OffsetFetchResponseData>> handler) {
    access.require(
        Errors.GROUP_AUTHORIZATION_FAILED,
        AclOperation.DESCRIBE,
        ResourceType.GROUP,
        request.groupId());
    if (request.topics() == null) {
      return handler
          .apply(request)
          .thenApply(
              response ->
                  response.setTopics(
                      visible(access, response.topics(), OffsetFetchResponseTopic::name)));
    }
    List<Refused<OffsetFetchRequestTopic>> forbidden =
        takeForbidden(
            access,
            AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            request.topics(),
            OffsetFetchRequestTopic::name);
    return PermissionCheck.withRefused(
        handler.apply(request),
        forbidden,
        (response, topics) ->
            response.setTopics(joined(response.topics(), topics, OffsetFetchCheck::refused)));
  }

  private CompletionStage<OffsetFetchResponseData> serveSeveral(
      Access access,
      OffsetFetchRequestData request,
      Function<OffsetFetchRequestData, CompletionStage<OffsetFetchResponseData>> handler) {
    List<Refused<OffsetFetchRequestGroup>> forbidden =
        takeForbidden(
            access,
            AclOperation.DESCRIBE,
            ResourceType.GROUP,
            request.groups(),
            OffsetFetchRequestGroup::groupId);
    TopicsById<OffsetFetchRequestTopics> asked =
        new TopicsById<>(
            images.current(), OffsetFetchRequestTopics::name, OffsetFetchRequestTopics::topicId);
    // In the order of the groups, since a request may name one twice; null where it asks for all.
    List<List<Refused<OffsetFetchRequestTopics>>> refused = new ArrayList<>();
    for (OffsetFetchRequestGroup group : request.groups()) {
      refused.add(
          group.topics() == null
              ? null
              : asked.takeForbidden(access, AclOperation.DESCRIBE, group.topics()));
    }
    return handler
        .apply(request)
        .thenApply(
            response -> {
              for (int i = 0; i < refused.size(); i++) {
                addRefused(access, response.groups().get(i), refused.get(i));
              }
              return response.setGroups(
                  joined(
                      response.groups(),
                      forbidden,
                      (group, error) ->
                          new OffsetFetchResponseGroup()
                              .setGroupId(group.groupId())
                              .setErrorCode(error.code())));
            });
  }

  /**
   * @param refused null if the sender has asked for all topics
   */
  private void addRefused(
      Access access,
      OffsetFetchResponseGroup group,
      List<Refused<OffsetFetchRequestTopics>> refused) {
    TopicsById<OffsetFetchResponseTopics> answered =
        new TopicsById<>(
            images.current(), OffsetFetchResponseTopics::name, OffsetFetchResponseTopics::topicId);
    group.setTopics(
        refused == null
            ? visible(access, group.topics(), answered::nameOf)
            : joined(group.topics(), refused, OffsetFetchCheck::refused));
  }

  /** The topics of a group that the sender may see; it has asked for all. */
  private static <T> List<T> visible(Access access, List<T> topics, Function<T, String> name) {
    Set<String> visible =
        access.visible(
            AclOperation.DESCRIBE, ResourceType.TOPIC, topics.stream().map(name).toList());
    return topics.stream().filter(topic -> visible.contains(name.apply(topic))).toList();
  }

  private static OffsetFetchResponseTopic refused(OffsetFetchRequestTopic topic, Errors error) {
    return new OffsetFetchResponseTopic()
        .setName(topic.name())
        .setPartitions(
            topic.partitionIndexes().stream()
                .map(
                    index ->
                        new OffsetFetchResponsePartition()
                            .setPartitionIndex(index)
                            .setCommittedOffset(-1)
                            .setMetadata("")
                            .setErrorCode(error.code()))
                .toList());
  }

  private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic, Errors error) {
    return new OffsetFetchResponseTopics()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setPartitions(
            topic.partitionIndexes().stream()
                .map(
                    index ->
                        new OffsetFetchResponsePartitions()
                            .setPartitionIndex(index)
                            .setCommittedOffset(-1)
                            .setMetadata("")
                            .setErrorCode(error.code()))
                .toList());
  }
}
