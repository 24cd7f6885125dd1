package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemList.responsesTo;
import static milena.kafka.api.permission.ItemRule.need;
import static milena.kafka.api.permission.ItemRule.needOnTopic;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import milena.common.ClientText;
import milena.common.TaggedField;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.UnknownTopics;
import milena.kafka.api.permission.ItemRule.Rejected;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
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

/** Authorizes the APIs that list, create, change and delete topics. */
public final class TopicPermissions {
  /** The ACLs on a deleted topic's name may have been given for a later topic of that name. */
  private static final String ONLY_FOR_OPERATORS =
      "Undeleting or purging a topic needs Alter on the cluster.";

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
      List<Rejected<MetadataRequestTopic>> rejected =
          wantsAll ? List.of() : takeRejected(access, images, request, autoCreates);
      boolean isNothingLeft = !wantsAll && request.topics().isEmpty();
      return handler
          .apply(request)
          .thenApply(
              response -> {
                if (isNothingLeft) {
                  response.topics().clear(); // version 0 lists all topics if it gets no names
                } else if (wantsAll) {
                  access.hide(ResourceType.TOPIC, response.topics(), MetadataResponseTopic::name);
                }
                response.topics().addAll(responsesTo(rejected, TopicPermissions::rejected));
                limitOperations(access, request, response);
                return response;
              });
    };
  }

  /**
   * Removes the topics that the sender may not describe, and the missing ones that it may not
   * create. The authorizer is not asked about names beyond the limit.
   */
  private static List<Rejected<MetadataRequestTopic>> takeRejected(
      Access access, ImageSource images, MetadataRequestData request, BooleanSupplier autoCreates) {
    UnknownTopics.requireFew(request, images.current());
    List<MetadataRequestTopic> topics = request.topics();
    List<Rejected<MetadataRequestTopic>> rejected =
        ItemRule.takeIf(
            topics,
            topic -> topic.name() != null && topic.name().length() > ClientText.NAME_CHARS_MAX,
            Errors.INVALID_TOPIC_EXCEPTION);
    rejected.addAll(
        needOnTopic(
                AclOperation.DESCRIBE,
                images,
                MetadataRequestTopic::name,
                MetadataRequestTopic::topicId)
            .take(access, topics));
    ClusterImage image = images.current();
    Function<MetadataRequestTopic, String> missing =
        topic -> isMissing(image, topic) ? topic.name() : null;
    if (request.allowAutoTopicCreation()
        && autoCreates.getAsBoolean()
        && topics.stream().anyMatch(topic -> isMissing(image, topic))
        && !access.allowsOnCluster(AclOperation.CREATE)) {
      rejected.addAll(need(AclOperation.CREATE, ResourceType.TOPIC, missing).take(access, topics));
    }
    return rejected;
  }

  private static boolean isMissing(ClusterImage image, MetadataRequestTopic topic) {
    return topic.name() != null
        && topic.topicId().equals(Uuid.ZERO_UUID)
        && image.topic(topic.name()) == null;
  }

  /** The library's response would have an empty name for an id, and call no topic internal. */
  private static MetadataResponseTopic rejected(MetadataRequestTopic topic, Errors error) {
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
    PermissionCheck<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> named =
        ItemList.keyed(
                DescribeTopicPartitionsRequestData::topics,
                DescribeTopicPartitionsResponseData::topics)
            .rejectWith(
                need(AclOperation.DESCRIBE, ResourceType.TOPIC, TopicRequest::name),
                TopicPermissions::rejected)
            .then(TopicPermissions::describe);
    return (access, request, handler) -> {
      if (request.topics().isEmpty()) {
        nameVisible(access, images, request);
        return describe(access, request, handler);
      }
      UnknownTopics.requireFew(request, images.current());
      return named.serve(access, request, handler);
    };
  }

  private static CompletionStage<DescribeTopicPartitionsResponseData> describe(
      Access access,
      DescribeTopicPartitionsRequestData request,
      Function<
              DescribeTopicPartitionsRequestData,
              CompletionStage<DescribeTopicPartitionsResponseData>>
          handler) {
    return request.topics().isEmpty() // which the handler would take for all
        ? CompletableFuture.completedFuture(new DescribeTopicPartitionsResponseData())
        : handler.apply(request).thenApply(response -> limitOperations(access, response));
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

  private static DescribeTopicPartitionsResponseTopic rejected(TopicRequest topic, Errors error) {
    return new DescribeTopicPartitionsResponseTopic()
        .setErrorCode(error.code())
        .setName(topic.name())
        .setIsInternal(Topic.isInternal(topic.name()));
  }

  public static PermissionCheck<CreateTopicsRequestData, CreateTopicsResponseData> createTopics() {
    var topics = ItemList.keyed(CreateTopicsRequestData::topics, CreateTopicsResponseData::topics);
    ItemRule<CreatableTopic> undeletable =
        need(
            AclOperation.ALTER,
            ResourceType.CLUSTER,
            topic ->
                topic.configs().find(DeletedTopic.UNDELETE) == null ? null : Resource.CLUSTER_NAME);
    return topics
        .rejectWith(
            need(AclOperation.CREATE, ResourceType.TOPIC, CreatableTopic::name),
            (topic, error) -> notCreated(topic, error, "Authorization failed."))
        .unlessOnCluster(AclOperation.CREATE)
        .then(
            topics.rejectWith(
                undeletable, (topic, error) -> notCreated(topic, error, ONLY_FOR_OPERATORS)))
        .then(PermissionCheck.hiding(TopicPermissions::hideSettings));
  }

  private static CreatableTopicResult notCreated(CreatableTopic topic, Errors error, String why) {
    return new CreatableTopicResult()
        .setName(topic.name())
        .setErrorCode(error.code())
        .setErrorMessage(why);
  }

  private static void hideSettings(Access access, CreateTopicsResponseData response) {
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
  }

  public static PermissionCheck<DeleteTopicsRequestData, DeleteTopicsResponseData> deleteTopics(
      ImageSource images) {
    Function<AclOperation, ItemRule<DeleteTopicState>> rule =
        operation ->
            needOnTopic(operation, images, DeleteTopicState::name, DeleteTopicState::topicId);
    ItemRule<DeleteTopicState> deletable =
        (access, topics) -> {
          List<Rejected<DeleteTopicState>> rejected =
              rule.apply(AclOperation.DESCRIBE).take(access, topics);
          for (Rejected<DeleteTopicState> each :
              rule.apply(AclOperation.DELETE).take(access, topics)) {
            // The response to an id names the topic only if the sender may see it.
            DeleteTopicState topic = each.item();
            topic.setName(ItemRule.topicName(images.current(), topic.name(), topic.topicId()));
            rejected.add(each);
          }
          return rejected;
        };
    ItemRule<String> deletableName =
        need(AclOperation.DESCRIBE, ResourceType.TOPIC, String::toString)
            .and(need(AclOperation.DELETE, ResourceType.TOPIC, name -> name));
    return ItemList.keyed(DeleteTopicsRequestData::topics, DeleteTopicsResponseData::responses)
        .rejectWith(
            deletable, (topic, error) -> rejected(topic.name(), error).setTopicId(topic.topicId()))
        .then(
            ItemList.keyed(DeleteTopicsRequestData::topicNames, DeleteTopicsResponseData::responses)
                .rejectWith(deletableName, TopicPermissions::rejected))
        .unlessOnCluster(AclOperation.DELETE)
        .then(TopicPermissions::purge);
  }

  private static CompletionStage<DeleteTopicsResponseData> purge(
      Access access,
      DeleteTopicsRequestData request,
      Function<DeleteTopicsRequestData, CompletionStage<DeleteTopicsResponseData>> handler) {
    if (TaggedField.PURGE.isIn(request)
        && !access.allows(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(ONLY_FOR_OPERATORS);
    }
    return handler.apply(request);
  }

  private static DeletableTopicResult rejected(String name, Errors error) {
    return new DeletableTopicResult()
        .setName(name)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  public static PermissionCheck<CreatePartitionsRequestData, CreatePartitionsResponseData>
      createPartitions() {
    return ItemList.plain(
            CreatePartitionsRequestData::topics,
            CreatePartitionsResponseData::results,
            CreatePartitionsResponseData::setResults)
        .rejectWith(
            need(AclOperation.ALTER, ResourceType.TOPIC, CreatePartitionsTopic::name),
            (topic, error) ->
                new CreatePartitionsTopicResult()
                    .setName(topic.name())
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message()));
  }
}
