package milena.kafka.api.admin.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.config.ConfigLayers;
import milena.common.config.ConfigLayers.SourcedValue;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.admin.config.ConfigDescriptions.Described;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.utils.Utils;

/**
 * Handles DescribeConfigs, which returns the settings of topics, groups, this broker and its
 * loggers, with their sources.
 *
 * @param taskAssignor the name of the default assignor of streams groups
 */
record DescribeConfigsHandler(
    int nodeId,
    ImageSource images,
    EffectiveSettings settings,
    LogLevels logLevels,
    String taskAssignor)
    implements ApiHandler<DescribeConfigsRequestData> {
  @Override
  public CompletionStage<DescribeConfigsResponseData> handle(
      RequestContext context, DescribeConfigsRequestData request) {
    ClusterImage image = images.current();
    DescribeConfigsResponseData response = new DescribeConfigsResponseData();
    for (DescribeConfigsResource resource : request.resources()) {
      DescribeConfigsResult result =
          new DescribeConfigsResult()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName());
      try {
        result.setConfigs(entries(request, resource, described(image, resource)));
      } catch (ApiException e) {
        result.setErrorCode(Errors.forException(e).code()).setErrorMessage(e.getMessage());
      }
      response.results().add(result);
    }
    return CompletableFuture.completedFuture(response);
  }

  private List<Described> described(ClusterImage image, DescribeConfigsResource resource) {
    String name = resource.resourceName();
    ConfigLayers broker = settings.broker(image).layers();
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    Map<String, String> own = image.config(new ConfigResource(type, name));
    return switch (type) {
      case TOPIC -> {
        Topic.validate(name);
        if (image.topic(name) == null) {
          throw new UnknownTopicOrPartitionException(Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
        }
        yield ConfigDescriptions.ofTopic(own, broker.forTopic(name));
      }
      case BROKER -> {
        if (name.isEmpty()) {
          yield ConfigDescriptions.ofAllBrokers(own);
        }
        ConfigResources.requireNode(name, nodeId, " or empty string");
        yield ConfigDescriptions.ofBroker(broker);
      }
      case BROKER_LOGGER -> {
        requireName(name, "Broker id");
        ConfigResources.requireNode(name, nodeId, "");
        yield loggers();
      }
      case CLIENT_METRICS -> {
        requireName(name, "Client metrics subscription name");
        yield ConfigDescriptions.ofClientMetrics(own);
      }
      case GROUP -> {
        requireName(name, "Group name");
        yield ConfigDescriptions.ofGroup(own, broker, taskAssignor);
      }
      default ->
          throw new InvalidRequestException(
              "Unexpected resource type " + resource.resourceType() + " for resource " + name);
    };
  }

  private static void requireName(String name, String what) {
    if (name.isEmpty()) {
      throw new InvalidRequestException(what + " must not be empty");
    }
  }

  private List<Described> loggers() {
    List<Described> loggers = new ArrayList<>();
    for (Map.Entry<String, String> each : new TreeMap<>(logLevels.levels()).entrySet()) {
      loggers.add(
          new Described(
              each.getKey(),
              null,
              each.getValue(),
              ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG,
              false,
              List.of()));
    }
    return loggers;
  }

  private static List<DescribeConfigsResourceResult> entries(
      DescribeConfigsRequestData request,
      DescribeConfigsResource resource,
      List<Described> described) {
    List<String> wanted = resource.configurationKeys();
    List<DescribeConfigsResourceResult> entries = new ArrayList<>();
    for (Described each : described) {
      if (wanted == null || wanted.isEmpty() || wanted.contains(each.name())) {
        entries.add(entry(request, each));
      }
    }
    return entries;
  }

  private static DescribeConfigsResourceResult entry(
      DescribeConfigsRequestData request, Described each) {
    boolean logger = each.source() == ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
    DescribeConfigsResourceResult entry =
        new DescribeConfigsResourceResult()
            .setName(each.name())
            .setValue(shown(each.value()))
            .setReadOnly(each.readOnly())
            .setConfigSource(each.source().id())
            .setIsSensitive(!logger && each.sensitive())
            .setConfigType(each.type());
    if (request.includeSynonyms()) {
      for (SourcedValue sources : each.sources()) {
        entry
            .synonyms()
            .add(
                new DescribeConfigsSynonym()
                    .setName(sources.name())
                    .setValue(each.sensitive() ? null : shown(sources.value()))
                    .setSource(sources.source().id()));
      }
    }
    return entry.setDocumentation(request.includeDocumentation() ? each.documentation() : null);
  }

  /** Values that exceed the protocol's limit may have been stored by older versions. */
  private static String shown(String value) {
    return value == null || Utils.utf8Length(value) <= Short.MAX_VALUE
        ? value
        : "(too long to be shown)";
  }
}
