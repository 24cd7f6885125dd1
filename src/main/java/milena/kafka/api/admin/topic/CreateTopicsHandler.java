package milena.kafka.api.admin.topic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.Controller;
import milena.common.Keyed;
import milena.common.Outcome;
import milena.common.config.ConfigLayers;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.kafka.api.admin.config.ConfigDescriptions;
import milena.kafka.api.admin.config.ConfigDescriptions.Described;
import milena.metadata.CreatedTopic;
import milena.metadata.DeletedTopic;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Handles CreateTopics, which creates topics, and responds when they can be used. */
record CreateTopicsHandler(
    ControllerClient controller,
    ImageSource images,
    EffectiveSettings settings,
    TopicReadiness readiness,
    MutationAdmission admission,
    boolean undeletes)
    implements ApiHandler<CreateTopicsRequestData> {
  private static final int THROTTLED_SINCE_VERSION = 6;

  @Override
  public CompletionStage<CreateTopicsResponseData> handle(
      RequestContext context, CreateTopicsRequestData request) {
    Map<String, Outcome> rejected = rejected(request);
    List<NewTopic> wanted = new ArrayList<>();
    for (CreatableTopic topic : request.topics()) {
      if (!rejected.containsKey(topic.name())) {
        wanted.add(wanted(topic));
      }
    }
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    rejected.forEach((name, outcome) -> Keyed.add(response.topics(), result(name, outcome)));
    return admission
        .admit(
            context,
            wanted,
            this::partitions,
            THROTTLED_SINCE_VERSION,
            request.timeoutMs(),
            topic -> Keyed.add(response.topics(), result(topic.name(), MutationAdmission.REJECTED)))
        .thenCompose(admitted -> create(admitted, request, response));
  }

  /** How many partitions a topic will have; none if it exists, since it isn't created then. */
  private int partitions(NewTopic topic) {
    if (images.current().topic(topic.name()) != null) {
      return 0;
    } else if (!topic.assignments().isEmpty()) {
      return topic.assignments().size();
    }
    return topic.partitions() > 0 ? topic.partitions() : settings.broker().topics().partitions();
  }

  private CompletionStage<CreateTopicsResponseData> create(
      List<NewTopic> wanted, CreateTopicsRequestData request, CreateTopicsResponseData response) {
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(response);
    }
    long started = System.nanoTime();
    return controller
        .<Controller.TopicsCreated>ask(
            request.timeoutMs(),
            replyTo -> new Controller.CreateTopics(wanted, request.validateOnly(), replyTo))
        .thenCompose(
            reply -> {
              reply.topics().forEach(topic -> Keyed.add(response.topics(), result(topic)));
              long spentMs = (System.nanoTime() - started) / 1_000_000;
              return request.validateOnly()
                  ? CompletableFuture.completedFuture(response)
                  : readiness
                      .await(made(reply.topics()), request.timeoutMs() - spentMs)
                      .thenApply(ready -> response);
            });
  }

  /** Topics that are rejected without asking the controller. */
  private Map<String, Outcome> rejected(CreateTopicsRequestData request) {
    Map<String, Outcome> rejected = new LinkedHashMap<>();
    Set<String> names = new HashSet<>();
    for (CreatableTopic topic : request.topics()) {
      if (!names.add(topic.name())) {
        rejected.put(topic.name(), Outcome.of(Errors.INVALID_REQUEST, "Duplicate topic name."));
      } else if (topic.name().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
        rejected.put(
            topic.name(),
            Outcome.of(
                Errors.INVALID_REQUEST,
                "Creation of internal topic " + topic.name() + " is prohibited."));
      } else if (!undeletes && topic.configs().find(DeletedTopic.UNDELETE) != null) {
        rejected.put(
            topic.name(),
            Outcome.of(
                Errors.INVALID_CONFIG, "Unknown topic config name: " + DeletedTopic.UNDELETE));
      }
    }
    return rejected;
  }

  private static NewTopic wanted(CreatableTopic topic) {
    List<NewTopic.Assignment> assignments = new ArrayList<>();
    for (CreatableReplicaAssignment assignment : topic.assignments()) {
      assignments.add(new NewTopic.Assignment(assignment.partitionIndex(), assignment.brokerIds()));
    }
    Map<String, String> configs = new LinkedHashMap<>();
    for (CreatableTopicConfig config : topic.configs()) {
      configs.put(config.name(), config.value());
    }
    return new NewTopic(
        topic.name(), topic.numPartitions(), topic.replicationFactor(), assignments, configs);
  }

  private static Map<Uuid, Integer> made(List<CreatedTopic> topics) {
    Map<Uuid, Integer> made = new HashMap<>();
    for (CreatedTopic topic : topics) {
      if (topic.outcome().ok()) {
        made.put(topic.id(), topic.partitions());
      }
    }
    return made;
  }

  private static CreatableTopicResult result(String name, Outcome outcome) {
    return new CreatableTopicResult()
        .setName(name)
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message());
  }

  private CreatableTopicResult result(CreatedTopic topic) {
    CreatableTopicResult result = result(topic.name(), topic.outcome());
    if (!topic.outcome().ok()) {
      return result;
    }
    ConfigLayers broker = settings.broker().layers().forTopic(topic.name());
    List<CreatableTopicConfigs> configs = new ArrayList<>();
    for (Described setting : ConfigDescriptions.ofCreatedTopic(topic.configs(), broker)) {
      configs.add(
          new CreatableTopicConfigs()
              .setName(setting.name())
              .setValue(setting.value())
              .setReadOnly(setting.readOnly())
              .setConfigSource(setting.source().id())
              .setIsSensitive(setting.sensitive()));
    }
    return result
        .setTopicId(topic.id())
        .setNumPartitions(topic.partitions())
        .setReplicationFactor(topic.replicationFactor())
        .setConfigs(configs);
  }
}
