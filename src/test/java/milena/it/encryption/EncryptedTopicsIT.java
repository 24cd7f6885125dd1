package milena.it.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import milena.common.config.LogConfig;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Installed;
import milena.it.fixture.Read;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.record.EncryptionKey;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testing.WireClient;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Encrypted topics with real clients. Node 2 leads them and node 1 follows. Each test that takes a
 * key away has one of its own.
 */
public class EncryptedTopicsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final List<String> KEYS = List.of("shop", "lost", "gone", "past");
  private static final int WIRE_VERSION = 12;

  private static MilenaCluster cluster;
  private static Admin admin;
  private static ActorSystem program;

  @BeforeClass
  public static void start() throws IOException {
    MilenaCluster.Builder builder =
        MilenaCluster.builder()
            .nodes(2)
            .directory(FILES.newFolder("nodes").toPath())
            .config("group.share.min.heartbeat.interval.ms", "100")
            .config("group.share.heartbeat.interval.ms", "100")
            .config("group.share.assignment.interval.ms", "0")
            .config("milena.http.listener", "127.0.0.1:0");
    for (int node = 1; node <= 2; node++) {
      Files.write(keyFile(node), KEYS.stream().map(EncryptedTopicsIT::line).toList());
      builder.config(node, "milena.encryption.key-file", keyFile(node).toString());
    }
    cluster = builder.start();
    admin = Admin.create(config());
    program = ActorSystem.create("program");
  }

  @AfterClass
  public static void stop() {
    program.terminate();
    admin.close();
    cluster.close();
  }

  @Test
  public void allReadersGetTheRecordsAndNoFileHasThem() throws Exception {
    String topic = create("orders", "");
    send(topic, "plain");
    useKey(topic, "shop");
    long laterMs = System.currentTimeMillis() + 60_000;
    try (var producer = producer("transactional.id", "orders")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "secret-aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      var record = new ProducerRecord<>(topic, 0, laterMs, "secret-key", "secret-value");
      record.headers().add("secret-name", "secret-header".getBytes(UTF_8));
      producer.send(record);
      producer.commitTransaction();
    }
    var settings =
        ProducerSettings.create(
            cluster.node(1).brokers(), new StringSerializer(), new StringSerializer());
    Source.single(new ProducerRecord<String, String>(topic, "secret-stream"))
        .runWith(Producer.plainSink(settings), program)
        .toCompletableFuture()
        .get();

    assertAllRead(topic, List.of("plain", "secret-value", "secret-stream"));
    try (var consumer = consumer()) {
      TopicPartition partition = new TopicPartition(topic, 0);
      assertEquals(3, consumer.offsetsForTimes(Map.of(partition, laterMs)).get(partition).offset());
    }
    assertFalse("the search sees plain records", filesWith("plain").isEmpty());
    assertEquals(List.of(), filesWith("secret-"));
  }

  @Test
  @Category(Slow.class)
  public void aNodeWithoutTheKeyReplicatesAndServesOnceItHasIt() throws Exception {
    String topic = create("parcels", "lost");
    send(topic, "first");
    restartWithout(1, "lost");
    awaitFetch(1, topic, Errors.KAFKA_STORAGE_ERROR);

    send(topic, "x".repeat(1_048_400));
    Await.until("the files are equal", () -> Files.mismatch(log(1, topic), log(2, topic)) == -1);

    restartWithout(2, "lost");
    awaitFetch(2, topic, Errors.KAFKA_STORAGE_ERROR);
    long bytes = Files.size(log(2, topic));
    assertEquals(Errors.KAFKA_STORAGE_ERROR, produce(2, topic));
    assertEquals(bytes, Files.size(log(2, topic)));

    replaceLine(2, "# lost", line("lost"));
    awaitFetch(2, topic, Errors.NONE);
    assertEquals(Errors.NONE, produce(2, topic));
    replaceLine(1, "# lost", line("lost"));
    assertEquals(3, cluster.contents().awaitRecords(topic, 3).size());
  }

  @Test
  public void allReadersPassOverErasedRecords() throws Exception {
    writeAndErase("accounts", "gone");

    assertAllRead("accounts", List.of("first", "second"));
  }

  @Test
  @Category(Slow.class)
  public void librdkafkaSkipsErasedAndAbortedRecords() throws Exception {
    Installed.require("kcat", "-V");
    String topic = "payments";
    writeAndErase(topic, "past");
    useKey(topic, "shop");
    try (var producer = producer("transactional.id", topic)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "third"));
      producer.commitTransaction();
    }
    cluster.contents().awaitRecords(topic, 3);

    List<String> kcat =
        List.of("kcat", "-b", cluster.bootstrapServers(), "-C", "-t", topic, "-e", "-q");
    assertEquals(List.of("first", "second", "third"), StockTool.run("", kcat).lines());
  }

  /** Leaves the encrypted record "first" and the plaintext "second", each after an erased one. */
  private static void writeAndErase(String topic, String key) throws Exception {
    create(topic, key);
    try (var producer = producer("transactional.id", topic, "compression.type", "lz4")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "erased"));
      producer.commitTransaction();
    }
    useKey(topic, "shop");
    send(topic, "first");
    useKey(topic, key);
    send(topic, "erased");
    useKey(topic, "");
    send(topic, "second");
    replaceLine(2, line(key), key + " = erased " + new EncryptionKey(secret(key)).id());
    Await.until("the key is erased", () -> cluster.contents().records(topic).size() == 2);
  }

  @Test
  @Category(Slow.class)
  public void theLagOfAGroupHasTheAgeOfItsNextRecord() throws Exception {
    String topic = create("invoices", "shop");
    long nowMs = System.currentTimeMillis();
    try (var producer = producer("linger.ms", 60_000)) { // one batch: its header can't tell the age
      for (int hours : List.of(9, 5, 0)) {
        long atMs = nowMs - Duration.ofHours(hours).toMillis();
        producer.send(new ProducerRecord<>(topic, 0, atMs, null, "secret-" + hours));
      }
    }
    try (var consumer =
        consumer("group.id", topic, "auto.offset.reset", "earliest", "enable.auto.commit", false)) {
      consumer.subscribe(List.of(topic));
      Read.exactly(3, consumer);
      consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)));

      ToolProcess.milena("", "groups", "describe", topic, "-b", cluster.bootstrapServers())
          .printed("lag 2", "behind by 5 h");
    }
  }

  /** Reads with the Java consumers, a stream, the console and the test kit. */
  private static void assertAllRead(String topic, List<String> committed) throws Exception {
    assertEquals(
        committed,
        cluster.contents().awaitRecords(topic, committed.size()).stream()
            .map(TopicRecord::value)
            .toList());
    try (var consumer = consumer()) {
      assertEquals(committed, Read.values(Read.all(consumer, new TopicPartition(topic, 0))));
    }
    assertEquals(committed, shared(topic, committed.size()));
    assertEquals(committed, streamed(topic, committed.size()));
    int port = cluster.node(1).httpAddress().orElseThrow().getPort();
    URL records = new URL("http", "127.0.0.1", port, "/api/topic/records?name=" + topic);
    try (InputStream in = records.openStream()) {
      String page = new String(in.readAllBytes(), UTF_8);
      assertTrue(page, committed.stream().allMatch(page::contains));
    }
  }

  private static List<String> shared(String topic, int count) throws Exception {
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic);
    set(group, "share.auto.offset.reset", "earliest");
    set(group, "share.isolation.level", "read_committed");
    List<String> values = new ArrayList<>();
    try (var consumer =
        new KafkaShareConsumer<>(
            config("group.id", topic), new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      Await.until(
          "the share group has the records",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
          });
    }
    return values;
  }

  private static List<String> streamed(String topic, int count) throws Exception {
    var settings =
        ConsumerSettings.create(
                cluster.node(1).brokers(), new StringDeserializer(), new StringDeserializer())
            .withProperty("isolation.level", "read_committed");
    return Read.values(
        Consumer.plainSource(
                settings, Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 0))
            .take(count)
            .runWith(Sink.seq(), program)
            .toCompletableFuture()
            .get());
  }

  private static String create(String topic, String key) throws Exception {
    NewTopic wanted =
        new NewTopic(topic, Map.of(0, List.of(2, 1)))
            .configs(Map.of(LogConfig.ENCRYPTION_KEY, key, "min.insync.replicas", "2"));
    admin.createTopics(List.of(wanted)).all().get();
    return topic;
  }

  private static void useKey(String topic, String key) throws Exception {
    set(new ConfigResource(ConfigResource.Type.TOPIC, topic), LogConfig.ENCRYPTION_KEY, key);
  }

  private static void set(ConfigResource resource, String name, String value) throws Exception {
    Collection<AlterConfigOp> change =
        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET));
    admin.incrementalAlterConfigs(Map.of(resource, change)).all().get();
  }

  private static void send(String topic, String value) throws Exception {
    try (var producer = producer()) {
      producer.send(new ProducerRecord<>(topic, value)).get();
    }
  }

  private static Errors produce(int node, String topic) throws IOException {
    var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
    try (WireClient client = connect(node)) {
      var response = client.call(ProduceResponseData.class, request, WIRE_VERSION);
      return Errors.forCode(
          response.responses().iterator().next().partitionResponses().get(0).errorCode());
    }
  }

  private static void awaitFetch(int node, String topic, Errors expected) throws IOException {
    FetchTopic wanted =
        new FetchTopic().setTopic(topic).setPartitions(List.of(new FetchPartition()));
    FetchRequestData request = new FetchRequestData().setTopics(List.of(wanted));
    try (WireClient client = connect(node)) {
      Await.until(
          "node " + node + " answers " + expected,
          () -> {
            var response = client.call(FetchResponseData.class, request, WIRE_VERSION);
            return response.responses().get(0).partitions().get(0).errorCode() == expected.code();
          });
    }
  }

  private static WireClient connect(int node) throws IOException {
    String[] address = cluster.node(node).bootstrapServers().split(":");
    return new WireClient(new InetSocketAddress(address[0], Integer.parseInt(address[1])));
  }

  private static Properties config(Object... settings) {
    return BrokerRule.config(cluster.bootstrapServers(), settings);
  }

  private static KafkaProducer<String, String> producer(Object... settings) {
    return new KafkaProducer<>(config(settings), new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(Object... settings) {
    Properties config = config(settings);
    config.put("isolation.level", "read_committed");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  private static Path keyFile(int node) {
    return FILES.getRoot().toPath().resolve("keys-" + node);
  }

  private static byte[] secret(String name) {
    return name.repeat(EncryptionKey.SECRET_BYTES / name.length()).getBytes(UTF_8);
  }

  private static String line(String name) {
    return name + " = " + Base64.getEncoder().encodeToString(secret(name));
  }

  /** A running node would keep the key. Afterwards node 2 leads again. */
  private static void restartWithout(int node, String key) throws Exception {
    replaceLine(node, line(key), "# " + key);
    cluster.stopNode(node);
    cluster.startNode(node);
    Await.until(
        "node 2 leads, and both nodes are in sync",
        () -> {
          admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
          var partition =
              admin
                  .describeTopics(List.of("parcels"))
                  .allTopicNames()
                  .get()
                  .get("parcels")
                  .partitions()
                  .get(0);
          return partition.isr().size() == 2
              && partition.leader() != null
              && partition.leader().id() == 2;
        });
  }

  private static void replaceLine(int node, String line, String with) throws IOException {
    Path next = FILES.newFile().toPath();
    Files.writeString(next, Files.readString(keyFile(node)).replace(line, with));
    Files.move(next, keyFile(node), StandardCopyOption.ATOMIC_MOVE);
  }

  private static Path log(int node, String topic) {
    return files().stream()
        .filter(file -> file.endsWith(topic + "-0/00000000000000000000.log"))
        .toList()
        .get(node - 1);
  }

  private static List<Path> files() {
    return filesIn(new File(FILES.getRoot(), "nodes")).sorted().toList();
  }

  /** Unlike {@link Files#walk}, it copes with files that vanish meanwhile. */
  private static Stream<Path> filesIn(File file) {
    File[] children = file.listFiles();
    return children == null
        ? Stream.of(file.toPath())
        : Stream.of(children).flatMap(EncryptedTopicsIT::filesIn);
  }

  private static List<Path> filesWith(String text) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : files()) {
      try {
        if (Files.readString(file, ISO_8859_1).contains(text)) {
          found.add(file);
        }
      } catch (NoSuchFileException e) {
        continue; // a checkpoint's temporary file
      }
    }
    return found;
  }
}
