package milena.it.monitoring;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.broker.logging.DecisionLog;
import milena.it.fixture.Await;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.testing.LogLines;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** An operator finds by name what a broker has removed, and why a group rebalances. */
public class DecisionLogIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static LogLines log;
  private static MilenaNode node;
  private static Admin admin;

  @BeforeClass
  public static void start() throws Exception {
    node =
        MilenaNode.builder()
            .dataDir(FILES.newFolder("data").toPath())
            .config("group.initial.rebalance.delay.ms", "0")
            .config("group.consumer.min.heartbeat.interval.ms", "200")
            .config("group.consumer.heartbeat.interval.ms", "200")
            .config("group.share.delivery.count.limit", "2")
            .config("log.initial.task.delay.ms", "100")
            .config("log.retention.check.interval.ms", "200")
            .config("log.cleaner.backoff.ms", "200")
            .config("producer.id.expiration.ms", "2000")
            .config("producer.id.expiration.check.interval.ms", "200")
            .config("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200")
            .start();
    log = new LogLines(DecisionLog.class);
    admin = Admin.create(settings(Map.of()));
  }

  @AfterClass
  public static void stop() {
    admin.close();
    node.close();
    log.close();
  }

  private static Map<String, Object> settings(Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(own);
    all.put("bootstrap.servers", node.bootstrapServers());
    return all;
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> own) {
    return new KafkaProducer<>(settings(own), new StringSerializer(), new StringSerializer());
  }

  private static void create(String topic, Map<String, String> configs) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs))).all().get();
  }

  private static boolean isLogged(String pattern) {
    return log.all().stream().anyMatch(line -> line.matches(".*" + pattern + ".*"));
  }

  private static void awaitLine(String pattern) throws Exception {
    Await.until("the log has " + pattern, () -> isLogged(pattern));
  }

  @Test
  public void slowConsumersOfBothProtocols() throws Exception {
    create("slow", Map.of());
    for (String protocol : List.of("classic", "consumer")) {
      Map<String, Object> own =
          Map.of(
              "group.id",
              protocol,
              "group.protocol",
              protocol,
              "client.id",
              "snail",
              "max.poll.interval.ms",
              1_000);
      try (var consumer =
          new KafkaConsumer<>(settings(own), new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of("slow"));
        pollUntil(consumer, "Group " + protocol + " is stable");
        awaitLine("Group " + protocol + " removed .*client snail at /127.0.0.1");
        pollUntil(consumer, "Group " + protocol + " .*see max.poll.interval.ms\\.");
      }
      String json =
          ToolProcess.milena(
                  "", "groups", "describe", protocol, "--json", "-b", node.bootstrapServers())
              .output();
      JsonNode rebalances = new ObjectMapper().readTree(json).get("rebalances");
      assertTrue(json, rebalances.findValuesAsText("setting").contains("max.poll.interval.ms"));
      assertEquals("snail", rebalances.at("/0/causes/0/client").asText());
    }
    assertTrue(isLogged("client reason: \"consumer poll timeout has expired"));
  }

  private static void pollUntil(KafkaConsumer<?, ?> consumer, String pattern) throws Exception {
    Await.until(pattern, () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && isLogged(pattern));
  }

  @Test
  public void segmentsProducerIdsAndReplicas() throws Exception {
    create("brief", Map.of("retention.ms", "1"));
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>("brief", "x")).get();
    }
    awaitLine("segments of brief-0 with offsets 0 to 0: .*retention.ms=1");
    awaitLine("producer ids \\d+ in brief-0");
    admin.deleteTopics(List.of("brief")).all().get();
    awaitLine("replica of brief-0 .*its topic was deleted");
  }

  @Test
  public void compaction() throws Exception {
    create("table", Map.of("cleanup.policy", "compact", "segment.ms", "1"));
    try (var producer = producer(Map.of("enable.idempotence", false))) {
      Await.until(
          "a compaction is logged",
          () ->
              producer.send(new ProducerRecord<>("table", "k", "v")).get().hasOffset()
                  && isLogged("Compacted table-0 below offset"));
    }
  }

  @Test
  public void transactionsAndFencedProducers() throws Exception {
    create("ledger", Map.of());
    Map<String, Object> own = Map.of("transactional.id", "payer", "transaction.timeout.ms", 1_000);
    try (var first = producer(own);
        var second = producer(own)) {
      first.initTransactions();
      second.initTransactions();
      awaitLine("Fenced producer id \\d+, epoch 0 of payer");
      second.beginTransaction();
      second.send(new ProducerRecord<>("ledger", "x"));
      awaitLine("transaction of payer .* in ledger-0: .*transaction.timeout.ms=1000");
    }
  }

  @Test
  public void shareRecordsAtTheDeliveryLimit() throws Exception {
    create("jobs", Map.of());
    Map<String, Object> own =
        Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit");
    try (var producer = producer(Map.of("enable.idempotence", false));
        var consumer =
            new KafkaShareConsumer<>(
                settings(own), new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("jobs"));
      Await.until(
          "records are archived",
          () -> {
            producer.send(new ProducerRecord<>("jobs", "x"));
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(each -> consumer.acknowledge(each, AcknowledgeType.RELEASE));
            return isLogged("Share group workers archives offsets \\d+ to \\d+ of jobs-0");
          });
    }
    awaitLine("Group workers removed .* left");
  }
}
