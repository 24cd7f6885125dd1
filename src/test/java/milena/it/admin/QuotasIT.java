package milena.it.admin;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;
import static org.junit.Assume.assumeFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Quotas that Kafka's tool sets, and Kafka's clients under them. */
@Category(Slow.class)
public class QuotasIT extends JUnitSuite {
  private static final String CONFIGS = "org.apache.kafka.tools.ConfigCommand";
  private static final int BYTES_PER_SECOND = 100_000;
  private static final int RECORD_BYTES = 10_000;
  private static final int RECORDS = 50;

  /** All but the first two windows' worth, which may be sent at once. */
  private static final long LEAST_MS = 1000L * RECORDS * RECORD_BYTES / BYTES_PER_SECOND - 2_000;

  @ClassRule public static final BrokerRule KAFKA = BrokerRule.own(Map.of("quota.window.num", "2"));

  /**
   * Changes quotas with kafka-configs.
   *
   * @param entity names entities in turn: "--user ann --client-defaults"
   */
  private static void configure(String entity, String change, String quotas) {
    List<String> arguments =
        new ArrayList<>(List.of("--bootstrap-server", KAFKA.bootstrapServers(), "--alter"));
    arguments.addAll(List.of(entity.split(" ")));
    arguments.addAll(List.of(change, quotas));
    StockTool.kafka(CONFIGS, arguments.toArray(String[]::new)).printed("Completed updating");
  }

  /** The cluster's quotas by entity; null is the default of a type. */
  private static Map<Map<String, String>, Map<String, Double>> quotas() throws Exception {
    Map<Map<String, String>, Map<String, Double>> quotas = new HashMap<>();
    KAFKA
        .admin()
        .describeClientQuotas(ClientQuotaFilter.all())
        .entities()
        .get()
        .forEach((entity, limits) -> quotas.put(entity.entries(), limits));
    return quotas;
  }

  private static double throttleMs(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.entrySet().stream()
        .filter(metric -> metric.getKey().name().equals(name))
        .mapToDouble(metric -> (double) metric.getValue().metricValue())
        .max()
        .orElseThrow();
  }

