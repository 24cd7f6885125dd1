package milena.streams.parity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's own clients: they prepare and inspect topics, independently of both libraries. */
public final class TestClients implements AutoCloseable {
  private final String bootstrapServers;
  private final Admin admin;
  private final KafkaProducer<String, String> producer;

  public TestClients(String bootstrapServers) {
    this.bootstrapServers = bootstrapServers;
    this.admin = Admin.create(properties(Map.of()));
    this.producer = producer(Map.of("linger.ms", "0"));
  }

  public String bootstrapServers() {
    return bootstrapServers;
  }

  public Admin admin() {
    return admin;
  }

  /** A producer that the caller closes. */
  public KafkaProducer<String, String> producer(Map<String, String> properties) {
    return new KafkaProducer<>(
        properties(properties), new StringSerializer(), new StringSerializer());
  }

  /** Creates a topic and waits until its partitions have a leader. */
  public void createTopic(String topic, int partitions, Map<String, String> configs)
      throws Exception {
    admin
        .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
        .all()
        .get();
    awaitLeaders(topic, partitions);
  }

  /** The same, with these replicas for each partition. */
  public void createTopic(String topic, int partitions, List<Integer> replicas) throws Exception {
    Map<Integer, List<Integer>> assignment = new HashMap<>();
    IntStream.range(0, partitions).forEach(partition -> assignment.put(partition, replicas));
    admin.createTopics(List.of(new NewTopic(topic, assignment))).all().get();
    awaitLeaders(topic, partitions);
  }

  private void awaitLeaders(String topic, int partitions) {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    IntStream.range(0, partitions)
        .forEach(partition -> ends.put(new TopicPartition(topic, partition), OffsetSpec.latest()));
    Await.until(
        topic + " has leaders",
        () ->
            admin
                .listOffsets(ends)
                .all()
                .toCompletionStage()
                .handle((offsets, failure) -> failure == null)
                .toCompletableFuture()
                .get());
  }

  public void write(List<ProducerRecord<String, String>> records) throws Exception {
    write(producer, records);
  }

  /** A new producer has no sequence numbers from before a topic was recreated or truncated. */
  public void writeWithNewProducer(List<ProducerRecord<String, String>> records) throws Exception {
    try (var fresh = producer(Map.of("max.in.flight.requests.per.connection", "1"))) {
      write(fresh, records);
    }
  }

  private static void write(
      KafkaProducer<String, String> producer, List<ProducerRecord<String, String>> records)
      throws Exception {
    for (Future<RecordMetadata> sent : records.stream().map(producer::send).toList()) {
      sent.get();
    }
  }

  /** All records that are readable now, partition by partition. */
  public List<ConsumerRecord<String, String>> read(String topic, String isolationLevel) {
    Map<String, String> reading =
        Map.of(
            "isolation.level",
            isolationLevel,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            "10");
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            properties(reading), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(info -> new TopicPartition(topic, info.partition()))
              .toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      Await.until(
          topic + " is read",
          () -> {
            consumer.poll(Duration.ofMillis(10)).forEach(records::add);
            return ends.keySet().stream()
                .allMatch(each -> consumer.position(each) >= ends.get(each));
          });
    }
    records.sort(Comparator.comparing(ConsumerRecord::partition));
    return records;
  }

  public Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  public Collection<MemberDescription> members(String group) throws Exception {
    return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members();
  }

  /** Those of the groups that have a member. */
  public Set<String> withMembers(Set<String> groups) throws Exception {
    return admin.describeConsumerGroups(groups).all().get().values().stream()
        .filter(group -> !group.members().isEmpty())
        .map(ConsumerGroupDescription::groupId)
        .collect(Collectors.toSet());
  }

  private Map<String, Object> properties(Map<String, String> more) {
    Map<String, Object> all = new HashMap<>(more);
    all.put("bootstrap.servers", bootstrapServers);
    all.put("enable.metrics.push", "false");
    all.put("metric.reporters", "");
    all.put("default.api.timeout.ms", Long.toString(Await.LIMIT.toMillis()));
    all.put("retry.backoff.ms", "20");
    return all;
  }

  @Override
  public void close() {
    producer.close();
    admin.close();
  }
}
