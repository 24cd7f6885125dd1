package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import milena.testing.Slow;
import milena.testing.WireClient;
import milena.testkit.Contents.Outcome;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;

/** What real clients meet when a test makes its brokers fail. */
@Category(Slow.class)
public class FaultsIT extends OnEachSetup {
  private static final Duration FOR_EVER = Duration.ofDays(1);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void rejectionsAreCountedAcrossBrokersAndFollowEachOther() throws Exception {
    faults.refuseWrites("orders", 2, Errors.NOT_ENOUGH_REPLICAS);
    faults.refuseWrites("orders", 1, "TOPIC_AUTHORIZATION_FAILED");
    try (var producer = producer("retries", 0, "enable.idempotence", false)) {
      assertEquals(
          NotEnoughReplicasException.class, failure(producer.send(record("orders", 0, "a"))));
      producer.send(record("other", 0, "spared")).get();
      assertEquals(
          NotEnoughReplicasException.class, failure(producer.send(record("orders", 1, "b"))));
      assertEquals(
          TopicAuthorizationException.class, failure(producer.send(record("orders", 0, "c"))));
      producer.send(record("orders", 1, "d")).get();
    }
    assertValues("orders", "d");
    assertValues("other", "spared");
  }

  private static Class<?> failure(Future<?> sent) {
    return Assert.assertThrows(ExecutionException.class, sent::get).getCause().getClass();
  }

  @Test
  public void aProducerWithRequestsInFlightKeepsItsOrder() throws Exception {
    String[] values = IntStream.range(0, 20).mapToObj(Integer::toString).toArray(String[]::new);
    faults.refuseWrites("other", 3, "NOT_ENOUGH_REPLICAS");
    faults.delayAnswers("Produce", POLL);
    try (var producer = producer("batch.size", 0, "linger.ms", 0)) {
      List.of(values).forEach(value -> producer.send(record("other", 0, value)));
    }
    assertValues("other", values);
  }

