package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.record.RecordBatch;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A power loss takes the last states of a transactional id, on which partitions have acted. */
@Category(Slow.class)
public class LostTransactionStatesIT extends JUnitSuite {
  private static final int BROKER = 2;
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);

  /** The states of a producer that starts and commits once. */
  private static final int STATES = 4;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private MilenaCluster cluster;
  private Admin admin;
  private int committed;

  @Before
  public void start() throws Exception {
    cluster =
        MilenaCluster.builder()
            .controllers(1)
            .brokers(1)
            .config("transaction.state.log.num.partitions", "1")
            .directory(folder.getRoot().toPath())
            .start();
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
  }

  @After
  public void stop() {
    admin.close();
    cluster.close();
  }

  @Test
  public void aNewProducerSkipsTheLostEpochsAlsoAfterAnotherRestart() throws Exception {
    // The first producer's last kept state is each of its states in turn.
    for (int lost = STATES; lost < 2 * STATES; lost++) {
      commitWithNewProducer();
      commitWithNewProducer();
      losePower(lost);
      awaitNoMarkers();
      cluster.stopNode(BROKER);
      cluster.startNode(BROKER);
      commitWithNewProducer();
    }
    assertAllCommittedAreRead();
  }

  @Test
  public void aNewProducerSkipsTheEpochsOfALostSkip() throws Exception {
    commitWithNewProducer();
    for (int i = 0; i < 5; i++) {
      commitWithNewProducer();
      losePower(STATES);
    }
    commitWithNewProducer();
    assertAllCommittedAreRead();
  }

  @Test
  public void aReplacedProducerDoesNotCancelTheSkip() throws Exception {
    KafkaProducer<String, String> replaced = producer();
    commit(replaced);
    for (int i = 0; i < 3; i++) {
      commitWithNewProducer();
    }
    losePower(3 * STATES);
    replaced.beginTransaction();
    replaced.send(record(SECOND, "stale")).get();
    replaced.close(Duration.ZERO);
    cluster.stopNode(BROKER);
    cluster.startNode(BROKER);
    commitWithNewProducer();
    assertAllCommittedAreRead();
  }

  @Test
  public void aRunningProducerContinuesItsTransaction() throws Exception {
    try (KafkaProducer<String, String> producer = producer()) {
      producer.beginTransaction();
      producer.send(record(FIRST, "" + ++committed)).get();
      losePower(0);
      producer.commitTransaction();
      commit(producer);
    }
    assertAllCommittedAreRead();
  }

  @Test
  public void aTransactionOfAForgottenIdIsReported() throws Exception {
    producer("other").close();
    KafkaProducer<String, String> producer = producer();
    producer.beginTransaction();
    producer.send(record(SECOND, "forgotten")).get();
    losePower(2);
    producer.close(Duration.ZERO);
    StockTool health = milena("cluster", "health");
    assertEquals(health.output(), 1, health.exitCode());
    assertTrue(health.output(), health.output().matches("(?s).*hanging transaction +t-1: .*"));
    assertEquals(1, milena("transactions", "find-hanging").exitCode());
    milena("transactions", "abort", "t", "-p", "1", "--start-offset", "0").succeeded();
    milena("transactions", "find-hanging").printed("No hanging transactions.");
  }

  private StockTool milena(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-b", cluster.bootstrapServers()));
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  private KafkaProducer<String, String> producer() {
    return producer("id");
  }

  private KafkaProducer<String, String> producer(String id) {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", id),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static ProducerRecord<String, String> record(TopicPartition to, String value) {
    return new ProducerRecord<>(to.topic(), to.partition(), null, value);
  }

  private void commitWithNewProducer() {
    try (KafkaProducer<String, String> producer = producer()) {
      commit(producer);
    }
  }

  private void commit(KafkaProducer<String, String> producer) {
    producer.beginTransaction();
    producer.send(record(FIRST, "" + ++committed));
    producer.commitTransaction();
    awaitNoMarkers();
  }

  private void awaitNoMarkers() {
    Await.until(
        "the markers are written",
        () ->
            admin.describeTransactions(List.of("id")).description("id").get().state()
                != TransactionState.PREPARE_COMMIT);
  }

  /** Each state is a batch. */
  private void losePower(int lostStates) throws IOException {
    cluster.killNode(BROKER);
    Path data = folder.getRoot().toPath().resolve("" + BROKER);
    Path segment = data.resolve("__transaction_state-0/00000000000000000000.log");
    byte[] bytes = Files.readAllBytes(segment);
    List<Integer> ends = new ArrayList<>();
    for (int at = 0; at < bytes.length; ends.add(at)) {
      at += RecordBatch.at(ByteBuffer.wrap(bytes), at).sizeInBytes();
    }
    Files.write(segment, Arrays.copyOf(bytes, ends.get(ends.size() - 1 - lostStates)));
    Files.writeString(data.resolve("milena.boot"), "another\n");
    cluster.startNode(BROKER);
  }

  private void assertAllCommittedAreRead() {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(FIRST));
      consumer.seek(FIRST, 0);
      long end = consumer.endOffsets(List.of(FIRST)).get(FIRST);
      Await.until(
          "offset " + end + " is read",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return consumer.position(FIRST) >= end;
          });
    }
    assertEquals(IntStream.rangeClosed(1, committed).mapToObj(String::valueOf).toList(), values);
  }
}
