package milena.testkit;

import static org.junit.Assert.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.broker.coordinator.Coordinators;
import milena.common.TopicIdPartition;
import milena.share.state.SharePartitionKey;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Share groups go on, and remember what they have accepted, whichever nodes die meanwhile. */
@Category(Slow.class)
public class ShareGroupFailoverIT extends JUnitSuite {
  private static final String TOPIC = "jobs";
  private static final int BATCH = 200;

  private final Set<String> delivered = new HashSet<>();

  /** Those whose acceptance the broker has confirmed. */
  private final Set<String> accepted = new HashSet<>();

  private int sent;

  @Test
  public void noRecordIsLostOrComesAgainWhenLeadersAndCoordinatorsDie() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .config("min.insync.replicas", "2")
                .config("share.coordinator.state.topic.num.partitions", "3")
                .config("offsets.topic.num.partitions", "3")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
      // Each node leads one of three partitions, so that each victim does.
      Uuid topic =
          admin.createTopics(List.of(new NewTopic(TOPIC, 3, (short) 3))).topicId(TOPIC).get();
      Map<TopicPartition, Long> starts = new HashMap<>();
      for (int partition = 0; partition < 3; partition++) {
        starts.put(new TopicPartition(TOPIC, partition), 0L);
      }
      admin.alterShareGroupOffsets("workers", starts).all().get();
      var workers = List.of(consumer(cluster), consumer(cluster));
      try {
        send(producer);
        finish(workers, admin);
        int stateCoordinator = leader(admin, Topic.SHARE_GROUP_STATE_TOPIC_NAME, stateKey(topic));
        int groupCoordinator = leader(admin, Topic.GROUP_METADATA_TOPIC_NAME, "workers");
        for (int victim : new int[] {stateCoordinator, groupCoordinator}) {
          send(producer);
          workers.forEach(this::work);
          cluster.killNode(victim);
          send(producer);
          finish(workers, admin);
          cluster.startNode(victim);
          send(producer);
          finish(workers, admin);
        }
      } finally {
        // A consumer would wait for nodes that it has lost sight of.
        workers.forEach(worker -> worker.close(Duration.ofSeconds(1)));
      }
    }
  }

  private void send(KafkaProducer<String, String> producer) {
    for (int k = 0; k < BATCH; k++) {
      producer.send(new ProducerRecord<>(TOPIC, Integer.toString(sent++)));
    }
    producer.flush();
  }

  /** Has all records accepted. */
  private void finish(List<KafkaShareConsumer<String, String>> workers, Admin admin)
      throws Exception {
    while (delivered.size() < sent || lag(admin) > 0) {
      workers.forEach(this::work);
    }
  }

  private static long lag(Admin admin) throws Exception {
    return admin
        .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo("workers")
        .get()
        .values()
        .stream()
        .mapToLong(partition -> partition.lag().orElseThrow())
        .sum();
  }

  private void work(KafkaShareConsumer<String, String> worker) {
    Map<TopicPartition, List<String>> taken = new HashMap<>();
    for (ConsumerRecord<String, String> record : worker.poll(Duration.ofMillis(100))) {
      assertFalse(record.value() + " was accepted before", accepted.contains(record.value()));
      delivered.add(record.value());
      worker.acknowledge(record, AcknowledgeType.ACCEPT);
      taken
          .computeIfAbsent(
              new TopicPartition(record.topic(), record.partition()), any -> new ArrayList<>())
          .add(record.value());
    }
    worker
        .commitSync()
        .forEach(
            (partition, failure) -> {
              if (failure.isEmpty()) {
                accepted.addAll(taken.get(partition.topicPartition()));
              }
            });
  }

  private static KafkaShareConsumer<String, String> consumer(MilenaCluster cluster) {
    KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit",
                "max.poll.records",
                20),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of(TOPIC));
    return consumer;
  }

  private static String stateKey(Uuid topic) {
    return new SharePartitionKey("workers", new TopicIdPartition(topic, 0)).coordinatorKey();
  }

  /** The node that coordinates what has this key. */
  private static int leader(Admin admin, String topic, String key) throws Exception {
    List<TopicPartitionInfo> partitions =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    return partitions.get(Coordinators.partitionFor(key, partitions.size())).leader().id();
  }
}
