package milena.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.common.Keyed;
import milena.metadata.TopicImage;
import milena.retention.CleanupChange;
import milena.retention.DataLossPreview;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Creates topics and changes settings. */
final class TopicActions {
  private static final short CREATE_VERSION = 7;
  private static final short ALTER_VERSION = 1;
  private static final int TIMEOUT_MS = 10_000;
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  private TopicActions() {}

  /**
   * Creates a topic.
   *
   * @param body {@code name}, and if given {@code partitions}, {@code replicas} and {@code like}:
   *     the topic whose settings the new one gets
   */
  static Map<String, Object> create(ClusterAccess cluster, int self, JsonNode body) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName(body.path("name").asText().strip())
            .setNumPartitions(count(body, "partitions", Integer.MAX_VALUE))
            .setReplicationFactor((short) count(body, "replicas", Short.MAX_VALUE));
    String like = body.path("like").asText("");
    if (!like.isEmpty()) {
      TopicImage model = TopicList.find(cluster, like);
      if (!TopicList.seesSettings(cluster, like)) {
        throw new HttpFailure(
            403,
            "No ACL lets you see the settings of "
                + like
                + ". Ask for the operation DESCRIBE_CONFIGS.");
      }
      ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, model.name());
      cluster
          .image()
          .config(resource)
          .forEach(
              (name, value) ->
                  Keyed.add(
                      topic.configs(), new CreatableTopicConfig().setName(name).setValue(value)));
    }
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    Keyed.add(request.topics(), topic);
    CreateTopicsResponseData response =
        BrokerQueries.one(cluster.call(self, request, CREATE_VERSION));
    CreatableTopicResult created = response.topics().iterator().next();
    HttpFailure.check(created.errorCode(), created.errorMessage());
    return Map.of("name", created.name());
  }

  /** Returns -1, for the cluster's default, if the field is missing. */
  private static int count(JsonNode body, String field, int max) {
    String text = body.hasNonNull(field) ? body.get(field).asText() : "-1";
    if (!text.matches("-1|\\d{1,10}") || Long.parseLong(text) > max) {
      throw HttpFailure.invalid("The number of %s must be from 1 to %d.".formatted(field, max));
    }
    return Integer.parseInt(text);
  }

  /**
   * Reads a change of a topic's or a broker's settings.
   *
   * @param body a value for each name, null to remove it
   */
  static CleanupChange change(ConfigResource.Type type, String name, JsonNode body) {
    Map<String, String> set = new LinkedHashMap<>();
    List<String> unset = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : body.properties()) {
      if (each.getValue().isNull()) {
        unset.add(each.getKey());
      } else if (each.getValue().isContainerNode()) {
        throw HttpFailure.invalid(
            "The value of %s must be a string, such as \"a,b\" for a list."
                .formatted(each.getKey()));
      } else {
        set.put(each.getKey(), each.getValue().asText());
      }
    }
    try {
      return CleanupChange.parse(new ConfigResource(type, name), set, unset);
    } catch (IllegalArgumentException e) {
      throw HttpFailure.invalid(e.getMessage());
    }
  }

  /**
   * Fails with a preview if the change would delete stored records.
   *
   * @param preview sees all topics, so that a user's missing permission hides no loss
   */
  static void requireNoLoss(ClusterAccess cluster, DataLossPreview preview, CleanupChange change) {
    boolean mayAlter =
        change.isOfTopic()
            ? cluster.may(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, change.resource().name())
            : cluster.may(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    if (!mayAlter) {
      return; // the change is rejected, and a preview would reveal too much
    }
    List<String> effects = preview.of(change, topic -> TopicList.seesSettings(cluster, topic));
    if (!effects.isEmpty()) {
      throw HttpFailure.unconfirmed(effects);
    }
  }

  static Map<String, Object> configure(ClusterAccess cluster, int broker, CleanupChange change) {
    AlterableConfigCollection changes = new AlterableConfigCollection();
    change.set().forEach((name, value) -> Keyed.add(changes, alteration(name, SET, value)));
    change.unset().forEach(name -> Keyed.add(changes, alteration(name, DELETE, null)));
    String name = change.resource().name();
    AlterConfigsResource resource =
        new AlterConfigsResource()
            .setResourceType(change.resource().type().id())
            .setResourceName(name)
            .setConfigs(changes);
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    Keyed.add(request.resources(), resource);
    IncrementalAlterConfigsResponseData response =
        BrokerQueries.one(cluster.call(broker, request, ALTER_VERSION));
    var altered = response.responses().get(0);
    HttpFailure.check(altered.errorCode(), altered.errorMessage());
    return Map.of("name", name, "warnings", change.warnings());
  }

  private static AlterableConfig alteration(String name, byte operation, String value) {
    return new AlterableConfig().setName(name).setConfigOperation(operation).setValue(value);
  }
}
