package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import milena.chaos.process.Loopback;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.ProcessCluster;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** With the default session timeout, a pause of 5 s costs no acks=1 record, as in Kafka. */
@Category(Slow.class)
public class PausedLeaderIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("paused", 0);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private long next;

  /** The leader is also the active controller, whose successor doesn't know when it fell silent. */
  @Test
  public void aLeaderThatIsPausedForFiveSecondsLosesNothing() throws Exception {
    Path home = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
    home = Files.createTempDirectory(Files.createDirectories(home), "paused-leader-");
    try (ProcessCluster cluster = new ProcessCluster(3, new Loopback(home), home, Map.of())) {
      cluster
          .ids()
          .forEach(id -> cluster.configure(id, all -> all.remove("broker.session.timeout.ms")));
      cluster.startAll();
      String servers = cluster.bootstrapServers();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
          var producer =
              new KafkaProducer<>(
                  Map.<String, Object>of("bootstrap.servers", servers, "acks", "1", "linger.ms", 0),
                  new LongSerializer(),
                  new LongSerializer())) {
        int id = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        List<Integer> replicas = List.of(id, 1 + id % 3, 1 + (id + 1) % 3);
        admin
            .createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, replicas))))
            .all()
            .get();
        while (acknowledged.size() < 1_000) {
          send(producer);
        }

        NodeProcess leader = cluster.node(id);
        long untilNanos = System.nanoTime() + PAUSE_NANOS;
        leader.pause();
        try {
          while (System.nanoTime() - untilNanos < 0) {
            send(producer);
          }
        } finally {
          leader.resume();
        }
        producer.flush();
      }
      assertEquals("acknowledged", next, acknowledged.size());
      removeStored(servers);
      assertEquals("lost", Set.of(), acknowledged);
      assertFalse(cluster.nodes().stream().anyMatch(each -> each.hasSaid("Fencing broker")));
    }
  }

  private void send(KafkaProducer<Long, Long> producer) {
    long value = next++;
    producer.send(
        new ProducerRecord<>(PARTITION.topic(), value),
        (sent, failure) -> {
          if (failure == null) {
            acknowledged.add(value);
          }
        });
    LockSupport.parkNanos(200_000);
  }

  /** Reads up to a record that all replicas have, and that follows all others. */
  private void removeStored(String servers) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "max.poll.records", 100_000);
    try (var producer = new KafkaProducer<>(config, new LongSerializer(), new LongSerializer());
        var consumer =
            new KafkaConsumer<>(config, new LongDeserializer(), new LongDeserializer())) {
      long last = producer.send(new ProducerRecord<>(PARTITION.topic(), -1L)).get().offset();
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, 0);
      assertTrue(
          "all is read",
          ProcessCluster.await(
              60,
              () -> {
                consumer
                    .poll(Duration.ofMillis(100))
                    .forEach(each -> acknowledged.remove(each.value()));
                return consumer.position(PARTITION) > last;
              }));
    }
  }
}
