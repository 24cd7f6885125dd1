package milena.it.restore;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.node.KafkaImport;
import milena.testing.Slow;
import milena.testing.WireClient;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Milena opens what Apache Kafka has stored, and everything is as it was. */
@Category(Slow.class)
public class MoveInIT extends JUnitSuite {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int RECORDS = 300;
  private static final ConfigResource EVERY_BROKER =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aClusterOfApacheKafkaGoesOnInMilena() throws Exception {
    Path first = folder.newFolder("first").toPath();
    Path second = folder.newFolder("second").toPath();
    Map<String, String> settings =
        Map.of(
            "log.dirs", first + "," + second,
            "log.cleaner.backoff.ms", "100",
            "metadata.log.max.record.bytes.between.snapshots", "1000",
            "offsets.topic.num.partitions", "5",
            "share.coordinator.state.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "5",
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    try (TestBroker broker = TestBroker.start(TestBroker.Kind.APACHE_KAFKA, settings)) {
      Map<String, Object> before;
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
        KafkaProducer<String, String> open = fill(admin, broker);
        before = ClusterContents.of(admin, broker.bootstrapServers());
        before.put("share group", shared(admin));
        broker.stop();
        open.close(Duration.ZERO);
      }
      assertTrue(
          "Kafka has written a snapshot", hasSnapshot(first.resolve("__cluster_metadata-0")));
      String config = broker.config().toString();
      ToolProcess.milena("", "import", "--config", config, "--check")
          .printed("note: The transaction of open is open", "Milena can import this node.");
      ToolProcess.milena("", "import", "--config", config).printed("Done.");
      broker.startAs(TestBroker.Kind.MILENA);
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
        Map<String, Object> after = ClusterContents.of(admin, broker.bootstrapServers());
        after.put("share group", shared(admin));
        before.forEach((what, was) -> assertEquals(what, was, after.get(what)));
        assertEquals(before.keySet(), after.keySet());
        goesOn(broker);
        sendsTheDueLetters(broker);
      }
    }
  }

  private static boolean hasSnapshot(Path metadataLog) throws IOException {
    try (Stream<Path> files = Files.list(metadataLog)) {
      return files.anyMatch(file -> file.toString().endsWith(".checkpoint"));
    }
  }

  /** Nodes of Kafka 4.3, killed one after another: each knows less than the next. */
  @Test
  public void ofThreeControllersTheOneThatKnowsMostFoundsTheCluster() throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack("three-nodes.zip", directory);
    for (int node = 3; node >= 1; node--) {
      Path config = directory.resolve("server.properties");
      Files.write(
          config,
          List.of(
              "process.roles=broker,controller",
              "node.id=" + node,
              "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + node,
              "controller.listener.names=CONTROLLER",
              "controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3",
              "log.dirs=" + directory.resolve("" + node)));
      try (KafkaImport data = KafkaImport.open(config, Map.of())) {
        data.run();
      }
    }
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(3)
                .directory(directory)
                .config("log.retention.ms", "-1")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Await.until(
          "all are voters",
          () -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
      Await.until(
          "all replicas are in sync",
          () ->
              admin
                  .describeTopics(List.of("orders"))
                  .allTopicNames()
                  .get()
                  .get("orders")
                  .partitions()
                  .stream()
                  .allMatch(partition -> partition.isr().size() == 3));
      try (var consumer = consumer(cluster.bootstrapServers(), Map.of())) {
        List<String> records = Read.values(Read.all(consumer, Read.partitions("orders", 3)));
        assertEquals(IntStream.rangeClosed(1, 400).mapToObj(Integer::toString).toList(), records);
      }
    }
  }

  private static void unpack(String archive, Path directory) throws IOException {
    try (InputStream in = MoveInIT.class.getResourceAsStream(archive);
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }

  private static void share(Admin admin, TestBroker broker) {
    try (var consumer = shareConsumer(broker, "shared")) {
      consumer.subscribe(List.of("codecs"));
      Await.until(
          "the share group has all partitions",
          () -> {
            consumer.poll(Duration.ofMillis(100));
            return admin.listGroups().all().get().stream()
                    .anyMatch(group -> group.groupId().equals("shared"))
                && shared(admin).size() == CODECS.size();
          });
    }
  }

  /** Stores state 3 for a partition's first two records, as a leader does before their letters. */
  private static void leaveLettersDue(Admin admin, TestBroker broker) throws Exception {
    NewTopic letters =
        new NewTopic("dlq.rejected", 1, (short) 1)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    Uuid topicId =
        admin
            .createTopics(List.of(letters, new NewTopic("rejected", 1, (short) 1)))
            .topicId("rejected")
            .get();
    try (var producer = producer(broker, Map.of())) {
      List.of("a", "b", "c")
          .forEach(value -> producer.send(new ProducerRecord<>("rejected", value)));
    }
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "rejecting");
    admin
        .incrementalAlterConfigs(
            Map.of(group, set("errors.deadletterqueue.topic.name", letters.name())))
        .all()
        .get();
    admin
        .alterShareGroupOffsets(group.name(), Map.of(new TopicPartition("rejected", 0), 0L))
        .all()
        .get();
    var batch =
        new StateBatch().setLastOffset(1).setDeliveryState((byte) 3).setDeliveryCount((short) 1);
    var partition = new PartitionData().setStateEpoch(1).setStateBatches(List.of(batch));
    var request =
        new WriteShareGroupStateRequestData()
            .setGroupId(group.name())
            .setTopics(
                List.of(
                    new WriteStateData().setTopicId(topicId).setPartitions(List.of(partition))));
    try (WireClient client = new WireClient(broker.address())) {
      var response = client.call(WriteShareGroupStateResponseData.class, request, 1);
      assertEquals(
          response.toString(), 0, response.results().get(0).partitions().get(0).errorCode());
    }
  }

  private static void sendsTheDueLetters(TestBroker broker) {
    try (var member = shareConsumer(broker, "rejecting");
        var reader = consumer(broker.bootstrapServers(), Map.of())) {
      member.subscribe(List.of("rejected"));
      List<String> delivered = new ArrayList<>();
      Await.until(
          "the share group reads on",
          () -> {
            member.poll(Duration.ofMillis(100)).forEach(record -> delivered.add(record.value()));
            return !delivered.isEmpty();
          });
      assertEquals(List.of("c"), delivered);
      Await.until(
          "both letters have arrived",
          () -> Read.all(reader, new TopicPartition("dlq.rejected", 0)).size() == 2);
    }
  }

  private static KafkaShareConsumer<String, String> shareConsumer(TestBroker broker, String group) {
    return new KafkaShareConsumer<>(
        Map.of("bootstrap.servers", broker.bootstrapServers(), "group.id", group),
        new StringDeserializer(),
        new StringDeserializer());
  }

  /** Where a share group goes on. */
  private static Map<TopicPartition, ?> shared(Admin admin) throws Exception {
    return admin
        .listShareGroupOffsets(Map.of("shared", new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo("shared")
        .get();
  }

  /** Returns the producer of a transaction that stays open. */
  private static KafkaProducer<String, String> fill(Admin admin, TestBroker broker)
      throws Exception {
    admin
        .createTopics(
            List.of(
                new NewTopic("codecs", CODECS.size(), (short) 1)
                    .configs(Map.of("retention.ms", "-1", "segment.bytes", "1048576")),
                new NewTopic("compacted", 1, (short) 1)
                    .configs(
                        Map.of(
                            "cleanup.policy", "compact",
                            "segment.ms", "100",
                            "min.cleanable.dirty.ratio", "0.01")),
                new NewTopic("transactions", 2, (short) 1)))
        .all()
        .get(60, TimeUnit.SECONDS);
    for (int i = 0; i < CODECS.size(); i++) {
      try (var producer = producer(broker, Map.of("compression.type", CODECS.get(i)))) {
        for (int n = 0; n < RECORDS; n++) {
          ProducerRecord<String, String> record =
              new ProducerRecord<>("codecs", i, 1_700_000_000_000L + n, "k" + n, "v".repeat(n));
          record.headers().add(new RecordHeader("n", new byte[] {(byte) n}));
          producer.send(record);
        }
      }
    }
    admin
        .deleteRecords(Map.of(new TopicPartition("codecs", 0), RecordsToDelete.beforeOffset(7)))
        .all()
        .get();
    compact(broker);
    try (var producer = producer(broker, Map.of("transactional.id", "ended"))) {
      producer.initTransactions();
      for (int n = 0; n < 4; n++) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("transactions", n % 2, "k", "ended " + n));
        if (n < 2) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    configure(admin);
    commit(broker);
    share(admin, broker);
    leaveLettersDue(admin, broker);
    var open = producer(broker, Map.of("transactional.id", "open"));
    open.initTransactions();
    open.beginTransaction();
    open.send(new ProducerRecord<>("transactions", 1, "k", "open")).get();
    return open;
  }

  /** Writes until old values of a key are gone. */
  private static void compact(TestBroker broker) {
    try (var producer = producer(broker, Map.of());
        var consumer = consumer(broker.bootstrapServers(), Map.of())) {
      Await.until(
          "the topic is compacted",
          () -> {
            producer.send(new ProducerRecord<>("compacted", "k", "v")).get();
            producer.send(new ProducerRecord<>("compacted", "gone", null)).get();
            var records = Read.all(consumer, new TopicPartition("compacted", 0));
            return records.get(0).offset() > 0;
          });
    }
  }

  private static void configure(Admin admin) throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "cod", PatternType.PREFIXED),
            new AccessControlEntry(
                "User:ann", "10.0.0.0/8", AclOperation.READ, AclPermissionType.ALLOW));
    admin.createAcls(List.of(rule)).all().get();
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
        .all()
        .get();
    ClientQuotaEntity everyone = new ClientQuotaEntity(new HashMap<>(Map.of("user", "ann")));
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    everyone, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
        .all()
        .get();
    admin
        .incrementalAlterConfigs(
            Map.of(
                EVERY_BROKER,
                set("log.retention.ms", "7200000000"),
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                set("log.segment.bytes", "2097152")))
        .all()
        .get();
  }

  private static List<AlterConfigOp> set(String name, String value) {
    return List.of(new AlterConfigOp(new ConfigEntry(name, value), OpType.SET));
  }

  /** Two groups, one of each protocol. */
  private static void commit(TestBroker broker) {
    for (String protocol : List.of("classic", "consumer")) {
      try (var consumer =
          consumer(
              broker.bootstrapServers(),
              Map.of("group.id", protocol, "group.protocol", protocol))) {
        consumer.subscribe(List.of("codecs"));
        Await.until("the group reads", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        consumer.commitSync(
            Map.of(new TopicPartition("codecs", 3), new OffsetAndMetadata(42, "metadata")));
      }
    }
  }

  /** Transactions, groups and producers go on where they were. */
  private static void goesOn(TestBroker broker) throws Exception {
    TopicPartition partition = new TopicPartition("transactions", 1);
    try (var producer = producer(broker, Map.of("transactional.id", "open"));
        var consumer =
            consumer(
                broker.bootstrapServers(),
                Map.of("isolation.level", "read_committed", "group.id", "consumer"))) {
      producer.initTransactions(); // aborts the open one
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), "k", "new"));
      producer.commitTransaction();
      assertEquals(List.of("ended 1", "new"), Read.values(Read.all(consumer, partition)));
      consumer.unsubscribe();
      consumer.subscribe(List.of("codecs"));
      Set<Long> offsets = new TreeSet<>();
      Await.until(
          "the group reads on",
          () -> {
            consumer
                .poll(Duration.ofMillis(100))
                .records("codecs")
                .forEach(
                    record -> {
                      if (record.partition() == 3) {
                        offsets.add(record.offset());
                      }
                    });
            return !offsets.isEmpty();
          });
      assertEquals(42, offsets.iterator().next().longValue());
    }
  }

  private static KafkaProducer<String, String> producer(
      TestBroker broker, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", broker.bootstrapServers());
    return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(
      String bootstrapServers, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", bootstrapServers);
    all.put("auto.offset.reset", "earliest");
    all.put("enable.auto.commit", false);
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }
}
