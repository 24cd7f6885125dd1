package milena.kafka.api.admin.topic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.common.Keyed;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.ListenerView;
import milena.kafka.api.RequestContext;
import milena.kafka.api.UnknownTopics;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.StoredImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Metadata, which returns brokers, topics and partition leaders, and creates missing topics
 * on request.
 */
record MetadataHandler(
    int nodeId,
    ImageSource images,
    EffectiveSettings settings,
    AutoCreation creation,
    FailoverWaits failovers)
    implements ApiHandler<MetadataRequestData> {
  private static final short WITH_TAGS = 9;
  private static final short BY_TOPIC_ID = 12;

  @Override
  public CompletionStage<MetadataResponseData> handle(
      RequestContext context, MetadataRequestData request) {
    requireReadable(context, request);
    UnknownTopics.requireFew(request, images.current());
    Set<String> missing = missing(request, images.current(), context.apiVersion());
    CompletionStage<MetadataResponseData> response =
        failovers.respond(() -> respond(context, request));
    if (request.allowAutoTopicCreation() && settings.broker().topics().autoCreate()) {
      creation.start(context, missing);
    }
    return response;
  }

  private static void requireReadable(RequestContext context, MetadataRequestData request) {
    if (request.topics() == null || context.apiVersion() >= BY_TOPIC_ID) {
      return;
    }
    for (MetadataRequestTopic topic : request.topics()) {
      if (topic.name() == null) {
        throw new InvalidRequestException(
            "Each topic needs a name in Metadata version " + context.apiVersion());
      }
      if (!topic.topicId().equals(Uuid.ZERO_UUID)) {
        throw new InvalidRequestException(
            "Topics can't be requested by id in Metadata version " + context.apiVersion());
      }
    }
  }

  private static boolean wantsAll(MetadataRequestData request, short version) {
    return request.topics() == null || (version == 0 && request.topics().isEmpty());
  }

  private static boolean isById(MetadataRequestTopic topic) {
    return !topic.topicId().equals(Uuid.ZERO_UUID);
  }

  /** Requested names that are valid but missing from the image. */
  private static Set<String> missing(
      MetadataRequestData request, ClusterImage image, short version) {
    Set<String> missing = new LinkedHashSet<>();
    if (!wantsAll(request, version)) {
      for (MetadataRequestTopic topic : request.topics()) {
        if (topic.name() != null
            && !isById(topic)
            && image.topic(topic.name()) == null
            && Topic.isValid(topic.name())) {
          missing.add(topic.name());
        }
      }
    }
    return missing;
  }

  private MetadataResponseData respond(RequestContext context, MetadataRequestData request) {
    ListenerView view = new ListenerView(images.current(), context.listenerName());
    MetadataResponseData response =
        new MetadataResponseData()
            .setClusterId(view.image().clusterId().orElse(null))
            .setControllerId(view.controllerId(nodeId));
    for (BrokerImage broker : view.liveBrokers()) {
      Endpoint endpoint = broker.listeners().get(context.listenerName());
      Keyed.add(
          response.brokers(),
          new MetadataResponseBroker()
              .setNodeId(broker.id())
              .setHost(endpoint.host())
              .setPort(endpoint.port())
              .setRack(broker.rack().orElse(null)));
    }
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
    }
    topics(view, context.apiVersion(), request)
        .forEach(entry -> Keyed.add(response.topics(), entry));
    if (context.apiVersion() >= WITH_TAGS && MirrorSource.CLIENT_ID.equals(context.clientId())) {
      for (MetadataResponseTopic topic : response.topics()) {
        if (topic.errorCode() == Errors.NONE.code()
            && settings.topic(view.image(), topic.name()).encryptionKey().isPresent()) {
          TaggedField.ENCRYPTED_TOPIC.put(topic);
        }
      }
      StorageOwner owner = StoredImage.owner(view.image());
      if (owner.number() > 0) {
        TaggedField.RESTORE_TIME.putLongs(response, owner.sinceMs());
      }
    }
    return response;
  }

  private static List<MetadataResponseTopic> topics(
      ListenerView view, short version, MetadataRequestData request) {
    int operations =
        request.includeTopicAuthorizedOperations()
            ? AuthorizedOperations.TOPIC
            : AuthorizedOperations.UNKNOWN;
    List<MetadataResponseTopic> topics = new ArrayList<>();
    if (wantsAll(request, version)) {
      for (TopicImage topic : view.image().topics().values()) {
        topics.add(known(view, version, topic, operations));
      }
      return topics;
    }
    Set<Uuid> responded = new LinkedHashSet<>();
    Set<String> unknown = new LinkedHashSet<>();
    for (MetadataRequestTopic wanted : request.topics()) {
      TopicImage topic =
          isById(wanted)
              ? view.image().topic(wanted.topicId())
              : wanted.name() == null ? null : view.image().topic(wanted.name());
      if (topic != null) {
        if (responded.add(topic.id())) {
          topics.add(known(view, version, topic, operations));
        }
      } else if (isById(wanted)) {
        topics.add(unknown(null, Errors.UNKNOWN_TOPIC_ID).setTopicId(wanted.topicId()));
      } else if (wanted.name() != null && unknown.add(wanted.name())) {
        topics.add(unknown(wanted.name(), whyUnknown(wanted.name())));
      }
    }
    return topics;
  }

  /** The error for a name that no topic has. */
  static Errors whyUnknown(String name) {
    return Topic.isValid(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
  }

  private static MetadataResponseTopic unknown(String name, Errors error) {
    return new MetadataResponseTopic()
        .setErrorCode(error.code())
        .setName(name)
        .setIsInternal(name != null && Topic.isInternal(name));
  }

  private static MetadataResponseTopic known(
      ListenerView view, short version, TopicImage topic, int operations) {
    MetadataResponseTopic response =
        new MetadataResponseTopic()
            .setErrorCode(Errors.NONE.code())
            .setName(topic.name())
            .setTopicId(topic.id())
            .setIsInternal(Topic.isInternal(topic.name()))
            .setTopicAuthorizedOperations(operations);
    List<MetadataResponsePartition> partitions = response.partitions();
    for (PartitionImage partition : topic.partitions()) {
      partitions.add(partition(view, version, partitions.size(), partition));
    }
    return response;
  }

  private static MetadataResponsePartition partition(
      ListenerView view, short version, int index, PartitionImage partition) {
    Errors error = view.leaderError(partition, version >= 6);
    MetadataResponsePartition response =
        new MetadataResponsePartition()
            .setPartitionIndex(index)
            .setLeaderId(error == Errors.NONE ? partition.leader() : PartitionImage.NO_LEADER)
            .setLeaderEpoch(partition.leaderEpoch())
            .setReplicaNodes(partition.replicas())
            .setIsrNodes(partition.isr())
            .setOfflineReplicas(view.offlineReplicas(partition));
    if (version == 0) {
      // Version 0 can't mark replicas as offline, so they are left out.
      response
          .setReplicaNodes(view.reachable(partition.replicas()))
          .setIsrNodes(view.reachable(partition.isr()));
      boolean complete =
          response.replicaNodes().size() == partition.replicas().size()
              && response.isrNodes().size() == partition.isr().size();
      error = error == Errors.NONE && !complete ? Errors.REPLICA_NOT_AVAILABLE : error;
    }
    return response.setErrorCode(error.code());
  }
}
