package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.OffsetQueries;
import milena.cli.client.StartingPoint;
import milena.cli.client.Topics;
import milena.common.config.ConfigLayers.SourcedValue;
import milena.lag.OffsetResetPlan.Range;
import milena.lag.TieredOffsets;
import milena.retention.TopicSurvey;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Surveys the topics of any Kafka cluster, with the admin client. */
record AdminTopicSurvey(Admin admin) implements TopicSurvey {
  @Override
  public Collection<String> topics() {
    return Topics.all(admin);
  }

  @Override
  public Collection<Integer> brokers() {
    return await(admin.describeCluster().nodes()).stream().map(Node::id).toList();
  }

  @Override
  public Map<String, Map<String, Effective>> settings(List<ConfigResource> resources) {
    Map<String, Map<String, Effective>> settings = new HashMap<>();
    admin
        .describeConfigs(resources, new DescribeConfigsOptions().includeSynonyms(true))
        .values()
        .forEach(
            (resource, response) -> {
              try {
                settings.put(resource.name(), byName(await(response)));
              } catch (UnknownTopicOrPartitionException | AuthorizationException e) {
                // The change fails likewise, or is of a broker whose topics the user may not see.
              }
            });
    return settings;
  }

  private static Map<String, Effective> byName(Config config) {
    Map<String, Effective> settings = new HashMap<>();
    for (ConfigEntry entry : config.entries()) {
      List<SourcedValue> synonyms =
          entry.synonyms().stream()
              .map(each -> new SourcedValue(each.name(), each.value(), sourceOf(each.source())))
              .toList();
      settings.put(entry.name(), new Effective(entry.value(), sourceOf(entry.source()), synonyms));
    }
    return settings;
  }

  private static ConfigSource sourceOf(ConfigEntry.ConfigSource source) {
    for (ConfigSource each : ConfigSource.values()) {
      if (each.source() == source) {
        return each;
      }
    }
    return ConfigSource.UNKNOWN;
  }

  @Override
  public long records(String topic) {
    return ranges(topic).values().stream().mapToLong(range -> range.end() - range.start()).sum();
  }

  @Override
  public long recordsBefore(String topic, long timestampMs) {
    Map<TopicPartition, Range> ranges = ranges(topic);
    return OffsetQueries.resolve(admin, new StartingPoint.Time(timestampMs), ranges)
        .entrySet()
        .stream()
        .mapToLong(kept -> kept.getValue() - ranges.get(kept.getKey()).start())
        .sum();
  }

  @Override
  public long remoteOnlyRecords(String name) {
    TopicDescription topic = describe(name);
    var parts = TieredOffsetQueries.of(admin, topic).values();
    if (parts.size() < topic.partitions().size()) {
      throw new KafkaException("A leader of " + name + " didn't respond");
    }
    return parts.stream().mapToLong(TieredOffsets::onlyStored).sum();
  }

  @Override
  public long largestPartitionBytes(String topic) {
    List<Integer> leaders =
        describe(topic).partitions().stream().map(each -> each.leader().id()).distinct().toList();
    return Topics.sizes(await(admin.describeLogDirs(leaders).allDescriptions())).entrySet().stream()
        .filter(size -> size.getKey().topic().equals(topic))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  private Map<TopicPartition, Range> ranges(String topic) {
    return OffsetQueries.ranges(admin, Topics.partitions(List.of(describe(topic))).keySet());
  }

  /** Without a leader, the admin client would retry until its timeout. */
  private TopicDescription describe(String name) {
    TopicDescription topic = Topics.describe(admin, List.of(name)).iterator().next();
    if (!topic.partitions().stream().allMatch(Topics::hasLeader)) {
      throw new LeaderNotAvailableException("A partition of " + name + " has no leader");
    }
    return topic;
  }
}
