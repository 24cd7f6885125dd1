package milena.http.console;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import milena.common.config.ConfigLayers.SourcedValue;
import milena.lag.ClusterOffsets;
import milena.lag.TieredOffsets;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.retention.CleanupChange;
import milena.retention.TopicSurvey;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Surveys topics over the node's own links. */
record NodeTopicSurvey(ClusterAccess cluster, int self) implements TopicSurvey {
  private static final short DESCRIBE_VERSION = 4;

  @Override
  public Collection<String> topics() {
    return cluster.image().topics().values().stream().map(TopicImage::name).toList();
  }

  @Override
  public Collection<Integer> brokers() {
    return BrokerQueries.live(cluster.image());
  }

  @Override
  public Map<String, Map<String, Effective>> settings(List<ConfigResource> resources) {
    Map<String, Map<String, Effective>> settings = new HashMap<>();
    resources.stream()
        .collect(Collectors.groupingBy(this::brokerFor))
        .forEach((broker, own) -> settings.putAll(describe(broker, own)));
    return settings;
  }

  private int brokerFor(ConfigResource resource) {
    return resource.type() == ConfigResource.Type.BROKER ? Integer.parseInt(resource.name()) : self;
  }

  private Map<String, Map<String, Effective>> describe(int broker, List<ConfigResource> resources) {
    DescribeConfigsRequestData request = new DescribeConfigsRequestData().setIncludeSynonyms(true);
    for (ConfigResource each : resources) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(each.type().id())
                  .setResourceName(each.name())
                  .setConfigurationKeys(CleanupChange.SETTINGS_READ));
    }
    DescribeConfigsResponseData response;
    try {
      response = BrokerQueries.one(cluster.call(broker, request, DESCRIBE_VERSION));
    } catch (HttpFailure e) {
      throw new KafkaException("Broker " + broker + " didn't respond", e);
    }
    Map<String, Map<String, Effective>> settings = new HashMap<>();
    for (DescribeConfigsResult result : response.results()) {
      if (result.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
        HttpFailure.check(result.errorCode(), result.errorMessage());
        settings.put(result.resourceName(), byName(result));
      }
    }
    return settings;
  }

  private static Map<String, Effective> byName(DescribeConfigsResult result) {
    Map<String, Effective> settings = new HashMap<>();
    for (var entry : result.configs()) {
      List<SourcedValue> synonyms =
          entry.synonyms().stream()
              .map(
                  each ->
                      new SourcedValue(
                          each.name(), each.value(), ConfigSource.forId(each.source())))
              .toList();
      ConfigSource source = ConfigSource.forId(entry.configSource());
      settings.put(entry.name(), new Effective(entry.value(), source, synonyms));
    }
    return settings;
  }

  @Override
  public long records(String topic) {
    return sum(ends(topic)) - sum(starts(topic));
  }

  @Override
  public long recordsBefore(String topic, long timestampMs) {
    long skipped = sum(starts(topic));
    return sum(ofAll(topic, offsets().since(timestampMs, ends(topic)))) - skipped;
  }

  @Override
  public long remoteOnlyRecords(String topic) {
    return ofAll(topic, offsets().tiered(starts(topic), ends(topic))).values().stream()
        .mapToLong(TieredOffsets::onlyStored)
        .sum();
  }

  @Override
  public long largestPartitionBytes(String name) {
    TopicImage topic = TopicList.find(cluster, name);
    List<Integer> leaders =
        topic.partitions().stream().map(PartitionImage::leader).distinct().toList();
    var responses = BrokerQueries.directories(cluster, leaders, List.of(topic)).values();
    if (responses.size() < leaders.size()) {
      throw noResponse(name);
    }
    return responses.stream()
        .flatMap(response -> response.results().stream())
        .flatMap(directory -> directory.topics().stream())
        .flatMap(replicas -> replicas.partitions().stream())
        .mapToLong(replica -> replica.partitionSize())
        .max()
        .orElse(0);
  }

  private Map<TopicPartition, Long> starts(String topic) {
    return ofAll(topic, offsets().starts(partitions(topic)));
  }

  private Map<TopicPartition, Long> ends(String topic) {
    return ofAll(topic, offsets().ends(partitions(topic)));
  }

  private ClusterOffsets offsets() {
    return BrokerQueries.offsets(cluster);
  }

  private Collection<TopicPartition> partitions(String topic) {
    return TopicList.partitions(TopicList.find(cluster, topic));
  }

  /** A partition that is missing from the response may be the one that loses records. */
  private <T> Map<TopicPartition, T> ofAll(
      String topic, CompletionStage<Map<TopicPartition, T>> response) {
    Map<TopicPartition, T> found = BrokerQueries.one(response);
    if (!found.keySet().containsAll(partitions(topic))) {
      throw noResponse(topic);
    }
    return found;
  }

  private static KafkaException noResponse(String topic) {
    return new KafkaException("A leader of " + topic + " didn't respond");
  }

  private static long sum(Map<TopicPartition, Long> offsets) {
    return offsets.values().stream().mapToLong(Long::longValue).sum();
  }
}
