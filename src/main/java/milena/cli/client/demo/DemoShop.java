package milena.cli.client.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import milena.cli.client.Json;
import milena.common.threads.Threads;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a shop with Kafka's ordinary clients until the process exits: it produces orders, which one
 * consumer group keeps up with and another does not.
 */
public final class DemoShop {
  public static final String TOPIC = "demo-orders";
  private static final String HEALTHY_GROUP = "demo-billing";
  public static final String SLOW_GROUP = "demo-shipping";

  private static final long ORDER_INTERVAL_MS = 25;
  private static final long SHIPPING_MS = 100;

  private static final List<Map.Entry<String, String>> CUSTOMERS =
      List.of(
          Map.entry("Amara", "NG"),
          Map.entry("Björn", "SE"),
          Map.entry("Chen", "CN"),
          Map.entry("Diego", "MX"),
          Map.entry("Elif", "TR"),
          Map.entry("Farah", "JO"),
          Map.entry("Grace", "US"),
          Map.entry("Hana", "JP"));
  private static final List<String> ITEMS = List.of("apples", "bread", "cheese", "dates", "tea");

  /** Seven hours' worth. A user may remove the retention, and the disk must not fill up. */
  private static final long ORDERS_MAX = 1_000_000;

  private static final Map<String, String> RETENTION =
      Map.of(
          "retention.ms", "86400000", "retention.bytes", "67108864", "segment.bytes", "16777216");

  private interface Client {
    void run() throws IOException, InterruptedException, ExecutionException;
  }

  private final String servers;
  private final String registry;

  private DemoShop(String servers, String registry) {
    this.servers = servers;
    this.registry = registry;
  }

  /** Returns at once. A client that fails prints why, and leaves the cluster running. */
  public static void start(String bootstrapServers, String registryUrls) {
    DemoShop shop = new DemoShop(bootstrapServers, registryUrls.split(",")[0]);
    start("checkout", shop::open);
  }

  private static void start(String name, Client client) {
    Threads.start(
        "milena-demo-" + name,
        () -> {
          try {
            client.run();
          } catch (IOException | InterruptedException | ExecutionException | RuntimeException e) {
            System.err.println("milena: The demo's " + name + " has stopped: " + e.getMessage());
          }
        });
  }

  private void open() throws IOException, InterruptedException, ExecutionException {
    createTopic();
    OrderSerializer serializer = OrderSerializer.register(registry, TOPIC);
    start("billing", () -> consume(HEALTHY_GROUP, "billing-1", 0));
    start("shipping", () -> consume(SLOW_GROUP, "shipping-1", SHIPPING_MS));
    produce(serializer);
  }

  private void createTopic() throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      NewTopic topic = new NewTopic(TOPIC, Optional.of(3), Optional.empty()).configs(RETENTION);
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  private void produce(OrderSerializer serializer) throws InterruptedException, ExecutionException {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", servers, "client.id", "checkout", "linger.ms", 0);
    Random random = new Random();
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), serializer)) {
      for (long id = 1; id <= ORDERS_MAX; id++) {
        var customer = CUSTOMERS.get(random.nextInt(CUSTOMERS.size()));
        ObjectNode order = Json.object().put("id", id);
        order
            .putObject("customer")
            .put("name", customer.getKey())
            .put("country", customer.getValue());
        order
            .put("item", ITEMS.get(random.nextInt(ITEMS.size())))
            .put("quantity", 1 + random.nextInt(9));
        producer.send(new ProducerRecord<>(TOPIC, customer.getKey(), order)).get();
        Thread.sleep(ORDER_INTERVAL_MS);
      }
    }
  }

  private void consume(String group, String client, long workMs) throws InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            group,
            "client.id",
            client,
            // After a restart, the member takes its own place without waiting for a session
            // timeout.
            "group.instance.id",
            client,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            200,
            "max.poll.records",
            10,
            // With the default, the slow group would fetch many minutes of work at once.
            "max.partition.fetch.bytes",
            1024);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      consumer.subscribe(List.of(TOPIC));
      while (true) {
        Thread.sleep(workMs * consumer.poll(Duration.ofSeconds(1)).count());
      }
    }
  }
}
