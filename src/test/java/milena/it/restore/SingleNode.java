package milena.it.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A cluster of one node with a configuration file, for tests of backup and restore. */
record SingleNode(MilenaNode node, Admin admin) implements AutoCloseable {

  /** Writes the configuration of a node whose log directory is beside it. */
  static Path config(Path root, String name, String... more) throws IOException {
    Stream<String> lines =
        Stream.of(
            "process.roles=broker,controller",
            "node.id=1",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=1@127.0.0.1:0",
            "auto.create.topics.enable=false",
            "offsets.topic.replication.factor=1",
            "offsets.topic.num.partitions=1",
            "log.dirs=" + root.resolve(name));
    return Files.write(
        root.resolve(name + ".properties"), Stream.concat(lines, Stream.of(more)).toList());
  }

  static SingleNode start(Path config) {
    MilenaNode node = MilenaNode.builder().configFile(config).start();
    return new SingleNode(node, Admin.create(Map.of("bootstrap.servers", node.bootstrapServers())));
  }

  static StockTool milena(Object... arguments) {
    return ToolProcess.milena("", Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
  }

  /** Runs a command against this node. */
  StockTool run(Object... arguments) {
    return milena(
        Stream.concat(Stream.of(arguments), Stream.of("-b", node.bootstrapServers())).toArray());
  }

  void create(String topic, Map<String, String> settings) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings))).all().get();
  }

  String setting(ConfigResource.Type type, String resource, String name) throws Exception {
    ConfigResource of = new ConfigResource(type, resource);
    return admin.describeConfigs(List.of(of)).all().get().get(of).get(name).value();
  }

  /** Each value is also its record's key. */
  void write(String topic, List<String> values) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "linger.ms", "0"),
            new StringSerializer(),
            new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, 0, value, value)).get();
      }
    }
  }

  List<String> read(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "fetch.max.wait.ms", "50"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      List<String> values = new ArrayList<>();
      Await.until(
          topic + " is read to its end",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return consumer.position(partition) >= end;
          });
      return values;
    }
  }

  @Override
  public void close() {
    admin.close();
    node.close();
  }
}
