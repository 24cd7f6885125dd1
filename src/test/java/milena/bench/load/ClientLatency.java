package milena.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates topics for the benchmark scripts, and clients that retry quickly. */
public final class ClientLatency {

  private ClientLatency() {}

  public static void main(String[] args) throws Exception {
    String server = args[1];
    switch (args[0]) {
      case "topics" -> topics(server, args[2].split(","), number(args[3]), args);
      case "create" ->
          System.out.println(create(server, args[2], number(args[3]), number(args[4])));
      default -> throw new IllegalArgumentException(args[0]);
    }
    System.exit(0);
  }

  private static int number(String text) {
    return Integer.parseInt(text);
  }

  static Map<String, Object> config(String server, Object... more) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", server);
    config.put("reconnect.backoff.ms", 10);
    config.put("reconnect.backoff.max.ms", 50);
    config.put("retry.backoff.ms", 20);
    config.put("retry.backoff.max.ms", 100);
    for (int i = 0; i < more.length; i += 2) {
      config.put((String) more[i], more[i + 1]);
    }
    return config;
  }

  static KafkaProducer<byte[], byte[]> producer(String server, Object... more) {
    return new KafkaProducer<>(
        config(server, more), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static double msSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  /** Makes topics, and gives their logs a second to be opened. */
  private static void topics(String server, String[] names, int partitions, String[] args)
      throws Exception {
    Map<String, String> settings = new HashMap<>();
    for (int i = 4; i < args.length; i++) {
      String[] setting = args[i].split("=");
      settings.put(setting[0], setting[1]);
    }
    List<NewTopic> topics =
        Arrays.stream(names).map(name -> topic(name, partitions).configs(settings)).toList();
    try (Admin admin = Admin.create(config(server))) {
      admin.createTopics(topics).all().get();
    }
    Thread.sleep(1000);
  }

  /** With as many replicas as the brokers' default says. */
  private static NewTopic topic(String name, int partitions) {
    return new NewTopic(name, Optional.of(partitions), Optional.empty());
  }

  static void createUntilDone(Admin admin, String topic, int partitions)
      throws InterruptedException {
    while (true) {
      try {
        admin.createTopics(List.of(topic(topic, partitions))).all().get();
        return;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof org.apache.kafka.common.errors.TopicExistsException) {
          return;
        }
        Thread.sleep(10);
      }
    }
  }

  /** Topics of so many partitions: until all leaders are named, and until each has a record. */
  static String create(String server, String prefix, int topics, int partitions) throws Exception {
    try (Admin admin = Admin.create(config(server));
        KafkaProducer<byte[], byte[]> producer =
            producer(server, "acks", "all", "delivery.timeout.ms", 400_000)) {
      admin.describeCluster().nodes().get();
      long start = System.nanoTime();
      List<String> names = new ArrayList<>();
      for (int i = 0; i < topics; i++) {
        names.add(prefix + i);
        createUntilDone(admin, prefix + i, partitions);
      }
      while (!allLed(admin, names, partitions)) {
        Thread.sleep(10);
      }
      double led = msSince(start);
      AtomicLong failures = new AtomicLong();
      for (String name : names) {
        for (int i = 0; i < partitions; i++) {
          producer.send(
              new ProducerRecord<>(name, i, null, new byte[100]),
              (metadata, failure) -> failures.addAndGet(failure == null ? 0 : 1));
        }
      }
      producer.flush();
      if (failures.get() > 0) {
        throw new IllegalStateException(failures + " partitions have taken no record");
      }
      return String.format("\"leaders_ms\":%.0f,\"all_written_ms\":%.0f", led, msSince(start));
    }
  }

  private static boolean allLed(Admin admin, List<String> names, int partitions) {
    try {
      return admin.describeTopics(names).allTopicNames().get().values().stream()
          .allMatch(
              topic ->
                  topic.partitions().size() == partitions
                      && topic.partitions().stream()
                          .allMatch(p -> p.leader() != null && !p.leader().isEmpty()));
    } catch (ExecutionException | InterruptedException notYet) {
      return false;
    }
  }
}
