package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;
import static milena.kafka.api.permission.PermissionCheck.takeForbidden;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import milena.common.ClientText;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.UnknownTopics;
import milena.kafka.api.permission.PermissionCheck.Refused;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the APIs that list, create, change and delete topics. */
public final class TopicPermissions {
  private TopicPermissions() {}

  /**
   * @param autoCreates whether Metadata creates missing topics
   */
  public static PermissionCheck<MetadataRequestData, MetadataResponseData> metadata(
      ImageSource images, BooleanSupplier autoCreates) {
    return (access, request, handler) -> {
      boolean wantsAll =
          request.topics() == null
              || access.context().apiVersion() == 0 && request.topics().isEmpty();
      List<Refused<MetadataRequestTopic>> refused = new ArrayList<>();
      if (!wantsAll) {
        UnknownTopics.requireFew(request, images.current());
        refused.addAll(takeTooLong(request.topics()));
        refused.addAll(
            new TopicsById<>(
                    images.current(), MetadataRequestTopic::name, MetadataRequestTopic::topicId)
                .takeForbidden(access, AclOperation.DESCRIBE, request.topics()));
        if (request.allowAutoTopicCreation() && autoCreates.getAsBoolean()) {
          refused.addAll(takeUncreatable(access, images, request.topics()));
        }
      }
      boolean isNothingLeft = !wantsAll && request.topics().isEmpty();
      return handler
          .apply(request)
          .thenApply(
              response -> {
                if (isNothingLeft) {
                  response.topics().clear(); // version 0 lists all topics if it gets no names
                } else if (wantsAll) {
                  hide(access, response);
                }
                refused.forEach(
                    topic -> response.topics().add(refused(topic.item(), topic.error())));
                limitOperations(access, request, response);
                return response;
              });
    };
  }

  /**
   * Removes the topics whose names are beyond the limit. The authorizer is not asked about them.
   */
  private static List<Refused<MetadataRequestTopic>> takeTooLong(
      List<MetadataRequestTopic> topics) {
    Predicate<MetadataRequestTopic> isTooLong =
        topic -> topic.name() != null && topic.name().length() > ClientText.NAME_CHARS_MAX;
    List<Refused<MetadataRequestTopic>> refused =
        topics.stream()
            .filter(isTooLong)
            .map(topic -> new Refused<>(topic, Errors.INVALID_TOPIC_EXCEPTION))
            .toList();
    if (!refused.isEmpty()) {
      topics.removeIf(isTooLong);
    }
    return refused;
  }

  /** Removes the topics that don't exist and that the sender may not create. */
  private static List<Refused<MetadataRequestTopic>> takeUncreatable(
      Access access, ImageSource images, List<MetadataRequestTopic> topics) {
    boolean isAnyMissing = topics.stream().anyMatch(topic -> isMissing(images, topic));
    return !isAnyMissing || access.allowsOnCluster(AclOperation.CREATE)
        ? List.of()
        : takeForbidden(
            access,
            AclOperation.CREATE,
            ResourceType.TOPIC,
            topics,
            topic -> isMissing(images, topic) ? topic.name() : null);
  }

  private static boolean isMissing(ImageSource images, MetadataRequestTopic topic) {
    return topic.name() != null
        && topic.topicId().equals(Uuid.ZERO_UUID)
        && images.current().topic(topic.name()) == null;
  }

  private static void hide(Access access, MetadataResponseData response) {
    Set<String> visible =
        access.visible(
            AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            response.topics().stream().map(MetadataResponseTopic::name).toList());
    response.topics().removeIf(topic -> !visible.contains(topic.name()));
  }

  private static MetadataResponseTopic refused(MetadataRequestTopic topic, Errors error) {
    boolean isById = !topic.topicId().equals(Uuid.ZERO_UUID);
    return new MetadataResponseTopic()
        .setErrorCode(error.code())
        .setName(isById ? null : topic.name())
        .setTopicId(topic.topicId())
        .setIsInternal(!isById && Topic.isInternal(topic.name()));
  }