  /** Sends all records; returns how long it took. */
  private static long produce(KafkaProducer<String, String> producer, String topic) {
    long begunAt = System.nanoTime();
    for (int i = 0; i < RECORDS; i++) {
      producer.send(new ProducerRecord<>(topic, "x".repeat(RECORD_BYTES)));
    }
    producer.flush();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunAt);
  }

  private static long consume(KafkaConsumer<String, String> consumer, String topic) {
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    long begunAt = System.nanoTime();
    int[] received = new int[1];
    Await.until(
        "all records are there",
        () -> {
          received[0] += consumer.poll(Duration.ofMillis(100)).count();
          return received[0] == RECORDS;
        });
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunAt);
  }

  @Test
  public void clientsKeepTheirLimitAndTheirNeighboursAreNotSlowedDown() throws Exception {
    String topic = KAFKA.topic("slow", 1);
    String other = KAFKA.topic("fast", 1);
    configure(
        "--client slow",
        "--add-config",
        "producer_byte_rate=%1$d,consumer_byte_rate=%1$d".formatted(BYTES_PER_SECOND));
    Await.until(
        "the broker has the quota", () -> quotas().containsKey(Map.of("client-id", "slow")));
    try (KafkaProducer<String, String> slow = KAFKA.producer("client.id", "slow");
        KafkaProducer<String, String> fast = KAFKA.producer("client.id", "fast")) {
      long slowMs = produce(slow, topic);
      produce(fast, other);
      assertTrue("took only " + slowMs, slowMs >= LEAST_MS);
      assertTrue(throttleMs(slow.metrics(), "produce-throttle-time-max") > 0);
      assertEquals(0, throttleMs(fast.metrics(), "produce-throttle-time-max"), 0);
    }
    try (KafkaConsumer<String, String> slow = KAFKA.consumer("client.id", "slow");
        KafkaConsumer<String, String> fast = KAFKA.consumer("client.id", "fast")) {
      long slowMs = consume(slow, topic);
      consume(fast, topic);
      assertTrue("took only " + slowMs, slowMs >= LEAST_MS);
      assertTrue(throttleMs(slow.metrics(), "fetch-throttle-time-max") > 0);
      assertEquals(0, throttleMs(fast.metrics(), "fetch-throttle-time-max"), 0);
    }
  }

  @Test
  public void aGroupLearnsThatAQuotaHoldsItBack() throws Exception {
    assumeFalse("this is about Milena", TestBroker.isApacheKafka());
    String topic = KAFKA.topic("thrifty", 1);
    configure("--client thrifty", "--add-config", "consumer_byte_rate=" + BYTES_PER_SECOND / 5);
    Await.until(
        "the broker has the quota", () -> quotas().containsKey(Map.of("client-id", "thrifty")));
    try (KafkaProducer<String, String> producer = KAFKA.producer();
        KafkaConsumer<String, String> consumer =
            KAFKA.consumer("client.id", "thrifty", "group.id", topic, "max.poll.records", 1)) {
      produce(producer, topic);
      consumer.subscribe(List.of(topic));
      Await.until("it reads", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      consumer.commitSync();
      CompletableFuture<StockTool> described =
          CompletableFuture.supplyAsync(
              () ->
                  ToolProcess.milena(
                      "", "groups", "describe", topic, "-b", KAFKA.bootstrapServers()));
      while (!described.isDone()) {
        consumer.poll(Duration.ofMillis(100));
      }
      described.get().printed("behind by ", "; its quota throttles it ");
    }
  }

  @Test
  public void aClientThatCreatesTooManyPartitionsIsRejected() throws Exception {
    configure("--client hasty", "--add-config", "controller_mutation_rate=1");
    Map<String, Object> hasty =
        Map.of("bootstrap.servers", KAFKA.bootstrapServers(), "client.id", "hasty");
    CreateTopicsOptions once = new CreateTopicsOptions().retryOnQuotaViolation(false);
    try (Admin admin = Admin.create(hasty)) {
      Await.until(
          "a topic is refused",
          () -> {
            NewTopic topic = new NewTopic(BrokerRule.fresh("many"), 20, (short) 1);
            try {
              admin.createTopics(List.of(topic), once).all().get();
              return false;
            } catch (ExecutionException e) {
              return e.getCause() instanceof ThrottlingQuotaExceededException;
            }
          });
    }
  }

  @Test
  public void theToolNamesUsersClientIdsDefaultsAndAddresses() throws Exception {
    Map<Map<String, String>, Map<String, Double>> expected = new HashMap<>();
    set("--user ann", expected, "user", "ann");
    set("--user ann --client shop", expected, "user", "ann", "client-id", "shop");
    set("--user-defaults", expected, "user", null);
    set("--client-defaults", expected, "client-id", null);
    set("--ip 10.0.0.1", expected, "ip", "10.0.0.1");
    set("--ip-defaults", expected, "ip", null);
    Await.until("all quotas are set", () -> quotas().entrySet().containsAll(expected.entrySet()));
    configure("--user ann", "--delete-config", "request_percentage");
    Await.until("one is gone", () -> !quotas().containsKey(Map.of("user", "ann")));
  }

  private static void set(
      String arguments, Map<Map<String, String>, Map<String, Double>> expected, String... entity) {
    String key = entity[0].equals("ip") ? "connection_creation_rate" : "request_percentage";
    configure(arguments, "--add-config", key + "=5000");
    Map<String, String> names = new HashMap<>();
    for (int i = 0; i < entity.length; i += 2) {
      names.put(entity[i], entity[i + 1]);
    }
    expected.put(names, Map.of(key, 5000.0));
  }
}
