package milena.bench.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * This program uses brokers as a typical test suite does. Prints the milliseconds of each part, in
 * a line.
 */
public final class SuiteTime {
  private static long sinceNanos;

  private SuiteTime() {}

  public static void main(String[] arguments) throws Exception {
    String system = arguments[0];
    sinceNanos = System.nanoTime();
    ComparedBrokers.Running first = ComparedBrokers.start(system);
    long firstMs = lapMs();
    first.end().close();
    lapMs();
    ComparedBrokers.Running second = ComparedBrokers.start(system);
    long secondMs = lapMs();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", second.servers()))) {
      for (int i = 0; i < 100; i++) {
        smallTest(second.servers(), admin, "test-" + i);
      }
    }
    long testsMs = lapMs();
    for (int i = 0; i < 10; i++) {
      transaction(second.servers(), "transaction-" + i);
    }
    long transactionsMs = lapMs();
    second.end().close();
    System.out.printf("times %s %d %d %d %d%n", system, firstMs, secondMs, testsMs, transactionsMs);
    System.exit(0);
  }

  private static long lapMs() {
    long before = sinceNanos;
    sinceNanos = System.nanoTime();
    return (sinceNanos - before) / 1_000_000;
  }

  private static void smallTest(String servers, Admin admin, String name) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
    try (KafkaProducer<String, String> producer = producer(Map.of("bootstrap.servers", servers))) {
      producer.send(new ProducerRecord<>(name, name)).get();
    }
    read(servers, name, name);
  }

  private static void transaction(String servers, String name) {
    try (KafkaProducer<String, String> producer =
        producer(Map.of("bootstrap.servers", servers, "transactional.id", name))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", name));
      producer.commitTransaction();
    }
    read(servers, "orders", name);
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> config) {
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** Reads in a new group until the value has come. */
  private static void read(String servers, String topic, String value) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", value,
            "auto.offset.reset", "earliest",
            "isolation.level", "read_committed",
            // A consumer that closes waits for its last fetch.
            "fetch.max.wait.ms", "10");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (true) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          if (record.value().equals(value)) {
            return;
          }
        }
      }
    }
  }
}
