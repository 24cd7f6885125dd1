package milena.testkit;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Transactions end as their producers decide, whichever nodes die meanwhile. */
@Category(Slow.class)
public class TransactionFailoverIT extends JUnitSuite {
  private static final TopicPartition PAID = new TopicPartition("paid", 0);
  private static final TopicPartition RECEIVED = new TopicPartition("received", 0);

  /** What has happened when nodes die. */
  private enum Step {
    SENT,
    OFFSETS_SENT,
    ENDED
  }

  @Test
  public void transactionsEndAsDecidedThoughNodesDieAtEachStep() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .config("min.insync.replicas", "2")
                .config("transaction.state.log.num.partitions", "3")
                .config("offsets.topic.num.partitions", "3")
                .config("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        KafkaConsumer<String, String> reader = reader(cluster);
        KafkaProducer<String, String> committing = producer(cluster, "committing", 60_000);
        KafkaProducer<String, String> aborting = producer(cluster, "aborting", 60_000);
        KafkaProducer<String, String> forgetful = producer(cluster, "forgetful", 1_000)) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(PAID.topic(), 1, (short) 3),
                  new NewTopic(RECEIVED.topic(), 1, (short) 3)))
          .all()
          .get();
      committing.initTransactions();
      aborting.initTransactions();
      forgetful.initTransactions();
      List<String> expected = new ArrayList<>();
      for (Step death : Step.values()) {
        // The coordinator dies, then all nodes.
        for (boolean all : new boolean[] {false, true}) {
          int coordinator =
              admin
                  .describeTransactions(List.of("committing"))
                  .all()
                  .get()
                  .get("committing")
                  .coordinatorId();
          List<Integer> victims = all ? cluster.nodeIds() : List.of(coordinator);
          expected.add(death + " of " + (all ? "all" : "the coordinator"));
          begin(committing, expected.get(expected.size() - 1));
          begin(aborting, "aborted");
          if (death == Step.SENT) {
            restart(cluster, victims);
          }
          sendOffset(committing, reader.groupMetadata(), expected.size());
          sendOffset(aborting, reader.groupMetadata(), 1_000);
          if (death == Step.OFFSETS_SENT) {
            restart(cluster, victims);
          }
          committing.commitTransaction();
          aborting.abortTransaction();
          if (death == Step.ENDED) {
            restart(cluster, victims);
          }
        }
      }
      begin(forgetful, "never ended");
      begin(committing, "last");
      committing.commitTransaction();
      expected.add("last");
      for (TopicPartition partition : List.of(PAID, RECEIVED)) {
        assertEquals(expected, read(reader, partition, "last"));
      }
      assertEquals(expected.size() - 1, reader.committed(Set.of(PAID)).get(PAID).offset());
    }
  }

  private static void begin(KafkaProducer<String, String> producer, String value) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(PAID.topic(), value));
    producer.send(new ProducerRecord<>(RECEIVED.topic(), value));
    producer.flush();
  }

  private static void sendOffset(
      KafkaProducer<String, String> producer, ConsumerGroupMetadata group, long offset) {
    producer.sendOffsetsToTransaction(Map.of(PAID, new OffsetAndMetadata(offset)), group);
  }

  private static void restart(MilenaCluster cluster, List<Integer> nodes) {
    nodes.forEach(cluster::killNode);
    CompletableFuture.allOf(
            nodes.stream()
                .map(id -> CompletableFuture.runAsync(() -> cluster.startNode(id)))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private static List<String> read(
      KafkaConsumer<String, String> reader, TopicPartition partition, String last) {
    List<String> values = new ArrayList<>();
    reader.assign(List.of(partition));
    reader.seekToBeginning(List.of(partition));
    while (!values.contains(last)) {
      reader.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  private static KafkaConsumer<String, String> reader(MilenaCluster cluster) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "group.id",
            "readers",
            "enable.auto.commit",
            false,
            "isolation.level",
            "read_committed"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static KafkaProducer<String, String> producer(
      MilenaCluster cluster, String id, int timeoutMs) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "transactional.id",
            id,
            "transaction.timeout.ms",
            timeoutMs),
        new StringSerializer(),
        new StringSerializer());
  }
}
