package milena.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.NotUsed;
import akka.japi.function.Function;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.Producer;
import milena.streams.parity.OverlappingCalls;
import milena.streams.parity.Plugins;
import milena.testing.Slow;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Assert;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Retries, dead-letter records and rebalances of a {@link Processor}, against a node. */
@Category(Slow.class)
public class ProcessorIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());

  private final ProducerSettings<byte[], byte[]> producing =
      ProducerSettings.create(
          STREAMS.node().brokers(), new ByteArraySerializer(), new ByteArraySerializer());
  private final List<String> attempts = new CopyOnWriteArrayList<>();
  private String topic;

  @Before
  public void createTopic() throws Exception {
    topic = STREAMS.topic(2);
  }

  private ProducerRecord<byte[], byte[]> record(int partition, String key, String value) {
    return new ProducerRecord<>(
        topic, partition, key == null ? null : key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private void write(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
    await(Source.from(records).runWith(Producer.plainSink(producing), STREAMS.system()));
  }

  private ConsumerSettings<byte[], byte[]> consuming() {
    return ConsumerSettings.create(
            STREAMS.node().brokers(), new ByteArrayDeserializer(), new ByteArrayDeserializer())
        .withGroupId(topic + "-group")
        .withProperty("heartbeat.interval.ms", "50")
        .withProperty("auto.offset.reset", "earliest");
  }

  private DrainingControl<Done> run(
      Flow<CommittableMessage<byte[], byte[]>, CommittableOffset, NotUsed> flow) {
    return Consumer.committableSource(consuming(), Subscriptions.topics(topic))
        .via(flow)
        .toMat(Committer.sink(CommitterSettings.create()), Consumer::createDrainingControl)
        .withAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
        .run(STREAMS.system());
  }

  private static void drain(DrainingControl<Done> stream) throws Exception {
    await(stream.drainAndShutdown(STREAMS.system().dispatcher()));
  }

  private DeadLetterSettings deadLetters(String name) {
    return DeadLetterSettings.create(producing, name)
        .withMaxRetries(2)
        .withBackoff(Duration.ofMillis(1), Duration.ofMillis(2));
  }

  /** "bad" always fails, "flaky" once. */
  private CompletionStage<?> step(ConsumerRecord<String, String> record) {
    boolean isRetry = attempts.contains(record.value());
    attempts.add(record.value());
    record.headers().remove("trace");
    return record.value().equals("bad") || record.value().equals("flaky") && !isRetry
        ? CompletableFuture.failedStage(new IllegalStateException("x".repeat(5_000)))
        : DONE;
  }

  private Flow<CommittableMessage<byte[], byte[]>, CommittableOffset, NotUsed> byKey(String dlq) {
    return Processor.parallelByKey(
        ParallelSettings.create(4),
        deadLetters(dlq),
        new StringDeserializer(),
        new StringDeserializer(),
        this::step);
  }

  private ConsumerRecord<byte[], byte[]> first(String name) throws Exception {
    return await(
        Consumer.plainSource(consuming(), Subscriptions.assignment(new TopicPartition(name, 0)))
            .runWith(Sink.head(), STREAMS.system()));
  }

  private static List<String> headers(ConsumerRecord<?, ?> record) {
    return Arrays.stream(record.headers().toArray())
        .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
        .toList();
  }

  @Test
  public void retriesKeepTheOrderOfAKeyAndEndInTheDeadLetterTopic() throws Exception {
    String dlq = STREAMS.topic(1);
    ProducerRecord<byte[], byte[]> bad = record(1, "k", "bad");
    bad.headers().add("trace", "7".getBytes(UTF_8));
    write(List.of(record(1, "k", "flaky"), bad, record(1, "k", "good")));

    DrainingControl<Done> stream = run(byKey(dlq));
    until("the last record is processed", () -> attempts.contains("good"));
    drain(stream);

    assertEquals(List.of("flaky", "flaky", "bad", "bad", "bad", "good"), attempts);
    assertEquals(Map.of(new TopicPartition(topic, 1), 3L), STREAMS.committed(topic));
    ConsumerRecord<byte[], byte[]> dead = first(dlq);
    assertArrayEquals(bad.key(), dead.key());
    assertArrayEquals(bad.value(), dead.value());
    assertEquals(
        List.of(
            "trace=7",
            "__dlq.errors.topic=" + topic,
            "__dlq.errors.partition=1",
            "__dlq.errors.offset=1",
            "__dlq.errors.group=" + topic + "-group",
            "__dlq.errors.delivery.count=3",
            "__dlq.errors.message=java.lang.IllegalStateException: " + "x".repeat(967)),
        headers(dead));
  }

  @Test
  public void anOutageOfTheDeserializerWritesNoDeadLetter() throws Exception {
    write(List.of(record(0, null, "valid")));
    Deserializer<String> registry =
        (name, bytes) -> {
          throw new UncheckedIOException(new ConnectException());
        };
    DrainingControl<Done> stream =
        run(Processor.sequential(deadLetters(STREAMS.topic(1)), registry, registry, this::step));
    Throwable failure = await(stream.streamCompletion().handle((done, thrown) -> thrown));
    assertTrue(failure.toString(), failure.toString().contains("RecordDeserializationException"));
    await(stream.isShutdown());
    assertEquals(Map.of(), STREAMS.committed(topic));
  }

  @Test
  public void theFlowsOfSeveralPartitionsCallADeserializerOneAtATime() throws Exception {
    write(IntStream.range(0, 400).mapToObj(i -> record(i % 2, null, "v" + i)).toList());
    OverlappingCalls values = new OverlappingCalls();
    values.configure(Map.of(Plugins.RUN, topic));
    DeadLetterSettings deadLetters = deadLetters(STREAMS.topic(1));
    await(
        Consumer.committablePartitionedSource(
                consuming().withCompleteAtEndOffsets(true), Subscriptions.topics(topic))
            .mapAsyncUnordered(
                2,
                pair ->
                    pair.second()
                        .via(Processor.sequential(deadLetters, values, values, this::step))
                        .runWith(Committer.sink(CommitterSettings.create()), STREAMS.system()))
            .runWith(Sink.ignore(), STREAMS.system()));
    assertEquals(400, attempts.size());
    assertEquals(List.of(), Plugins.calls(topic));
  }

  @Test
  public void aRecordThatCannotBeDeserializedKeepsItsBytes() throws Exception {
    String dlq = STREAMS.topic(1);
    write(List.of(record(0, null, "no integer"), record(0, null, "four")));

    DrainingControl<Done> stream =
        run(
            Processor.sequential(
                deadLetters(dlq).withRetryIf(e -> !(e instanceof RecordDeserializationException)),
                new StringDeserializer(),
                new IntegerDeserializer(),
                record -> DONE.thenRun(() -> attempts.add("offset " + record.offset()))));
    until("the next record is processed", () -> attempts.contains("offset 1"));
    drain(stream);

    assertEquals(Map.of(new TopicPartition(topic, 0), 2L), STREAMS.committed(topic));
    ConsumerRecord<byte[], byte[]> dead = first(dlq);
    assertNull(dead.key());
    assertEquals("no integer", new String(dead.value(), UTF_8));
    String all = headers(dead).toString();
    assertTrue(all, all.contains("delivery.count=1,"));
    assertTrue(all, all.contains("caused by org.apache.kafka.common.errors.Serialization"));
  }

  @Test
  public void aDeadLetterThatCannotBeWrittenFailsEvenAResumingStream() throws Exception {
    write(List.of(record(0, "a", "good"), record(0, "b", "bad"), record(0, "c", "later")));
    for (String dlq : List.of("no valid name", topic)) {
      DrainingControl<Done> stream = run(byKey(dlq));
      String message =
          Assert.assertThrows(ExecutionException.class, () -> await(stream.streamCompletion()))
              .getCause()
              .getMessage();
      await(stream.shutdown());
      assertTrue(message, message.startsWith("Cannot write offset 1 of " + topic + "-0"));
      assertEquals(Map.of(new TopicPartition(topic, 0), 1L), STREAMS.committed(topic));
    }
  }

  @Test
  public void waitingRecordsOfARevokedPartitionAreLeftToItsNewOwner() throws Exception {
    write(IntStream.range(0, 6).mapToObj(i -> record(i % 2, "key-" + i % 2, "")).toList());
    CompletableFuture<Done> gate = new CompletableFuture<>();
    Set<String> ofFirst = ConcurrentHashMap.newKeySet();
    Set<String> ofSecond = ConcurrentHashMap.newKeySet();

    DrainingControl<Done> first = member(noting(ofFirst, gate));
    until("both partitions hang", () -> ofFirst.size() == 2);
    DrainingControl<Done> second = member(noting(ofSecond, DONE));
    until("one partition has moved", () -> ofSecond.size() == 3);
    gate.complete(Done.getInstance());
    until("the other partition goes on", () -> ofFirst.size() >= 4);
    drain(first);
    drain(second);

    assertEquals(ofFirst.toString(), 4, ofFirst.size());
    assertEquals(
        Map.of(new TopicPartition(topic, 0), 3L, new TopicPartition(topic, 1), 3L),
        STREAMS.committed(topic));
  }

  private DrainingControl<Done> member(
      Function<ConsumerRecord<byte[], byte[]>, CompletionStage<?>> step) {
    return run(Processor.parallelByKey(ParallelSettings.create(4), step));
  }

  private static Function<ConsumerRecord<byte[], byte[]>, CompletionStage<?>> noting(
      Set<String> started, CompletionStage<Done> result) {
    return record -> {
      started.add(record.partition() + "@" + record.offset());
      return result;
    };
  }

  @Test
  public void theBackoffDoublesUpToItsMaximum() {
    DeadLetterSettings settings =
        deadLetters("dlq")
            .withMaxRetries(100)
            .withBackoff(Duration.ofMillis(100), Duration.ofMillis(500));
    assertEquals(
        List.of(100L, 200L, 400L, 500L, 500L, -1L),
        Stream.of(1, 2, 3, 4, 100, 101)
            .map(n -> settings.backoffAfter(n, new Exception()).map(Duration::toMillis).orElse(-1L))
            .toList());
  }

  @Test
  public void unacknowledgedDeadLettersAreRejected() {
    Assert.assertThrows(
        ConfigException.class,
        () -> DeadLetterSettings.create(producing.withProperty("acks", "0"), "dlq"));
  }
}
