package milena.it.restore;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.testing.S3Server;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Three nodes lose all their disks and come back from a bucket. Then they lose them again, and one
 * comes back from the bucket's files as a folder.
 */
@Category(Slow.class)
public class StoreRestoreIT extends JUnitSuite {
  private static final long BILLION = 1_000_000_000;
  private static final long HOUR_MS = 3_600_000;
  private static final Duration POLL = Duration.ofMillis(50);
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition CARDS = new TopicPartition("cards", 0);
  private static final TopicPartition CACHE = new TopicPartition("cache", 0);

  @Rule public final S3Server server = new S3Server();
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Integer> ports = FreePorts.some(6);
  private final String servers =
      IDS.stream().map(id -> "127.0.0.1:" + ports.get(id - 1)).collect(Collectors.joining(","));
  private final Map<Integer, MilenaNode> nodes = new ConcurrentHashMap<>();
  private final long beganMs = System.currentTimeMillis();
  private Path disks;

  @Test
  public void aClusterComesBackFromItsStoreTwice() throws Exception {
    newDisks(server.settings("shop"));
    startTogether();
    Uuid ordersId;
    try (var running = consumer(Map.of());
        var producer = producer(Map.of())) {
      try (Admin admin = admin()) {
        ordersId = fill(admin, producer);
        running.assign(List.of(ORDERS));
        running.seek(ORDERS, 240);
        assertEquals(values("old", 240, 250), take(10, () -> running.poll(POLL)));
        sweepADeletedTopic(admin, producer);
        awaitCopies(admin, "-%020d-".formatted(200), "/start-%020d".formatted(120));
      }
      newDisks(server.settings("shop"));
      restore("s3://shop", "1,2,3")
          .printed(
              "orders: ",
              "the newest record is 2 h old",
              "cache: empty",
              "of 4 groups",
              "key file");
      IDS.forEach(this::start);
      assertEquals(BILLION + 240, write(producer, ORDERS, "new", 0, 10, beganMs));
      write(producer, CACHE, "new", 0, 10, beganMs);
      assertEquals(values("new", 0, 10), take(10, () -> running.poll(POLL)));
      requireContents(ordersId);
      try (Admin admin = admin()) {
        write(producer, ORDERS, "lost", 0, 1, beganMs + HOUR_MS * 3 / 4);
        awaitCopies(admin, "-%020d-".formatted(BILLION + 250));
      }
    }
    newDisks(Map.of("milena.tier.store", server.bucket("shop").toString()));
    restoreAfterMistakes(server.bucket("shop").toString());
    start(1);
    try (var producer = producer(Map.of())) {
      assertEquals(2 * BILLION + 250, write(producer, ORDERS, "newer", 0, 10, beganMs));
    }
    requireRead(
        "behind", ORDERS, values("old", 150, 200), values("new", 0, 10), values("newer", 0, 10));
    yieldToALaterRestore();
  }

  private void yieldToALaterRestore() throws IOException {
    String owner =
        server.keys("shop").stream()
            .filter(key -> key.contains("/owner-2-"))
            .findAny()
            .orElseThrow();
    Files.createFile(server.bucket("shop").resolve(owner.replace("/owner-2-", "/owner-3-")));
    Await.until(
        "the cluster says that it has lost its store",
        () ->
            ToolProcess.milena("", "cluster", "health", "-b", "127.0.0.1:" + ports.get(0))
                .output()
                .contains("stop this older cluster"));
  }

