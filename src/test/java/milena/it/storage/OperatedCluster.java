package milena.it.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A cluster with the clients and commands of its operator. */
final class OperatedCluster implements AutoCloseable {
  final MilenaCluster nodes;
  final Admin admin;
  private final Path root;

  OperatedCluster(MilenaCluster.Builder plan, Path root) {
    this.root = root;
    this.nodes = plan.directory(root).start();
    this.admin = Admin.create(nodes.clientProperties());
  }

  /** Creates a topic with one partition. */
  void create(String topic, List<Integer> replicas, Map<String, String> configs) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(configs)))
        .all()
        .get();
  }

  KafkaProducer<String, String> producer(Map<String, String> more) {
    Map<String, Object> config = new HashMap<>(nodes.clientProperties());
    config.putAll(more);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  void write(String topic, String... values) throws Exception {
    try (var producer = producer(Map.of())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
  }

  /** Reads from the log start offset until this value. */
  List<String> readUpTo(String topic, String last) {
    List<String> values = new ArrayList<>();
    var settings = new HashMap<String, Object>(nodes.clientProperties());
    settings.put("isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      consumer.seekToBeginning(consumer.assignment());
      Await.until(
          last + " is read",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(each -> values.add(each.value().strip()));
            return values.contains(last);
          });
    }
    return values;
  }

  void deleteRecords(String topic, long offset) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
  }

  StockTool run(String command) {
    return ToolProcess.milena("", (command + " -b " + nodes.bootstrapServers()).split(" "));
  }

  void awaitHealth(String text) {
    Await.until("health says " + text, () -> run("cluster health").output().contains(text));
  }

  /** The directories of deleted topics on a node. */
  List<Path> deleted(int node) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve("" + node))) {
      return files.filter(each -> each.toString().endsWith("-delete")).toList();
    }
  }

  @Override
  public void close() {
    admin.close();
    nodes.close();
  }
}
