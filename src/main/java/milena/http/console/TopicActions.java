package milena.http.console;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import milena.common.Keyed;
import milena.metadata.TopicImage;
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
            .setNumPartitions(body.path("partitions").asInt(-1))
            .setReplicationFactor((short) body.path("replicas").asInt(-1));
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

  /**
   * Changes settings of a topic or a broker.
   *
   * @param body a value for each name, null to remove it
   */
  static Map<String, Object> configure(
      ClusterAccess cluster, int broker, ConfigResource.Type type, String name, JsonNode body) {
    AlterableConfigCollection changes = new AlterableConfigCollection();
    for (Map.Entry<String, JsonNode> each : body.properties()) {
      boolean isRemoved = each.getValue().isNull();
      Keyed.add(
          changes,
          new AlterableConfig()
              .setName(each.getKey())
              .setConfigOperation(isRemoved ? DELETE : SET)
              .setValue(isRemoved ? null : each.getValue().asText()));
    }
    AlterConfigsResource resource =
        new AlterConfigsResource()
            .setResourceType(type.id())
            .setResourceName(name)
            .setConfigs(changes);
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    Keyed.add(request.resources(), resource);
    IncrementalAlterConfigsResponseData response =
        BrokerQueries.one(cluster.call(broker, request, ALTER_VERSION));
    var altered = response.responses().get(0);
    HttpFailure.check(altered.errorCode(), altered.errorMessage());
    return Map.of("name", name);
  }
}
