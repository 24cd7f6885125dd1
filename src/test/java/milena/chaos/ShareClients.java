package milena.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import milena.chaos.Finding.Kind;
import milena.chaos.process.ProcessCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A share group on a topic with schema validation and fsync. It must process every acknowledged
 * record, also after releasing it, and the brokers must confirm each acceptance at most once.
 */
final class ShareClients {
  /** Also the name of the group. */
  static final String TOPIC = SecuritySetup.USER;

  static final Map<String, String> NODE_SETTINGS =
      Map.of(
          "share.coordinator.state.topic.num.partitions", "4",
          "group.share.delivery.count.limit", "10",
          "group.share.record.lock.duration.ms", "15000");

  private final Map<String, Object> settings;
  private final History history;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> processed = ConcurrentHashMap.newKeySet();
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private final List<Thread> members = new ArrayList<>();
  private Thread producing;
  private volatile boolean isProducing = true;
  private volatile boolean isConsuming = true;

  ShareClients(Map<String, Object> settings, History history) {
    this.settings = settings;
    this.history = history;
  }

  void start(Admin admin, Random random) throws ExecutionException, InterruptedException {
    var group = new ConfigResource(ConfigResource.Type.GROUP, TOPIC);
    var earliest =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
    Map<String, String> configs = Map.of("milena.schema.value", "json", "flush.messages", "1");
    admin.createTopics(List.of(new NewTopic(TOPIC, 3, (short) 3).configs(configs))).all().get();
    producing = Clients.start(history, "share-producer", this::produce);
    random
        .longs(2)
        .mapToObj(Random::new)
        .forEach(own -> members.add(Clients.start(history, "share-member", () -> consume(own))));
  }

  private void produce() {
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; isProducing; number++) {
        String value = Integer.toString(number);
        producer.send(
            new ProducerRecord<>(TOPIC, value, value),
            (metadata, failure) -> {
              if (failure == null) {
                acknowledged.add(value);
              } else if (!(failure instanceof RetriableException)) {
                history.found(Kind.CLIENT_ERROR, "order " + value + " failed with " + failure);
              }
            });
        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      }
    }
  }

  private void consume(Random random) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("group.id", TOPIC);
    config.put("share.acknowledgement.mode", "explicit");
    while (isConsuming) {
      try (var consumer =
          new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of(TOPIC));
        for (int polls = random.nextInt(400); polls > 0 && isConsuming; polls--) {
          process(consumer, random);
        }
      } catch (TimeoutException fault) {
        // A new member takes over.
      }
    }
  }

  private void process(KafkaShareConsumer<String, String> consumer, Random random) {
    List<ConsumerRecord<String, String>> accepted = new ArrayList<>();
    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(500))) {
      if (record.deliveryCount().orElseThrow() == 1 && random.nextInt(10) == 0) {
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
      } else {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        processed.add(record.value());
        accepted.add(record);
      }
    }
    List<Integer> committedPartitions =
        consumer.commitSync().entrySet().stream()
            .filter(result -> result.getValue().isEmpty())
            .map(result -> result.getKey().partition())
            .toList();
    for (ConsumerRecord<String, String> record : accepted) {
      if (committedPartitions.contains(record.partition()) && !confirmed.add(record.value())) {
        history.found(Kind.COMMIT_FORGOTTEN, "the share group accepted twice: " + record);
      }
    }
  }

  int confirmations() {
    return confirmed.size();
  }

  void finish(int seconds) {
    isProducing = false;
    Clients.join(List.of(producing));
    if (!ProcessCluster.await(seconds, () -> processed.containsAll(acknowledged))) {
      List<String> missing =
          acknowledged.stream().filter(value -> !processed.contains(value)).limit(20).toList();
      history.found(Kind.SKIPPED, "the share group never processed " + missing);
    }
    isConsuming = false;
    Clients.join(members);
  }

  String summary() {
    return "%d orders acknowledged, %d processed, %d acceptances confirmed"
        .formatted(acknowledged.size(), processed.size(), confirmed.size());
  }
}