  /** The orders from 200 on are in no closed segment. Returns their topic's id. */
  private Uuid fill(Admin admin, KafkaProducer<String, String> producer) throws Exception {
    admin
        .createTopics(
            List.of(
                tiered("orders", "segment.ms", "" + HOUR_MS / 2),
                tiered("cards", "segment.ms", "100", "milena.encryption.key", "shop-1"),
                tiered("gone", "segment.ms", "100"),
                new NewTopic("cache", 1, (short) 3)))
        .all()
        .get();
    write(producer, ORDERS, "old", 0, 100, beganMs - 4 * HOUR_MS);
    write(producer, ORDERS, "old", 100, 200, beganMs - 2 * HOUR_MS);
    write(producer, ORDERS, "old", 200, 250, beganMs);
    write(producer, CACHE, "old", 0, 50, beganMs);
    try (var writer = producer(Map.of("transactional.id", "writer"))) {
      writer.initTransactions();
      writer.beginTransaction();
      write(writer, CARDS, "aborted", 0, 5, beganMs);
      writer.abortTransaction();
      writer.beginTransaction();
      write(writer, CARDS, "card", 0, 5, beganMs);
      writer.commitTransaction();
    }
    admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(120))).all().get();
    admin
        .alterConsumerGroupOffsets("behind", Map.of(ORDERS, new OffsetAndMetadata(150)))
        .all()
        .get();
    admin
        .alterConsumerGroupOffsets("ahead", Map.of(ORDERS, new OffsetAndMetadata(240)))
        .all()
        .get();
    admin.alterConsumerGroupOffsets("cached", Map.of(CACHE, new OffsetAndMetadata(40))).all().get();
    admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 190L)).all().get();
    return described(admin, "orders").topicId();
  }

  private void sweepADeletedTopic(Admin admin, KafkaProducer<String, String> producer)
      throws Exception {
    write(producer, new TopicPartition("gone", 0), "old", 0, 1, beganMs);
    Await.until("it is copied", () -> has("/gone.", "-%020d-".formatted(1)));
    int leader = described(admin, "gone").partitions().get(0).leader().id();
    admin.deleteTopics(List.of("gone")).all().get();
    nodes.remove(leader).kill();
    Await.until("no object of it is left", () -> !has("/gone.", ""));
  }

  private void awaitCopies(Admin admin, String... ofOrders) throws Exception {
    for (String part : ofOrders) {
      Await.until("the orders have " + part, () -> has("/orders.", part));
    }
    Await.until("the cards are copied", () -> has("/cards.", "-%020d-".formatted(12)));
    for (String topic : List.of("__consumer_offsets", "__share_group_state")) {
      TopicPartition only = new TopicPartition(topic, 0);
      Await.until(
          topic + " is copied",
          () -> has("/" + topic, "-" + offset(admin, only, OffsetSpec.latest()) + "-"));
    }
  }

  private void requireContents(Uuid ordersId) throws Exception {
    List<String> fresh = values("new", 0, 10);
    requireRead("from-the-start", ORDERS, values("old", 120, 200), fresh);
    requireRead("behind", ORDERS, values("old", 150, 200), fresh);
    requireRead("ahead", ORDERS, fresh);
    requireRead("cached", CACHE, fresh);
    try (var writer = producer(Map.of("transactional.id", "writer"))) {
      writer.initTransactions();
      writer.beginTransaction();
      write(writer, CARDS, "card", 5, 7, beganMs);
      writer.commitTransaction();
    }
    requireRead("from-the-start", CARDS, values("card", 0, 7));
    try (var worker =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      worker.subscribe(List.of("orders"));
      assertEquals(
          Stream.concat(values("old", 190, 200).stream(), fresh.stream()).toList(),
          take(20, () -> worker.poll(POLL)));
    }
    try (Admin admin = admin()) {
      assertEquals(ordersId, described(admin, "orders").topicId());
      assertEquals(BILLION + 240, offset(admin, ORDERS, OffsetSpec.forTimestamp(beganMs)));
      ConfigResource cards = new ConfigResource(ConfigResource.Type.TOPIC, "cards");
      assertEquals(
          "shop-1",
          admin
              .describeConfigs(Set.of(cards))
              .all()
              .get()
              .get(cards)
              .get("milena.encryption.key")
              .value());
      Await.until(
          "all replicas are in sync",
          () -> described(admin, "orders").partitions().get(0).isr().size() == 3);
    }
  }

  private void restoreAfterMistakes(String store) throws IOException {
    String config = disks.resolve("1.properties").toString();
    String missing = disks.resolve("missing").toString();
    assertRejected("neither a backup", "restore", missing, "--config", config);
    assertRejected(
        "doesn't exist",
        "restore",
        missing,
        "--config",
        config,
        "--set",
        "milena.tier.store=" + missing);
    // What a restore leaves that was cut off.
    Files.createDirectories(disks.resolve("1/restore.unfinished/logs/orders-0"));
    Files.createDirectories(disks.resolve("1/orders-0"));
    restore(store, "1").printed("Restored 6 topics");
    assertRejected("are not empty", "restore", store, "--config", config);
  }

  private static void assertRejected(String words, String... command) {
    String errors = ToolProcess.milena("", command).errors();
    assertTrue(errors, errors.contains(words));
  }

  private StockTool restore(String store, String brokers) {
    List<String> command = new ArrayList<>(List.of("env"));
    S3Server.ENVIRONMENT.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(List.of(TestBroker.PROJECT + "/bin/milena", "restore", store));
    command.addAll(List.of("--config", disks + "/1.properties", "--brokers", brokers));
    return StockTool.run("", command);
  }

  /** Kills the nodes, and writes settings that name empty directories. */
  private void newDisks(Map<String, String> store) throws IOException {
    killNodes();
    disks = folder.newFolder().toPath();
    Path keys = Files.writeString(disks.resolve("keys"), "shop-1 = " + TestKeys.base64(1));
    String voters =
        IDS.stream()
            .map(id -> id + "@127.0.0.1:" + ports.get(id + 2))
            .collect(Collectors.joining(","));
    for (int id : IDS) {
      List<String> lines =
          new ArrayList<>(
              List.of(
                  "process.roles=broker,controller",
                  "node.id=" + id,
                  "listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                      .formatted(ports.get(id - 1), ports.get(id + 2)),
                  "controller.listener.names=CONTROLLER",
                  "controller.quorum.voters=" + voters,
                  "log.dirs=" + disks.resolve("" + id),
                  "auto.create.topics.enable=false",
                  "offsets.topic.num.partitions=1",
                  "transaction.state.log.num.partitions=1",
                  "share.coordinator.state.topic.num.partitions=1",
                  "remote.log.manager.task.interval.ms=200",
                  "milena.encryption.key-file=" + keys,
                  "milena.tier.upkeep.interval.ms=300",
                  "milena.tier.deleted.topics.ms=0"));
      store.forEach((name, value) -> lines.add(name + "=" + value));
      Files.write(disks.resolve(id + ".properties"), lines);
    }
  }

  private void startTogether() {
    IDS.stream()
        .map(id -> CompletableFuture.runAsync(() -> start(id), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void start(int id) {
    nodes.put(id, MilenaNode.builder().configFile(disks.resolve(id + ".properties")).start());
  }

  @After
  public void killNodes() {
    nodes.values().parallelStream().forEach(MilenaNode::kill);
    nodes.clear();
  }

  private static NewTopic tiered(String name, String... more) {
    Map<String, String> settings = new HashMap<>(Map.of("remote.storage.enable", "true"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return new NewTopic(name, 1, (short) 3).configs(settings);
  }

  private boolean has(String topic, String part) {
    return server.keys("shop").stream().anyMatch(key -> key.contains(topic) && key.contains(part));
  }

  /** Returns the first record's offset. */
  private static long write(
      KafkaProducer<String, String> producer,
      TopicPartition to,
      String word,
      int from,
      int upTo,
      long timeMs)
      throws Exception {
    List<Future<RecordMetadata>> sent =
        values(word, from, upTo).stream()
            .map(value -> producer.send(new ProducerRecord<>(to.topic(), 0, timeMs, "k", value)))
            .toList();
    sent.get(sent.size() - 1).get();
    return sent.get(0).get().offset();
  }

  /** A group with a position fails if it has to reset. It commits nothing. */
  @SafeVarargs
  private void requireRead(String group, TopicPartition from, List<String>... parts) {
    List<String> expected = new ArrayList<>();
    for (List<String> part : parts) {
      expected.addAll(part);
    }
    try (var consumer =
        consumer(
            Map.of(
                "group.id", group,
                "group.protocol", "consumer",
                "enable.auto.commit", "false",
                "isolation.level", "read_committed",
                "auto.offset.reset", group.equals("from-the-start") ? "earliest" : "none"))) {
      consumer.subscribe(List.of(from.topic()));
      assertEquals(group, expected, take(expected.size(), () -> consumer.poll(POLL)));
    }
  }

  private static List<String> take(int count, Supplier<ConsumerRecords<String, String>> poll) {
    List<String> values = new ArrayList<>();
    Await.until(
        count + " records have come",
        () -> {
          poll.get().forEach(record -> values.add(record.value()));
          return values.size() >= count;
        });
    return values;
  }

  private static List<String> values(String word, int from, int upTo) {
    return IntStream.range(from, upTo).mapToObj(i -> word + i).toList();
  }

  private static TopicDescription described(Admin admin, String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
  }

  private static long offset(Admin admin, TopicPartition of, OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(of, which)).partitionResult(of).get().offset();
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", servers));
  }

  private KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", servers);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putAll(Map.of("bootstrap.servers", servers, "fetch.max.wait.ms", "50"));
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
