package milena.kafka.api.admin.topic;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import milena.client.BrokerClient;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.changes.TopicChanges;
import milena.kafka.api.permission.TopicPermissions;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;

/** Wires the APIs for topics and their leaders. */
public final class TopicWiring {
  private TopicWiring() {}

  /** Tells which missing topics must not be created automatically. */
  public interface Reservations {
    Reservations NONE = names -> CompletableFuture.completedFuture(Set.of());

    CompletionStage<Set<String>> among(Set<String> names);
  }

  /**
   * @param refusesConnections whether a broker is down, though the controller has not fenced it yet
   */
  public static List<Api<?>> apis(
      ApiParts parts,
      IntPredicate refusesConnections,
      Reservations reservations,
      BrokerClient brokers) {
    ImageSource images = parts.images();
    EffectiveSettings settings = parts.settings();
    ControllerClient controller = parts.controller();
    TopicReadiness readiness = readiness(parts);
    MutationAdmission admission = new MutationAdmission(controller);
    AutoCreation creation = new AutoCreation(controller, settings, admission, reservations);
    FailoverWaits failovers =
        new FailoverWaits(parts.waits(), refusesConnections, parts.blocking());
    return List.of(
        Api.of(
            ApiSpec.METADATA,
            new MetadataHandler(parts.nodeId(), images, settings, creation, failovers),
            () -> TopicPermissions.metadata(images, () -> settings.broker().topics().autoCreate())),
        Api.of(
            ApiSpec.DESCRIBE_TOPIC_PARTITIONS,
            new DescribeTopicPartitionsHandler(images, settings),
            () -> TopicPermissions.describeTopicPartitions(images)),
        Api.of(ApiSpec.CREATE_TOPICS, createTopics(parts, true), TopicPermissions::createTopics)
            .logged(TopicChanges::created),
        Api.of(
                ApiSpec.DELETE_TOPICS,
                new DeleteTopicsHandler(
                    images,
                    settings,
                    controller,
                    parts.waits(),
                    admission,
                    new OffsetsTopicGuard(brokers)),
                () -> TopicPermissions.deleteTopics(images))
            .logged(TopicChanges::deleted),
        Api.of(
                ApiSpec.CREATE_PARTITIONS,
                new CreatePartitionsHandler(images, controller, readiness, admission),
                TopicPermissions::createPartitions)
            .logged(TopicChanges::grown),
        Api.onCluster(
                ApiSpec.ELECT_LEADERS, new ElectLeadersHandler(controller), AclOperation.ALTER)
            .logged(TopicChanges::elected));
  }

  /**
   * CreateTopics for topics that other APIs create in a client's name. It undeletes none, because
   * those APIs check only the permission to create.
   */
  public static ApiHandler<CreateTopicsRequestData> createTopics(ApiParts parts) {
    return createTopics(parts, false);
  }

  private static ApiHandler<CreateTopicsRequestData> createTopics(
      ApiParts parts, boolean undeletes) {
    return new CreateTopicsHandler(
        parts.controller(),
        parts.images(),
        parts.settings(),
        readiness(parts),
        new MutationAdmission(parts.controller()),
        undeletes);
  }

  /** Waits until new topics can be used. */
  public static TopicReadiness readiness(ApiParts parts) {
    return new TopicReadiness(parts.nodeId(), parts.waits(), parts.replicas());
  }
}
