package milena.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import milena.testing.Slow;
import milena.testkit.Contents.Outcome;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** A test's assertions about its brokers, and the reset that follows it. */
@Category(Slow.class)
public class ContentsIT extends OnEachSetup {

  @Test
  public void recordsHaveAllTheirPartsInEachCompression() throws Exception {
    List<TopicRecord> expected = new ArrayList<>();
    Instant time = Instant.ofEpochMilli(System.currentTimeMillis());
    byte[] trace = "t-1".getBytes(UTF_8);
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      try (var producer = producer("compression.type", codec, "acks", "1")) {
        var record = new ProducerRecord<>("orders", 1, time.toEpochMilli(), codec, "größe");
        record.headers().add("trace", trace).add("empty", null);
        expected.add(
            new TopicRecord(
                1,
                producer.send(record).get().offset(),
                time,
                codec.getBytes(UTF_8),
                "größe".getBytes(UTF_8),
                List.of(
                    new TopicRecord.Header("trace", trace),
                    new TopicRecord.Header("empty", null))));
      }
      assertEquals(expected, contents.records("orders"));
    }
    assertEquals("t-1", contents.records("orders").get(0).header("trace"));
    assertFails(AssertionError.class, "it has 5", () -> contents.awaitRecords("orders", 6, POLL));
    assertFails(IllegalArgumentException.class, "no topic x", () -> contents.records("x"));
  }

  @Test
  public void recordsThatExpandBeyondTheBoundAreRejected() throws Exception {
    try (var producer = producer("compression.type", "zstd", "max.request.size", 20 << 20)) {
      for (int i = 0; i < 4; i++) {
        producer.send(record("other", 0, "x".repeat(16 << 20))).get();
      }
    }
    assertFails(IllegalStateException.class, "more than 64 MiB", () -> contents.records("other"));
  }

  @Test
  public void aTransactionsRecordsCountAsSoonAsItsCommitReturns() throws Exception {
    try (var producer = producer("transactional.id", "shop")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record("orders", 0, "aborted")).get();
      assertFails(
          AssertionError.class,
          "still open, in [orders-0]",
          () -> contents.awaitTransaction("shop", POLL));
      producer.abortTransaction();
      assertEquals(Outcome.ABORTED, contents.awaitTransaction("shop"));
      for (int i = 1; i <= 10; i++) {
        producer.beginTransaction();
        producer.send(record("orders", 0, "a"));
        producer.send(record("orders", 1, "b"));
        producer.commitTransaction();
        assertEquals(2 * i, contents.records("orders").size());
      }
      assertEquals(Outcome.COMMITTED, contents.awaitTransaction("shop"));
      producer.beginTransaction();
      producer.send(record("orders", 1, "open")).get();
      assertEquals(20, contents.records("orders").size());
      assertEquals(22, contents.uncommittedRecords("orders").size());
      try (var successor = producer("transactional.id", "shop")) {
        successor.initTransactions();
        assertEquals(Outcome.ABORTED, contents.awaitTransaction("shop"));
      }
    }
    assertFails(AssertionError.class, "shop", () -> contents.awaitTransaction("shoq", POLL));
  }

  @Test
  public void aGroupHasConsumedWhenItHasCommittedTheLastRecordThatCounts() throws Exception {
    try (var producer = producer("transactional.id", "writer")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(record("orders", 0, "a"));
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(record("orders", 1, "aborted")).get();
      producer.abortTransaction();
    }
    TopicPartition first = new TopicPartition("orders", 0);
    long end = contents.records("orders").get(0).offset() + 1;
    for (String group : List.of("classic", "consumer")) {
      assertFails(
          AssertionError.class,
          "no such group",
          () -> contents.awaitConsumed(group, "orders", POLL));
      try (var consumer = consumer(group, group, "enable.auto.commit", false)) {
        consumer.subscribe(List.of("orders"));
        read(() -> consumer.poll(POLL), 2);
        assertFails(
            AssertionError.class,
            "no offset of " + end + " in orders-0 (state Stable, members: 1)",
            () -> contents.awaitConsumed(group, "orders", POLL));
        consumer.commitAsync(Map.of(first, new OffsetAndMetadata(end)), null);
        contents.awaitConsumed(group, "orders");
      }
    }
  }

  @Test
  public void aShareGroupHasConsumedWhatItHasAcknowledgedAndOutlivesAReset() throws Exception {
    AlterConfigOp earliest =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
    admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
    try (var producer = producer();
        var consumer = shareConsumer("workers")) {
      consumer.subscribe(List.of("other"));
      for (String job : List.of("before", "after")) {
        producer.send(record("other", 0, job)).get();
        assertEquals(List.of(job), read(() -> consumer.poll(POLL), 1));
        assertFails(
            AssertionError.class,
            "other-0",
            () -> contents.awaitConsumed("workers", "other", POLL));
        consumer.commitSync();
        contents.awaitConsumed("workers", "other");
        reset.run();
      }
    }
    reset.run();
    assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
  }

  @Test
  public void aResetRemovesRecordsGroupsTransactionsAndFaults() throws Exception {
    try (var producer = producer();
        var open = producer("transactional.id", "open")) {
      producer.send(record("table", 0, null)).get();
      producer.send(record("other", 0, "old")).get();
      assertNull(contents.records("table").get(0).value());
      try (var consumer = consumer("gone", "consumer")) {
        consumer.subscribe(List.of("other"));
        read(() -> consumer.poll(POLL), 1);
      }
      open.initTransactions();
      open.beginTransaction();
      open.send(record("other", 0, "open")).get();
      faults.refuseWrites("other", 1, "INVALID_RECORD");

      reset.run();

      assertEquals(List.of(), contents.uncommittedRecords("other"));
      assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
      assertFails(
          AssertionError.class, "begun none", () -> contents.awaitTransaction("open", POLL));
      TopicPartition table = new TopicPartition("table", 0);
      assertEquals(offset(table, OffsetSpec.latest()), offset(table, OffsetSpec.earliest()));
      ConfigResource compacted = new ConfigResource(ConfigResource.Type.TOPIC, "table");
      await(() -> policyOf(compacted).equals("compact"));
      producer.send(record("other", 0, "new")).get();
      try (var consumer = consumer("gone", "classic", "isolation.level", "read_committed")) {
        consumer.subscribe(List.of("other"));
        assertEquals(List.of("new"), read(() -> consumer.poll(POLL), 1));
      }
    }
  }

  private static long offset(TopicPartition partition, OffsetSpec at) throws Exception {
    return admin.listOffsets(Map.of(partition, at)).all().get().get(partition).offset();
  }

  private static String policyOf(ConfigResource topic) {
    return admin
        .describeConfigs(List.of(topic))
        .all()
        .thenApply(all -> all.get(topic).get("cleanup.policy").value())
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }

  @Test
  public void aListenerThatIsBehindAtAResetGetsEachRecordOfTheNextTest() throws Exception {
    TopicPartition other = new TopicPartition("other", 0);
    for (String protocol : List.of("classic", "consumer")) {
      try (var producer = producer();
          var listener = consumer(protocol, protocol, "auto.offset.reset", "latest")) {
        listener.subscribe(List.of("other"));
        await(() -> listener.poll(POLL).isEmpty() && !listener.assignment().isEmpty());
        listener.position(other);
        for (String test : List.of("first", "second", "third")) {
          producer.send(record("other", 0, test)).get();
          // What a consumer has fetched ahead stays with it.
          await(() -> read(() -> listener.poll(POLL), 1).contains(test));
          producer.send(record("other", 0, "fetched ahead")).get();
          producer.send(record("other", 0, "unread")).get();
          reset.run();
        }
      }
    }
  }

  @Test
  public void aResetBringsBackATopicOfThePlan() throws Exception {
    admin.deleteTopics(List.of("table")).all().get();
    reset.run();
    assertValues("table");
  }

  private static List<String> read(Supplier<ConsumerRecords<String, String>> poll, int count) {
    List<String> values = new ArrayList<>();
    await(
        () -> {
          poll.get().forEach(record -> values.add(record.value()));
          return values.size() >= count;
        });
    return values;
  }
}
