package milena.it.restore;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.it.fixture.Read;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Everything that clients can see of a small cluster, to be compared with another. */
final class ClusterContents {
  private ClusterContents() {}

  /** All that somebody who moves would look for, by its name. */
  static Map<String, Object> of(Admin admin, String bootstrapServers) throws Exception {
    Map<String, Object> all = new TreeMap<>();
    all.put("cluster id", admin.describeCluster().clusterId().get());
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicDescription topic :
        admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values()) {
      all.put("id of " + topic.name(), topic.topicId());
      topic
          .partitions()
          .forEach(p -> partitions.add(new TopicPartition(topic.name(), p.partition())));
      all.put(
          "settings of " + topic.name(), settings(admin, ConfigResource.Type.TOPIC, topic.name()));
    }
    for (String isolation : List.of("read_uncommitted", "read_committed")) {
      try (var consumer = consumer(bootstrapServers, isolation)) {
        all.put("starts", consumer.beginningOffsets(partitions));
        all.put("ends, " + isolation, consumer.endOffsets(partitions));
        Read.all(consumer, partitions.toArray(TopicPartition[]::new))
            .forEach(
                record ->
                    all.put(
                        isolation
                            + " "
                            + record.topic()
                            + "-"
                            + record.partition()
                            + "@"
                            + record.offset(),
                        text(record)));
      }
    }
    for (String group : List.of("classic", "consumer")) {
      all.put(
          "offsets of " + group,
          admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
    }
    all.put("settings of brokers", settings(admin, ConfigResource.Type.BROKER, ""));
    all.put("settings of broker 1", settings(admin, ConfigResource.Type.BROKER, "1"));
    all.put("rules", Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
    all.put("users", admin.describeUserScramCredentials().all().get().toString());
    all.put("quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
    all.put(
        "replicas",
        admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey,
                    e ->
                        new TreeSet<>(
                            e.getValue().replicaInfos().keySet().stream()
                                .map(TopicPartition::toString)
                                .toList()))));
    return all;
  }

  private static Map<String, String> settings(Admin admin, ConfigResource.Type type, String name)
      throws Exception {
    ConfigResource resource = new ConfigResource(type, name);
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
        .filter(entry -> entry.source().name().startsWith("DYNAMIC"))
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  private static String text(ConsumerRecord<String, String> record) {
    return record.timestampType()
        + " "
        + record.timestamp()
        + " "
        + record.leaderEpoch()
        + " "
        + record.key()
        + "="
        + record.value()
        + " "
        + Arrays.stream(record.headers().toArray())
            .map(header -> header.key() + new String(header.value(), StandardCharsets.ISO_8859_1))
            .toList();
  }

  private static KafkaConsumer<String, String> consumer(String bootstrapServers, String isolation) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", bootstrapServers, "isolation.level", isolation),
        new StringDeserializer(),
        new StringDeserializer());
  }
}
