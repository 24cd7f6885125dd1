package milena.it.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.LogConfig;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.kafka.api.share.deadletter.DeadLetterSender;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Brokers with ACLs write dead-letter records while the topic fails and leaders move. */
@Category(Slow.class)
public class DeadLetterFaultsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String NAME = "errors.deadletterqueue.topic.name";
  private static final String ENABLE = "errors.deadletterqueue.group.enable";
  private static final Duration POLL = Duration.ofMillis(50);

  private static MilenaCluster cluster;
  private static Admin admin;
  private static KafkaProducer<String, String> producer;

  private final String group = BrokerRule.fresh("workers");
  private final String jobs = BrokerRule.fresh("jobs");
  private final String letters = "dlq." + jobs;
  private final LogLines log = new LogLines(DeadLetterSender.class);
  private KafkaShareConsumer<String, String> worker;

  @BeforeClass
  public static void start() throws Exception {
    Path keys = FILES.getRoot().toPath().resolve("keys");
    Files.writeString(keys, "k = " + Base64.getEncoder().encodeToString(new byte[32]));
    cluster =
        MilenaCluster.builder()
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("allow.everyone.if.no.acl.found", "true")
            .config("errors.deadletterqueue.auto.create.topics.enable", "true")
            .config("milena.encryption.key-file", keys.toString())
            .config("share.coordinator.state.topic.num.partitions", "1")
            .config("offsets.topic.num.partitions", "1")
            .start();
    admin = Admin.create(BrokerRule.config(cluster.bootstrapServers()));
    producer =
        new KafkaProducer<>(
            BrokerRule.config(cluster.bootstrapServers(), "linger.ms", 0),
            new StringSerializer(),
            new StringSerializer());
  }

  @AfterClass
  public static void stop() {
    producer.close();
    admin.close();
    cluster.close();
  }

  @After
  public void leave() {
    worker.close(Duration.ofSeconds(1));
    log.close();
  }

  @Test
  public void brokersCreateOneTopicForAllTheirLetters() throws Exception {
    begin(3, Map.of());
    for (int partition = 0; partition < 3; partition++) {
      producer.send(new ProducerRecord<>(jobs, partition, null, "bad"));
    }
    work(3);
    assertEquals(List.of("0=bad", "0=bad", "0=bad"), read(letters, 3));
    ConfigResource topic = new ConfigResource(TOPIC, letters);
    var settings = admin.describeConfigs(List.of(topic)).all().get().get(topic);
    assertEquals("true", settings.get(ENABLE).value());
    assertEquals(
        ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG,
        settings.get("message.timestamp.type").source());
  }

  @Test
  public void lettersOutlastTooFewReplicasAndTheirLeader() throws Exception {
    beginWithFailingTopic();
    respond("good", "bad", "good");
    respond("bad", "good");
    assertEquals(1, startOffset());
    moveJobs();
    cluster.startNode(3);
    awaitStartOffset(5);
    assertEquals(List.of("1=bad", "3=bad"), read(letters, -1).stream().distinct().toList());
    assertEquals(List.of(), log.containing("has lost"));
  }

  @Test
  public void aNewLeaderOnlyArchivesIfTheSettingIsGone() throws Exception {
    beginWithFailingTopic();
    respond("bad");
    worker.close();
    moveJobs();
    set(NAME, "");
    cluster.startNode(3);
    join();
    awaitStartOffset(1);
    assertEquals(List.of(), read(letters, -1));
  }

  @Test
  public void lettersWaitForALeaderUntilTheGroupIsResetOrDeleted() throws Exception {
    create(letters, Map.of(0, List.of(3)), Map.of(ENABLE, "true"));
    begin(1, Map.of());
    cluster.stopNode(3);
    respond("bad", "bad");
    worker.close();
    admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(jobs, 0), 1L)).all().get();
    Await.until("the reset", () -> log.containing("lost 2 dead-letter records").size() == 1);
    join();
    work(1);
    worker.close();
    admin.deleteShareGroups(List.of(group)).all().get();
    Await.until("the deletion", () -> log.containing("lost 1 dead-letter records").size() == 1);

    admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(jobs, 0), 2L)).all().get();
    join();
    respond("bad");
    cluster.startNode(3);
    awaitStartOffset(3);
    assertEquals(List.of("2=bad"), read(letters, -1));
  }

  @Test
  public void lettersThatNoTopicTakesAreCountedAndLogged() throws Exception {
    create(letters, Map.of(0, List.of(1)), Map.of());
    create(letters + ".closed", Map.of(0, List.of(1)), Map.of(ENABLE, "true"));
    create(
        letters + ".keyed",
        Map.of(0, List.of(2)),
        Map.of(ENABLE, "true", "cleanup.policy", "compact"));
    var closed = new ResourcePattern(ResourceType.TOPIC, letters + ".closed", PatternType.LITERAL);
    var rule = new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY);
    admin.createAcls(List.of(new AclBinding(closed, rule))).all().get();
    begin(1, Map.of());
    Map<String, String> reasons =
        Map.of(
            letters,
            ENABLE,
            letters + ".keyed",
            "INVALID_RECORD",
            "elsewhere",
            "prefix",
            letters + ".closed",
            "TOPIC_AUTHORIZATION_FAILED");
    for (var each : reasons.entrySet()) {
      set(NAME, each.getKey());
      respond("bad");
      Await.until("a line about " + each, () -> log.containing(each.getValue()).size() == 1);
    }
    set(NAME, letters + ".new");
    respond("bad");
    assertEquals(List.of("4=bad"), read(letters + ".new", 1));
    awaitStartOffset(5);
    ToolProcess.milena("", "groups", "describe", group, "--bootstrap", cluster.bootstrapServers())
        .printed("lost dead letters 4");
  }

  @Test
  public void encryptedRecordsAreCopiedOnlyToAnEncryptedTopic() throws Exception {
    String secret = letters + ".secret";
    create(secret, Map.of(0, List.of(2)), Map.of(ENABLE, "true", LogConfig.ENCRYPTION_KEY, "k"));
    begin(1, Map.of(LogConfig.ENCRYPTION_KEY, "k"));
    respond("bad");
    assertEquals(List.of("0=null"), read(letters, 1));
    Await.until("the warning", () -> !log.containing("without content").isEmpty());
    Await.until(
        "health names the group",
        () -> milena("cluster", "health", "--json").output().contains(group + " gets"));
    String advice = milena("configs", "set", "group", group, NAME + "=" + letters).errors();
    assertTrue(advice, advice.contains(letters + " is not encrypted"));
    set(NAME, secret);
    respond("bad");
    assertEquals(List.of("1=bad"), read(secret, 1));
  }

  @Test
  public void redriveWaitsOneTimeoutForATopicThatAcceptsNothingAndCanSkipIt() throws Exception {
    String stuck = jobs + ".stuck";
    create(stuck, Map.of(0, List.of(1), 1, List.of(1)), Map.of());
    create(letters, Map.of(0, List.of(2)), Map.of(ENABLE, "true"));
    begin(2, Map.of());
    producer.send(RedriveIT.letter(letters, group, stuck, 0, "first"));
    for (int i = 0; i < 300; i++) {
      producer.send(RedriveIT.letter(letters, group, jobs, 1_000 + i, "job"));
    }
    producer.flush();
    cluster.faults().refuseWrites(stuck, Integer.MAX_VALUE, "NOT_ENOUGH_REPLICAS");

    StockTool first = milena("groups", "redrive", group, "--timeout", "4");
    assertTrue(first.output(), first.output().contains("Sent 199 records"));
    assertTrue(first.errors(), first.errors().contains("waits for " + stuck + "-1"));
    StockTool second = milena("groups", "redrive", group, "--timeout", "3", "--skip", stuck);
    assertEquals(1, second.exitCode());
    assertTrue(second.output(), second.output().contains("Sent 101 records"));
    milena("groups", "redrive", group, "--skip").printed("no new dead-letter records");
  }

  private static StockTool milena(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", cluster.bootstrapServers()));
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  /** The topic for letters has two replicas, and needs the one that is stopped. */
  private void beginWithFailingTopic() throws Exception {
    create(letters, Map.of(0, List.of(2, 3)), Map.of(ENABLE, "true", "min.insync.replicas", "2"));
    begin(1, Map.of());
    cluster.stopNode(3);
  }

  /** Starts a worker on jobs, whose partitions are on brokers 1, 2 ... */
  private void begin(int partitions, Map<String, String> settings) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      replicas.put(partition, List.of(partition + 1));
      starts.put(new TopicPartition(jobs, partition), 0L);
    }
    create(jobs, replicas, settings);
    set("errors.deadletterqueue.copy.record.enable", "true");
    set(NAME, letters);
    admin.alterShareGroupOffsets(group, starts).all().get();
    join();
  }

  private void join() {
    worker =
        new KafkaShareConsumer<>(
            BrokerRule.config(
                cluster.bootstrapServers(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer());
    worker.subscribe(List.of(jobs));
  }

  private static void create(
      String topic, Map<Integer, List<Integer>> replicas, Map<String, String> settings)
      throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, replicas).configs(settings))).all().get();
  }

  private void moveJobs() throws Exception {
    var to = Optional.of(new NewPartitionReassignment(List.of(2)));
    admin.alterPartitionReassignments(Map.of(new TopicPartition(jobs, 0), to)).all().get();
    Await.until(
        "the move", () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
  }

  /** Changes a setting of the group, and waits until the brokers that lead jobs have it. */
  private void set(String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(GROUP, group);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    // A broker that answers for a later topic knows all earlier changes.
    String later = BrokerRule.fresh("later");
    create(later, Map.of(0, List.of(1), 1, List.of(2)), Map.of());
    producer.send(new ProducerRecord<>(later, 0, null, "")).get();
    producer.send(new ProducerRecord<>(later, 1, null, "")).get();
  }

  private void respond(String... values) throws Exception {
    for (String value : values) {
      producer.send(new ProducerRecord<>(jobs, 0, null, value)).get();
    }
    work(values.length);
  }

  /** Rejects the bad ones of so many records, and requires that the broker confirms it. */
  private void work(int records) {
    for (int left = records; left > 0; ) {
      for (ConsumerRecord<String, String> record : worker.poll(POLL)) {
        boolean isBad = record.value().equals("bad");
        worker.acknowledge(record, isBad ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        left--;
      }
      worker.commitSync().values().forEach(failure -> assertEquals(Optional.empty(), failure));
    }
  }

  private long startOffset() throws Exception {
    return admin
        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(group)
        .get()
        .get(new TopicPartition(jobs, 0))
        .startOffset();
  }

  private void awaitStartOffset(long offset) {
    Await.until(
        "start offset " + offset,
        () -> {
          assertEquals("Nothing comes again", 0, worker.poll(POLL).count());
          return startOffset() == offset;
        });
  }

  /**
   * Letters as the offsets of their records, with their values.
   *
   * @param count how many to wait for; -1 for those that are there
   */
  private static List<String> read(String topic, int count) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    long end =
        count >= 0
            ? count
            : admin
                .listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    List<String> all = new ArrayList<>();
    try (var reader =
        new KafkaConsumer<>(
            BrokerRule.config(
                cluster.bootstrapServers(),
                "allow.auto.create.topics",
                false,
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer())) {
      reader.assign(List.of(partition));
      reader.seek(partition, 0);
      while (all.size() < end) {
        for (ConsumerRecord<String, String> letter : reader.poll(POLL)) {
          byte[] offset = letter.headers().lastHeader("__dlq.errors.offset").value();
          all.add(new String(offset, UTF_8) + "=" + letter.value());
        }
      }
    }
    return all;
  }
}
