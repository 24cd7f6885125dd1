package milena.it.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** These tests run {@code milena groups redrive}, mostly on synthetic dead-letter records. */
@Category(Slow.class)
public class RedriveIT extends JUnitSuite {
  @ClassRule
  public static final BrokerRule kafka =
      BrokerRule.own(
          Map.of(
              "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "allow.everyone.if.no.acl.found", "true"));

  private final String group = BrokerRule.fresh("workers");
  private KafkaProducer<String, String> producer;
  private String jobs;
  private String letters;

  @Before
  public void giveTheGroupItsTopics() throws Exception {
    producer = kafka.producer();
    jobs = kafka.topic("jobs", 2);
    letters = kafka.topic("dlq.jobs", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    set("errors.deadletterqueue.topic.name", letters);
  }

  private void set(String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    kafka.admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  @After
  public void close() {
    producer.close();
  }

  @Test
  public void aRecordThatIsRejectedAgainWaitsForTheNextCall() throws Exception {
    producer.send(record(jobs, 1, "poison")).get();
    for (int call = 1; call <= 2; call++) {
      int expected = call;
      rejectUntil(() -> lettersWritten() == expected);
      redrive().printed("Sent 1 record back");
    }
    assertEquals(List.of("k=poison [trace]", "k=poison [trace]"), from(jobs, 1));
  }

  private void rejectUntil(Callable<Boolean> condition) throws Exception {
    set("share.auto.offset.reset", "earliest");
    var config = kafka.clientConfig("group.id", group, "share.acknowledgement.mode", "explicit");
    try (var consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(jobs));
      Await.until(
          "the record is given up",
          () -> {
            consumer
                .poll(Duration.ofMillis(100))
                .forEach(each -> consumer.acknowledge(each, AcknowledgeType.REJECT));
            return condition.call();
          });
    }
  }

  @Test
  public void eachRecordOfTheGroupComesBackOnce() throws Exception {
    IntStream.range(0, 500).forEach(i -> producer.send(record(jobs, 1, "job " + i)));
    IntStream.range(0, 250).forEach(i -> producer.send(letter(group, jobs, 2 * i, null)));
    producer.send(letter(group, jobs, 0, null));
    producer.send(letter("others", jobs, 1, null));
    producer.flush();

    redrive("--dry-run").printed("Would send 250 records back to " + jobs);
    assertEquals(List.of(), from(jobs, 500));
    redrive().printed("Sent 250 records back to " + jobs, "Skipped 1 dead-letter record");
    redrive().printed("no new dead-letter records");
    producer.send(letter(group, jobs, 7, null)).get();
    redrive().printed("Sent 1 record back");

    assertEquals(
        IntStream.concat(IntStream.range(0, 250).map(i -> 2 * i), IntStream.of(7))
            .mapToObj(i -> "k=job " + i + " [trace]")
            .toList(),
        from(jobs, 500));
  }

  @Test
  public void aNewerValueInACompactedTopicIsNotReplaced() throws Exception {
    String table = kafka.topic("table", 2, Map.of("cleanup.policy", "compact"));
    producer.send(record(table, 1, "old"));
    producer.send(new ProducerRecord<>(table, 1, "other", "last"));
    producer.send(record(table, 1, "new"));
    List.of(0, 1).forEach(offset -> producer.send(letter(group, table, offset, null)));
    producer.flush();
    StockTool call = redrive();
    assertTrue(call.output(), call.output().contains("has a newer value"));
    assertEquals(List.of("other=last []"), from(table, 3));
  }

  @Test
  public void aNewerValueThatIsAbortedLaterDoesNotCount() throws Exception {
    String table = kafka.topic("table", 2, Map.of("cleanup.policy", "compact"));
    producer.send(record(table, 1, "old"));
    producer.send(letter(group, table, 0, null));
    producer.flush();
    try (var transactions = transactionalProducer()) {
      transactions.beginTransaction();
      transactions.send(record(table, 1, "new")).get();
      assertEquals(1, redrive().exitCode());
      transactions.abortTransaction();
    }
    Await.until("the transaction has ended", () -> redrive().exitCode() == 0);
    assertEquals(List.of("k=old [trace]"), from(table, 3));
  }

  @Test
  public void aKeyWhoseTombstoneIsGoneStaysDeleted() throws Exception {
    String table = kafka.topic("table", 2, Map.of("cleanup.policy", "compact,delete"));
    producer.send(record(table, 1, "old"));
    producer.send(record(table, 1, null));
    producer.send(letter(group, table, 0, "old"));
    producer.flush();
    var both = Map.of(new TopicPartition(table, 1), RecordsToDelete.beforeOffset(2));
    kafka.admin().deleteRecords(both).all().get();
    assertEquals(1, redrive().exitCode());
    assertEquals(List.of(), from(table, 2));
  }

  @Test
  public void aCopyStandsInForARecordThatIsGone() throws Exception {
    List.of("a", "b", "of a new topic").forEach(value -> producer.send(record(jobs, 1, value)));
    producer.send(letter(group, jobs, 0, "a"));
    producer.send(letter(group, jobs, 1, null));
    producer.send(letter(group, jobs, 2, "c"));
    producer.send(letter(group, "deleted", 0, "d"));
    producer.send(letter(group, jobs, -1, "e"));
    producer.flush();
    kafka
        .admin()
        .deleteRecords(Map.of(new TopicPartition(jobs, 1), RecordsToDelete.beforeOffset(2)))
        .all()
        .get();

    StockTool call = redrive("--json");

    assertEquals(call.errors(), 1, call.exitCode());
    JsonNode report = new ObjectMapper().readTree(call.output());
    assertEquals(2, report.get("from_copies").asInt());
    assertEquals(
        List.of("1", "3", "4"),
        report.get("unsent").findValuesAsText("letter_offset").stream().sorted().toList());
    assertEquals(List.of("k=a [trace]", "k=c [trace]"), from(jobs, 3));
    redrive().printed("no new dead-letter records");
  }

  @Test
  public void theNextCallSendsOnlyWhatFailed() throws Exception {
    String locked = kafka.topic("locked", 2);
    producer.send(letter(group, locked, 0, "first"));
    producer.send(letter(group, jobs, 0, "second"));
    producer.flush();
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, locked, PatternType.LITERAL);
    var onlyReading =
        new AclBinding(
            topic,
            new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.ALLOW));
    kafka.admin().createAcls(List.of(onlyReading)).all().get();

    StockTool first = redrive();
    assertEquals(1, first.exitCode());
    assertTrue(first.output(), first.output().contains("Stopped early"));
    kafka.admin().deleteAcls(List.of(onlyReading.toFilter())).all().get();
    redrive().printed("Sent 1 record back to " + locked);

    assertEquals(List.of("k=first [trace]"), from(locked, 0));
    assertEquals(List.of("k=second [trace]"), from(jobs, 0));
  }

  @Test
  public void onlyCommittedRecordsAreSentBack() throws Exception {
    try (var transactions = transactionalProducer()) {
      for (String value : List.of("aborted", "committed", "open")) {
        transactions.beginTransaction();
        long offset = transactions.send(record(jobs, 1, value)).get().offset();
        producer.send(letter(group, jobs, offset, value)).get();
        if (value.equals("aborted")) {
          transactions.abortTransaction();
        } else if (value.equals("committed")) {
          transactions.commitTransaction();
        }
      }
      JsonNode report = new ObjectMapper().readTree(redrive("--json").output());
      assertEquals(report.toString(), 1, report.get("sent").asInt());
      assertEquals(List.of("skips", "tries"), report.findValuesAsText("next_call"));
      transactions.commitTransaction();
    }
    Await.until("the open record is sent", () -> redrive().output().contains("Sent 1 record"));
    assertEquals(1, from(jobs, 0).stream().filter(each -> each.contains("aborted")).count());
  }

  @Test
  public void theCopyOfAnAbortedRecordIsNotSentWhenTheRecordIsGone() throws Exception {
    set("errors.deadletterqueue.copy.record.enable", "true");
    try (var transactions = transactionalProducer()) {
      transactions.beginTransaction();
      transactions.send(record(jobs, 1, "aborted")).get();
      transactions.abortTransaction();
    }
    rejectUntil(() -> lettersWritten() == 1);
    kafka
        .admin()
        .deleteRecords(Map.of(new TopicPartition(jobs, 1), RecordsToDelete.beforeOffset(1)))
        .all()
        .get();

    StockTool call = redrive();

    assertEquals(call.output(), 1, call.exitCode());
    assertEquals(List.of(), from(jobs, 0));
  }

  @Test
  public void aTopicThatCannotDoItsJobIsReported() throws Exception {
    String compacted =
        kafka.topic(
            "dlq.compacted",
            1,
            Map.of("errors.deadletterqueue.group.enable", "true", "cleanup.policy", "compact"));
    for (String topic : List.of("dlq.typo", compacted)) {
      StockTool set =
          milena("configs", "set", "group", group, "errors.deadletterqueue.topic.name=" + topic);
      assertEquals(0, set.exitCode());
      assertTrue(
          set.errors(), set.errors().contains("will lose its dead-letter records: " + topic));
      Await.until("health names the group", () -> health().contains(group + " will lose"));
    }
    producer.send(record(jobs, 1, "poison")).get();
    rejectUntil(() -> health().contains(group + " has lost"));
    set("errors.deadletterqueue.topic.name", letters);
    Await.until("health forgets the group", () -> !health().contains(group));
  }

  private static String health() {
    return milena("cluster", "health", "--json").output();
  }

  private KafkaProducer<String, String> transactionalProducer() {
    var transactions =
        new KafkaProducer<>(
            kafka.clientConfig("transactional.id", group),
            new StringSerializer(),
            new StringSerializer());
    transactions.initTransactions();
    return transactions;
  }

  private int lettersWritten() {
    try (var reader = kafka.consumer()) {
      return Read.all(reader, new TopicPartition(letters, 0)).size();
    }
  }

  @Test
  public void aGroupWithoutADeadLetterTopicIsToldSo() {
    StockTool call =
        ToolProcess.milena("", "groups", "redrive", "plain", "-b", kafka.bootstrapServers());
    assertEquals(1, call.exitCode());
    assertTrue(call.errors(), call.errors().contains("plain has no dead-letter topic"));
  }

  private StockTool redrive(String... options) {
    List<String> all = new ArrayList<>(List.of("groups", "redrive", group));
    all.addAll(List.of(options));
    return milena(all.toArray(String[]::new));
  }

  private static StockTool milena(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", kafka.bootstrapServers()));
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  private static ProducerRecord<String, String> record(String topic, int partition, String value) {
    var record = new ProducerRecord<>(topic, partition, "k", value);
    record.headers().add("trace", new byte[1]);
    return record;
  }

  /** A letter about a record of partition 1, with or without a copy. */
  private ProducerRecord<String, String> letter(String of, String topic, long offset, String copy) {
    return letter(letters, of, topic, offset, copy);
  }

  static ProducerRecord<String, String> letter(
      String letters, String of, String topic, long offset, String copy) {
    ProducerRecord<String, String> letter =
        copy == null ? new ProducerRecord<>(letters, null) : record(letters, 0, copy);
    Map.of(
            "topic",
            topic,
            "partition",
            1,
            "offset",
            offset,
            "group",
            of,
            "delivery.count",
            1,
            "message",
            "Rejected.")
        .forEach(
            (name, value) ->
                letter.headers().add("__dlq.errors." + name, value.toString().getBytes(UTF_8)));
    return letter;
  }

  /** The records of partition 1 from an offset on, each with the names of its headers. */
  private static List<String> from(String topic, long offset) {
    try (var consumer = kafka.consumer()) {
      return Read.all(consumer, new TopicPartition(topic, 1)).stream()
          .filter(record -> record.offset() >= offset)
          .map(RedriveIT::text)
          .toList();
    }
  }

  private static String text(ConsumerRecord<String, String> record) {
    return "%s=%s %s"
        .formatted(
            record.key(),
            record.value(),
            Arrays.stream(record.headers().toArray()).map(header -> header.key()).toList());
  }
}