  @Test
  public void aRejectionHasKafkasFieldsInEachVersionAndSparesTheRestOfItsRequest()
      throws Exception {
    Map<String, TopicDescription> topics =
        admin.describeTopics(List.of("orders", "other")).allTopicNames().get();
    Node leader = topics.get("other").partitions().get(0).leader();
    try (WireClient client = new WireClient(new InetSocketAddress(leader.host(), leader.port()))) {
      for (short version : ApiKeys.PRODUCE.allVersions()) {
        ProduceRequestData request = write(topics.values(), version);
        faults.refuseWrites(
            "orders", 1, version < 8 ? "NOT_LEADER_FOR_PARTITION" : "NOT_LEADER_OR_FOLLOWER");
        faults.refuseWrites("orders", 1, Errors.TRANSACTION_ABORTABLE);
        ProduceResponseData response = client.call(ProduceResponseData.class, request, version);
        PartitionProduceResponse rejected = responseOf(response, topics.get("orders"), version);
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), rejected.errorCode());
        assertEquals(
            List.of(-1L, -1L, -1L),
            List.of(rejected.baseOffset(), rejected.logStartOffset(), rejected.logAppendTimeMs()));
        assertNull(rejected.errorMessage());
        int hinted = topics.get("orders").partitions().get(0).leader().id();
        assertEquals(version < 10 ? -1 : hinted, rejected.currentLeader().leaderId());
        assertEquals(version < 10 ? 0 : 1, response.nodeEndpoints().size());
        assertEquals(0, responseOf(response, topics.get("other"), version).errorCode());

        response = client.call(ProduceResponseData.class, request, version);
        assertEquals(
            (version < 11 ? Errors.INVALID_TXN_STATE : Errors.TRANSACTION_ABORTABLE).code(),
            responseOf(response, topics.get("orders"), version).errorCode());
      }
      faults.refuseWrites("orders", 1, Errors.MESSAGE_TOO_LARGE);
      client.send(write(topics.values(), 9).setAcks((short) 0), 9);
      client.awaitClosed();
    }
    assertValues("orders");
    assertEquals(2 * ApiKeys.PRODUCE.allVersions().size() + 1, contents.records("other").size());
  }

  private static ProduceRequestData write(Collection<TopicDescription> topics, int version) {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    for (TopicDescription topic : topics) {
      MemoryRecords records =
          MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
      TopicProduceData data =
          new TopicProduceData()
              .setPartitionData(List.of(new PartitionProduceData().setRecords(records)));
      request
          .topicData()
          .add(version < 13 ? data.setName(topic.name()) : data.setTopicId(topic.topicId()));
    }
    return request;
  }

  private static PartitionProduceResponse responseOf(
      ProduceResponseData response, TopicDescription topic, int version) {
    return response
        .responses()
        .find(version < 13 ? topic.name() : "", version < 13 ? Uuid.ZERO_UUID : topic.topicId())
        .partitionResponses()
        .get(0);
  }

  @Test
  public void aDroppedResponseDoublesARecordUnlessItsProducerIsIdempotent() throws Exception {
    for (boolean idempotent : List.of(true, false)) {
      try (var producer = producer("enable.idempotence", idempotent)) {
        faults.dropAnswers("Produce", 1);
        producer.send(record("other", 0, idempotent ? "once" : "twice")).get();
      }
    }
    assertValues("other", "once", "twice", "twice");
  }

  @Test
  public void aDelayedWriteIsStoredAndCompletedWhenTheFaultEnds() throws Exception {
    try (var producer = producer()) {
      faults.delayAnswers("produce", FOR_EVER);
      Future<?> sent = producer.send(record("other", 0, "late"));
      contents.awaitRecords("other", 1);
      Assert.assertThrows(TimeoutException.class, () -> sent.get(50, TimeUnit.MILLISECONDS));
      faults.clear();
      sent.get();

      faults.delayAnswers("PRODUCE", SHORT);
      long beganNanos = System.nanoTime();
      producer.send(record("other", 0, "later")).get();
      assertTrue(System.nanoTime() - beganNanos >= SHORT.toNanos());
    }
  }

  @Test
  public void replicationGoesOnWhileConsumersGetNoResponses() throws Exception {
    faults.delayAnswers("Fetch", FOR_EVER);
    try (var producer =
        producer("acks", "all", "delivery.timeout.ms", 6000, "request.timeout.ms", 5000)) {
      producer.send(record("other", 0, "a")).get();
      producer.send(record("other", 0, "b")).get();
    }
  }

  @Test
  public void aSlowPartitionHoldsBackItsWritesAndReadsButNoOthers() throws Exception {
    try (var slow = producer();
        var quick = producer();
        var reader = consumer("slow", "classic")) {
      faults.slowPartition("orders", 0, FOR_EVER);
      Future<?> sent = slow.send(record("orders", 0, "slow"));
      contents.awaitRecords("orders", 1);
      quick.send(record("orders", 1, "quick")).get();
      reader.assign(List.of(new TopicPartition("orders", 1)));
      await(() -> !reader.poll(POLL).isEmpty());
      reader.assign(List.of(new TopicPartition("orders", 0)));
      reader.position(new TopicPartition("orders", 0));
      assertTrue(reader.poll(SHORT).isEmpty());
      assertFalse(sent.isDone());
      faults.clear();
      sent.get();
      await(() -> !reader.poll(POLL).isEmpty());
    }
  }

  @Test
  public void consumersLoseTheirPartitionsAndGetThemAgain() {
    for (String protocol : List.of("classic", "consumer")) {
      List<String> calls = new ArrayList<>();
      try (var consumer = consumer(protocol, protocol)) {
        consumer.subscribe(List.of("other"), noting(calls));
        await(() -> consumer.poll(POLL).isEmpty() && calls.size() == 1);
        int generation = consumer.groupMetadata().generationId();
        faults.rebalance(protocol);
        await(() -> consumer.poll(POLL).isEmpty() && calls.size() == 3);
        assertEquals(List.of("assigned", "revoked", "assigned"), calls);
        assertTrue(consumer.groupMetadata().generationId() > generation);
      }
      assertFails(IllegalStateException.class, "has no members", () -> faults.rebalance(protocol));
    }
  }

  private static ConsumerRebalanceListener noting(List<String> calls) {
    return new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(each -> calls.add("revoked"));
      }

      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(each -> calls.add("assigned"));
      }
    };
  }

  @Test
  public void aShareGroupRebalances() {
    try (var consumer = shareConsumer("shared")) {
      consumer.subscribe(List.of("other"));
      assertRebalances(
          "shared",
          () -> {
            consumer.poll(POLL);
            return admin
                .describeShareGroups(List.of("shared"))
                .all()
                .thenApply(all -> all.get("shared"))
                .thenApply(
                    group ->
                        group.members().stream()
                                .anyMatch(each -> !each.assignment().topicPartitions().isEmpty())
                            ? group.groupEpoch()
                            : 0);
          });
    }
  }

  @Test
  public void aStreamsGroupRebalancesAndConsumes() throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("other").to("table");
    Properties settings = new Properties();
    settings.putAll(settings("application.id", "app", "group.protocol", "streams", "poll.ms", 10));
    settings.putAll(Map.of("state.dir", folder.getRoot().getPath(), "commit.interval.ms", 10));
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    try (KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        var producer = producer()) {
      streams.start();
      assertRebalances(
          "app",
          () ->
              admin
                  .describeStreamsGroups(List.of("app"))
                  .all()
                  .thenApply(all -> all.get("app"))
                  .thenApply(
                      group -> group.groupState() == GroupState.STABLE ? group.groupEpoch() : 0));
      producer.send(record("other", 0, "a")).get();
      contents.awaitConsumed("app", "other");
      assertValues("table", "a");
    }
  }

  /**
   * @param epoch asks for the group's epoch; 0 unless its member has its assignment
   */
  private static void assertRebalances(String group, Supplier<KafkaFuture<Integer>> epoch) {
    IntSupplier now =
        () -> epoch.get().toCompletionStage().exceptionally(e -> 0).toCompletableFuture().join();
    AtomicInteger before = new AtomicInteger();
    await(() -> before.updateAndGet(any -> now.getAsInt()) > 0);
    faults.rebalance(group);
    await(() -> now.getAsInt() >= before.get() + 2); // the member has gone and come
  }

  @Test
  public void anExpiredTransactionIsAbortedAndCannotCommit() throws Exception {
    try (var producer = producer("transactional.id", "payments")) {
      producer.initTransactions();
      assertFails(
          IllegalStateException.class,
          "no open transaction",
          () -> faults.expireTransaction("payments"));
      producer.beginTransaction();
      producer.send(record("other", 0, "lost")).get();
      faults.expireTransaction("payments");
      assertEquals(Outcome.ABORTED, contents.awaitTransaction("payments", Duration.ZERO));
      Assert.assertThrows(KafkaException.class, producer::commitTransaction);
    }
    assertValues("other");
  }

  @Test
  public void mistakesFailWithASentence() {
    Class<IllegalArgumentException> mistake = IllegalArgumentException.class;
    assertFails(mistake, "no error FULL", () -> faults.refuseWrites("orders", 1, "FULL"));
    assertFails(mistake, "no error NONE", () -> faults.refuseWrites("orders", 1, Errors.NONE));
    assertFails(
        mistake, "no topic order,", () -> faults.refuseWrites("order", 1, "INVALID_RECORD"));
    assertFails(mistake, "at least 1", () -> faults.dropAnswers("Produce", 0));
    assertFails(mistake, "the API Send", () -> faults.dropAnswers("Send", 1));
    assertFails(mistake, "negative", () -> faults.delayAnswers("Fetch", SHORT.negated()));
    assertFails(mistake, "no partition 2", () -> faults.slowPartition("orders", 2, SHORT));
    assertFails(mistake, "no group nobody", () -> faults.rebalance("nobody"));
    assertFails(mistake, "no transactional id none", () -> faults.expireTransaction("none"));
  }
}