  private static void limitOperations(
      Access access, MetadataRequestData request, MetadataResponseData response) {
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(clusterOperations(access));
    }
    if (request.includeTopicAuthorizedOperations()) {
      for (MetadataResponseTopic topic : response.topics()) {
        if (topic.errorCode() == Errors.NONE.code()) {
          topic.setTopicAuthorizedOperations(topicOperations(access, topic.name()));
        }
      }
    }
  }

  private static int topicOperations(Access access, String name) {
    return access.operations(AuthorizedOperations.TOPIC, ResourceType.TOPIC, name);
  }

  private static int clusterOperations(Access access) {
    return access.allowsOnCluster(AclOperation.DESCRIBE)
        ? access.operations(
            AuthorizedOperations.CLUSTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        : 0;
  }

  public static PermissionCheck<DescribeClusterRequestData, DescribeClusterResponseData>
      describeCluster() {
    return (access, request, handler) ->
        request.includeClusterAuthorizedOperations()
            ? handler
                .apply(request)
                .thenApply(
                    response -> response.setClusterAuthorizedOperations(clusterOperations(access)))
            : handler.apply(request);
  }

  /** Turns a request for all topics into one for those that the sender may see. */
  public static PermissionCheck<
          DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
      describeTopicPartitions(ImageSource images) {
    return (access, request, handler) -> {
      List<Refused<TopicRequest>> forbidden = List.of();
      if (request.topics().isEmpty()) {
        nameVisible(access, images, request);
      } else {
        UnknownTopics.requireFew(request, images.current());
        forbidden =
            takeForbidden(
                access,
                AclOperation.DESCRIBE,
                ResourceType.TOPIC,
                request.topics(),
                TopicRequest::name);
      }
      return PermissionCheck.withRefused(
          request.topics().isEmpty() // which the handler would take for all
              ? CompletableFuture.completedFuture(new DescribeTopicPartitionsResponseData())
              : handler.apply(request).thenApply(response -> limitOperations(access, response)),
          forbidden,
          (response, topics) ->
              topics.forEach(topic -> response.topics().add(refused(topic.item(), topic.error()))));
    };
  }

  private static void nameVisible(
      Access access, ImageSource images, DescribeTopicPartitionsRequestData request) {
    TreeSet<String> visible =
        new TreeSet<>(
            access.visible(
                AclOperation.DESCRIBE, ResourceType.TOPIC, images.current().topicIds().keySet()));
    if (request.cursor() != null && !visible.contains(request.cursor().topicName())) {
      // The topic is gone: the page begins with the next one.
      visible.headSet(request.cursor().topicName()).clear();
      request.setCursor(visible.isEmpty() ? null : new Cursor().setTopicName(visible.first()));
    }
    request.setTopics(visible.stream().map(name -> new TopicRequest().setName(name)).toList());
  }

  private static DescribeTopicPartitionsResponseData limitOperations(
      Access access, DescribeTopicPartitionsResponseData response) {
    for (DescribeTopicPartitionsResponseTopic topic : response.topics()) {
      if (topic.errorCode() == Errors.NONE.code()) {
        topic.setTopicAuthorizedOperations(topicOperations(access, topic.name()));
      }
    }
    return response;
  }

  private static DescribeTopicPartitionsResponseTopic refused(TopicRequest topic, Errors error) {
    return new DescribeTopicPartitionsResponseTopic()
        .setErrorCode(error.code())
        .setName(topic.name())
        .setIsInternal(Topic.isInternal(topic.name()));
  }

  public static PermissionCheck<CreateTopicsRequestData, CreateTopicsResponseData> createTopics() {
    return (access, request, handler) -> {
      List<Refused<CreatableTopic>> forbidden =
          access.allowsOnCluster(AclOperation.CREATE)
              ? List.of()
              : takeForbidden(
                  access,
                  AclOperation.CREATE,
                  ResourceType.TOPIC,
                  request.topics(),
                  CreatableTopic::name);
      return PermissionCheck.withRefused(
          handler.apply(request).thenApply(response -> hideSettings(access, response)),
          forbidden,
          (response, topics) ->
              topics.forEach(
                  topic ->
                      response
                          .topics()
                          .add(
                              new CreatableTopicResult()
                                  .setName(topic.item().name())
                                  .setErrorCode(topic.error().code())
                                  .setErrorMessage("Authorization failed."))));
    };
  }

  private static CreateTopicsResponseData hideSettings(
      Access access, CreateTopicsResponseData response) {
    List<CreatableTopicResult> created =
        response.topics().stream().filter(topic -> topic.errorCode() == 0).toList();
    Set<String> visible =
        access.visible(
            AclOperation.DESCRIBE_CONFIGS,
            ResourceType.TOPIC,
            created.stream().map(CreatableTopicResult::name).toList());
    for (CreatableTopicResult topic : created) {
      if (!visible.contains(topic.name())) {
        topic
            .setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
            .setNumPartitions(-1)
            .setReplicationFactor((short) -1)
            .setConfigs(List.of());
      }
    }
    return response;
  }

  public static PermissionCheck<DeleteTopicsRequestData, DeleteTopicsResponseData> deleteTopics(
      ImageSource images) {
    return (access, request, handler) -> {
      if (access.allowsOnCluster(AclOperation.DELETE)) {
        return handler.apply(request);
      }
      TopicsById<DeleteTopicState> names =
          new TopicsById<>(images.current(), DeleteTopicState::name, DeleteTopicState::topicId);
      List<DeletableTopicResult> refused = new ArrayList<>();
      for (AclOperation operation : List.of(AclOperation.DESCRIBE, AclOperation.DELETE)) {
        for (Refused<DeleteTopicState> each :
            names.takeForbidden(access, operation, request.topics())) {
          // The answer to an id names the topic only if the sender may see it.
          DeleteTopicState topic = each.item();
          boolean maySee = operation == AclOperation.DELETE;
          refused.add(
              refused(maySee ? names.nameOf(topic) : topic.name(), each.error())
                  .setTopicId(topic.topicId()));
        }
        takeForbidden(access, operation, ResourceType.TOPIC, request.topicNames(), name -> name)
            .forEach(name -> refused.add(refused(name.item(), name.error())));
      }
      return PermissionCheck.withRefused(
          handler.apply(request),
          refused,
          (response, topics) -> topics.forEach(response.responses()::add));
    };
  }

  private static DeletableTopicResult refused(String name, Errors error) {
    return new DeletableTopicResult()
        .setName(name)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  public static PermissionCheck<CreatePartitionsRequestData, CreatePartitionsResponseData>
      createPartitions() {
    return PermissionCheck.each(
        AclOperation.ALTER,
        ResourceType.TOPIC,
        CreatePartitionsRequestData::topics,
        CreatePartitionsTopic::name,
        (response, forbidden) ->
            response.setResults(
                joined(
                    response.results(),
                    forbidden,
                    (topic, error) ->
                        new CreatePartitionsTopicResult()
                            .setName(topic.name())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))));
  }
}
