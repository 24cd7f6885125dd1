package milena.upgrade;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import milena.it.fixture.RegistryNode;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * This program fills a cluster with each kind of stored data, and describes the contents as text.
 * It uses nothing but public classes, so that a released version can run it: compiled against that
 * version, {@link #main} leaves the directories that {@link ReleasedDataIT} opens.
 */
final class StoredCluster {
  /** What the cluster held when it ended, one fact a line. */
  static final String FACTS = "facts.txt";

  private static final int LARGE_VALUE_BYTES = 100_000;
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private StoredCluster() {}

  /**
   * Fills new directories. Brokers store their working directory, so run it in a neutral one.
   *
   * @param args the directory, how many nodes, and {@code stop} or {@code kill}
   */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[0]));
    int nodes = Integer.parseInt(args[1]);
    StoredTiers.prepare(directory);
    MilenaCluster source = StoredMirrors.startSource(directory);
    MilenaCluster cluster = plan(directory, nodes).start();
    fill(cluster, nodes);
    StoredTiers.fill(cluster.bootstrapServers(), (short) nodes);
    StoredMirrors.fill(source.bootstrapServers(), cluster.bootstrapServers());
    RegistryNode registry = new RegistryNode(cluster.node(1));
    StoredSchemas.fill(registry);
    Files.write(directory.resolve(StoredSchemas.FACTS), StoredSchemas.facts(registry));
    StoredBalancer.fill(cluster.bootstrapServers(), nodes);
    StoredDelays.fill(cluster.bootstrapServers(), (short) nodes);
    Files.write(
        directory.resolve(StoredDelays.FACTS), StoredDelays.facts(cluster.bootstrapServers()));
    StoredJournal journal = StoredJournal.fill(directory, cluster.bootstrapServers(), nodes);
    StoredFeatures.fill(cluster.bootstrapServers(), (short) nodes);
    Files.write(directory.resolve(FACTS), facts(cluster.bootstrapServers()));
    Files.write(
        directory.resolve(StoredFeatures.FACTS), StoredFeatures.facts(cluster.bootstrapServers()));
    if (nodes == 1 && args[2].equals("stop")) {
      StoredTiers.backUp(directory, cluster.bootstrapServers());
    }
    if (args[2].equals("stop")) {
      cluster.nodeIds().parallelStream().forEach(cluster::stopNode);
      cluster.close();
      source.close();
    } else {
      journal.losePower();
    }
    Runtime.getRuntime().halt(0);
  }

  /** Nodes that forget nothing because it is old. */
  static MilenaCluster.Builder plan(Path directory, int nodes) {
    MilenaCluster.Builder plan = MilenaCluster.builder();
    StoredFeatures.SETTINGS.forEach(plan::config);
    StoredTiers.settings(directory).forEach(plan::config);
    Path sources = directory.resolve(StoredMirrors.SOURCES);
    if (Files.exists(sources)) {
      plan.schemas().config("milena.mirror.sources", sources.toString());
    }
    return plan.nodes(nodes)
        .directory(directory)
        .config("offsets.topic.num.partitions", "2")
        .config("offsets.retention.minutes", Integer.toString(Integer.MAX_VALUE))
        .config("log.retention.ms", "-1");
  }

  private static void fill(MilenaCluster cluster, int nodes) throws Exception {
    String servers = cluster.bootstrapServers();
    short replicas = (short) nodes;
    try (Admin admin = Admin.create(config(servers))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("codecs", 2, replicas),
                  new NewTopic("large", 1, replicas).configs(Map.of("segment.bytes", "1048576")),
                  new NewTopic("latest", 1, replicas).configs(Map.of("cleanup.policy", "compact")),
                  new NewTopic("shortened", 1, replicas),
                  new NewTopic("gone", 1, replicas)))
          .all()
          .get();
      for (String codec : CODECS) {
        produce(servers, codec, "codecs", 40, 20);
      }
      produce(servers, "none", "large", 30, LARGE_VALUE_BYTES);
      if (nodes > 1) {
        cluster.killNode(1); // what follows is of later leader epochs
      }
      produce(servers, "gzip", "latest", 30, 20);
      produce(servers, "lz4", "shortened", 60, 20);
      produce(servers, "none", "gone", 10, 20);
      admin
          .deleteRecords(
              Map.of(new TopicPartition("shortened", 0), RecordsToDelete.beforeOffset(17)))
          .all()
          .get();
      admin.deleteTopics(List.of("gone")).all().get();
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.BROKER, ""),
                  List.of(set("message.max.bytes", "2000000")),
                  new ConfigResource(ConfigResource.Type.TOPIC, "codecs"),
                  List.of(set("max.message.bytes", "3000000"))))
          .all()
          .get();
      if (nodes > 1) {
        cluster.startNode(1);
      }
      commit(servers, "billing", "codecs", 12);
      commit(servers, "shipping", "shortened", 40);
    }
  }

  static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  /** Writes records with every tenth key repeated and some values null. */
  static void produce(String servers, String codec, String topic, int count, int valueBytes)
      throws Exception {
    Properties config = config(servers);
    config.put("compression.type", codec);
    config.put("linger.ms", "20");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String value = i % 10 == 9 ? null : (codec + "-" + i + "-").repeat(valueBytes / 8);
        ProducerRecord<String, String> written =
            new ProducerRecord<>(topic, "key-" + i % 10, value);
        written.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
        sent.add(producer.send(written));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }
  }

  static void commit(String servers, String group, String topic, long offset) {
    Properties config = config(servers);
    config.put("group.id", group);
    try (KafkaConsumer<String, String> consumer = consumer(config)) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(offset, "by " + group)));
    }
  }

  /** All that a client can see of what the cluster keeps. */
  static List<String> facts(String servers) throws Exception {
    List<String> facts = new ArrayList<>();
    try (Admin admin = Admin.create(config(servers));
        KafkaConsumer<String, String> consumer = consumer(config(servers))) {
      facts.add("cluster " + admin.describeCluster().clusterId().get());
      facts.add("brokers " + changed(admin, new ConfigResource(ConfigResource.Type.BROKER, "")));
      Collection<String> names = new TreeSet<>(admin.listTopics().names().get());
      names.remove(StoredFeatures.TOPIC);
      names.remove(StoredDelays.TOPIC);
      names.remove("_schemas");
      Map<String, TopicDescription> topics =
          new TreeMap<>(admin.describeTopics(names).allTopicNames().get());
      for (TopicDescription topic : topics.values()) {
        ConfigResource settings = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        facts.add("topic " + topic.name() + " " + topic.topicId() + " " + changed(admin, settings));
        for (int i = 0; i < topic.partitions().size(); i++) {
          facts.addAll(records(consumer, new TopicPartition(topic.name(), i)));
        }
      }
      for (String group : List.of("billing", "shipping")) {
        facts.add(
            "group "
                + group
                + " "
                + admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
      }
    }
    return facts;
  }

  private static String changed(Admin admin, ConfigResource of) throws Exception {
    return admin.describeConfigs(List.of(of)).all().get().get(of).entries().stream()
        .filter(
            entry ->
                entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                    || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
        .map(entry -> entry.name() + "=" + entry.value())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  /** The facts about the first partition of a topic. */
  static List<String> records(String servers, String clientId, String topic) {
    Properties config = config(servers);
    config.put("client.id", clientId);
    try (KafkaConsumer<String, String> consumer = consumer(config)) {
      return records(consumer, new TopicPartition(topic, 0));
    }
  }

  private static List<String> records(KafkaConsumer<String, String> consumer, TopicPartition of) {
    consumer.assign(List.of(of));
    consumer.seekToBeginning(List.of(of));
    long end = consumer.endOffsets(List.of(of)).get(of);
    List<String> told = new ArrayList<>();
    told.add(of + " from " + consumer.position(of) + " to " + end);
    while (consumer.position(of) < end) {
      for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofSeconds(1))) {
        told.add(of + " " + told(each));
      }
    }
    return told;
  }

  private static String told(ConsumerRecord<String, String> record) {
    String headers =
        Arrays.stream(record.headers().toArray())
            .map(Header::value)
            .map(value -> new String(value, StandardCharsets.UTF_8))
            .collect(Collectors.joining(","));
    String value = record.value();
    return String.join(
        " ",
        Long.toString(record.offset()),
        record.leaderEpoch().toString(),
        Long.toString(record.timestamp()),
        record.key(),
        value == null || value.length() < 50 ? value : value.length() + " " + value.hashCode(),
        headers);
  }

  private static KafkaConsumer<String, String> consumer(Properties config) {
    config.put("enable.auto.commit", "false");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  private static Properties config(String servers) {
    Properties config = new Properties();
    config.put("bootstrap.servers", servers);
    return config;
  }
}
