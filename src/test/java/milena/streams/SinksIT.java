package milena.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import milena.streams.ConsumerMessage.PartitionOffset;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Results;
import milena.streams.RecordingPlugins.Exclaiming;
import milena.streams.RecordingPlugins.LastPartition;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.SendProducer;
import milena.streams.javadsl.Transactional;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Records that can't be written, producer properties and plugins, and {@link SendProducer}. */
@Category(Slow.class)
public class SinksIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final String LARGE = "x".repeat(3_000);

  private static String topic(Map<String, String> configs) throws Exception {
    String name = "sinks-" + NAMES.incrementAndGet();
    try (Admin admin = STREAMS.admin()) {
      admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all().get();
    }
    return name;
  }

  private static List<ConsumerRecord<String, String>> read(String topic, int count)
      throws Exception {
    return await(
        Consumer.plainSource(
                STREAMS
                    .consuming()
                    .withGroupId("reader-" + NAMES.incrementAndGet())
                    .withProperty("isolation.level", "read_committed"),
                Subscriptions.topics(topic))
            .take(count)
            .runWith(Sink.seq(), STREAMS.system()));
  }

  private static List<String> values(String topic, int count) throws Exception {
    return read(topic, count).stream().map(ConsumerRecord::value).toList();
  }

  private static Throwable failureOf(CompletionStage<?> stage) {
    return Assert.assertThrows(ExecutionException.class, () -> await(stage)).getCause();
  }

  /** Brokers whose responses to writes are lost while a condition holds. */
  private static Brokers losingResponses(BooleanSupplier isLost) {
    return new Brokers(
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
            boolean loses = isLost.getAsBoolean();
            return super.write(broker, request)
                .thenApply(
                    response ->
                        loses ? WriteResponse.rejected(Errors.REQUEST_TIMED_OUT) : response);
          }
        });
  }

  /** Writes 300 records, some of them bad; all others must appear once and in order. */
  private static void assertResumes(
      ProducerSettings<String, String> settings,
      String topic,
      IntFunction<ProducerRecord<String, String>> bad)
      throws Exception {
    List<Integer> bads = List.of(0, 7, 8, 150, 298);
    List<String> good = new ArrayList<>();
    List<Envelope<String, String, String>> envelopes = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      String value = String.valueOf(i);
      if (!bads.contains(i)) {
        good.add(value);
      }
      envelopes.add(
          ProducerMessage.single(
              bads.contains(i) ? bad.apply(i) : new ProducerRecord<>(topic, value, value), value));
    }
    List<String> results =
        await(
            Source.from(envelopes)
                .via(Producer.flexiFlow(settings))
                .map(Results::passThrough)
                .addAttributes(
                    ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
                .runWith(Sink.seq(), STREAMS.system()));
    assertEquals(good, results);
    assertEquals(good, values(topic, good.size()));
  }

  @Test
  public void resumeSkipsOnlyTheRecordsThatAreTooLargeForTheTopic() throws Exception {
    for (String batchSize : List.of("100", "65536")) {
      String topic = topic(Map.of("max.message.bytes", "2000"));
      assertResumes(
          STREAMS.producing().withProperty("batch.size", batchSize),
          topic,
          i -> new ProducerRecord<>(topic, LARGE));
    }
  }

  @Test
  public void resumeSkipsOnlyInvalidRecordsAlsoWhenResponsesAreLost() throws Exception {
    String topic = topic(Map.of("cleanup.policy", "compact"));
    AtomicInteger writes = new AtomicInteger();
    assertResumes(
        STREAMS
            .producing(losingResponses(() -> writes.incrementAndGet() % 7 == 1))
            .withProperties(
                Map.of("batch.size", "400", "compression.type", "zstd", "retry.backoff.ms", "1")),
        topic,
        i -> new ProducerRecord<>(topic, "has no key"));
  }

  @Test
  public void resumeSkipsRecordsThatFailBeforeTheyAreSent() throws Exception {
    String topic = topic(Map.of());
    assertResumes(
        STREAMS.producing().withProperty("max.request.size", "2000"),
        topic,
        i -> new ProducerRecord<>(i == 7 ? "not a name" : topic, LARGE));
  }

  @Test
  public void aSerializersExceptionFailsAResumingSinkButOnlyOneSend() throws Exception {
    String topic = topic(Map.of());
    Serializer<String> choosy =
        (name, value) -> {
          if (value.equals("bad")) {
            throw new SerializationException("bad");
          }
          return value.getBytes(UTF_8);
        };
    ProducerSettings<String, String> settings =
        ProducerSettings.create(STREAMS.node().brokers(), new StringSerializer(), choosy);
    CompletionStage<?> stream =
        Source.from(List.of("a", "bad", "never"))
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.plainSink(settings)
                    .addAttributes(
                        ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider())),
                STREAMS.system());
    assertEquals(SerializationException.class, failureOf(stream).getClass());

    SendProducer<String, String> producer = new SendProducer<>(settings, STREAMS.system());
    CompletionStage<?> bad = producer.send(new ProducerRecord<>(topic, "bad"));
    await(producer.send(new ProducerRecord<>(topic, "b")));
    assertEquals(SerializationException.class, failureOf(bad).getClass());
    await(producer.close());
    assertEquals(List.of("a", "b"), values(topic, 2));
  }

  @Test
  public void aRecordThatCannotBeWrittenFailsATransactionDespiteResume() throws Exception {
    String in = STREAMS.topic(1);
    String out = topic(Map.of("max.message.bytes", "2000"));
    await(STREAMS.write(in, List.of("a")));
    CompletionStage<?> stream =
        Transactional.source(
                STREAMS.consuming().withGroupId(in + "-group"), Subscriptions.topics(in))
            .map(
                message ->
                    ProducerMessage.single(
                        new ProducerRecord<String, String>(out, LARGE), message.partitionOffset()))
            .via(Transactional.flow(STREAMS.producing(), in))
            .addAttributes(
                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
            .runWith(Sink.ignore(), STREAMS.system());
    assertEquals(RecordTooLargeException.class, failureOf(stream).getClass());
    assertEquals(Map.of(), STREAMS.committed(in));
  }

  private static ProducerSettings<String, String> withPlugins(String test) {
    RecordingPlugins.CALLS.put(test, new CopyOnWriteArrayList<>());
    return STREAMS
        .producing()
        .withProperty("test", test)
        .withProperty("partitioner.class", LastPartition.class.getName())
        .withProperty("interceptor.classes", Exclaiming.class.getName());
  }

  @Test
  public void pluginsSeeWrittenAndFailedRecords() throws Exception {
    String topic = STREAMS.topic(4);
    SendProducer<String, String> producer =
        new SendProducer<>(
            withPlugins(topic).withProperty("max.request.size", "2000"), STREAMS.system());
    await(producer.send(new ProducerRecord<>(topic, "key", "a")));
    failureOf(producer.send(new ProducerRecord<>(topic, "key", LARGE)));
    await(producer.close());
    assertEquals(List.of("a!"), values(topic, 1));
    assertEquals(
        List.of("partition 3", "failed", "partitioner closed", "interceptor closed"),
        RecordingPlugins.CALLS.get(topic));
  }

  @Test
  public void aTransactionUsesPluginsAndCommitsPartitionOffsets() throws Exception {
    String in = STREAMS.topic(1);
    String out = STREAMS.topic(4);
    await(STREAMS.write(in, List.of("a", "b")));
    await(
        Transactional.source(
                STREAMS.consuming().withGroupId(in + "-group"), Subscriptions.topics(in))
            .take(2)
            .<Envelope<String, String, PartitionOffset>>map(
                message ->
                    ProducerMessage.single(
                        new ProducerRecord<>(out, message.record().key(), message.record().value()),
                        message.partitionOffset()))
            .runWith(Transactional.sink(withPlugins(out), in), STREAMS.system()));
    assertEquals(List.of("a!", "b!"), values(out, 2));
    assertEquals(
        List.of("partition 3", "partition 3", "partitioner closed", "interceptor closed"),
        RecordingPlugins.CALLS.get(out));
    assertEquals(List.of(2L), List.copyOf(STREAMS.committed(in).values()));
  }

  @Test
  public void ignoringKeysSpreadsOneKeyOverThePartitions() throws Exception {
    String topic = STREAMS.topic(4);
    await(
        Source.range(1, 100)
            .map(i -> new ProducerRecord<>(topic, "key", "value"))
            .runWith(
                Producer.plainSink(
                    STREAMS
                        .producing()
                        .withProperty("partitioner.ignore.keys", "true")
                        .withProperty("batch.size", "1")),
                STREAMS.system()));
    assertTrue(read(topic, 100).stream().map(ConsumerRecord::partition).distinct().count() > 1);
  }

  @Test
  public void settingsFromASystemUseTheKafkaPortAndSerializersFromProperties() throws Exception {
    String topic = STREAMS.topic(1);
    ProducerSettings<String, String> settings =
        ProducerSettings.<String, String>create(
                STREAMS.system(), Optional.empty(), Optional.empty())
            .withProperty("key.serializer", StringSerializer.class.getName())
            .withProperty("value.serializer", StringSerializer.class.getName())
            .withProperty("value.serializer.encoding", "UTF-16BE")
            .withDispatcher("akka.actor.default-blocking-io-dispatcher")
            .withEnrichCompletionStage(
                given ->
                    CompletableFuture.completedFuture(
                        given.withBootstrapServers(STREAMS.node().bootstrapServers())));
    await(
        Source.single(new ProducerRecord<String, String>(topic, "a"))
            .runWith(Producer.plainSink(settings), STREAMS.system()));
    assertEquals(List.of("\0a"), values(topic, 1));
  }

  @Test
  public void propertiesThatCannotBeHonouredAreRejected() {
    for (Map<String, String> properties :
        List.of(
            Map.of("transaction.two.phase.commit.enable", "true"),
            Map.of("partitioner.class", "no.such.Class"),
            Map.of("compression.gzip.level", "99"),
            Map.of("enable.idempotence", "true", "acks", "1"))) {
      Assert.assertThrows(
          ConfigException.class,
          () ->
              new SendProducer<>(STREAMS.producing().withProperties(properties), STREAMS.system()));
    }
  }

  @Test
  public void aCancelledFlowStillWritesWhatItHasTaken() throws Exception {
    String topic = STREAMS.topic(1);
    Source.<Envelope<String, String, String>>from(
            List.of(
                ProducerMessage.single(new ProducerRecord<>(topic, "a"), "first"),
                ProducerMessage.single(new ProducerRecord<>(topic, "b".repeat(100)), "full"),
                ProducerMessage.single(new ProducerRecord<>(topic, "c"), "lingers")))
        .concat(Source.never())
        .via(
            Producer.flexiFlow(
                STREAMS
                    .producing()
                    .withProperties(Map.of("batch.size", "100", "linger.ms", "3600000"))))
        .runWith(Sink.head(), STREAMS.system());
    assertEquals("c", values(topic, 3).get(2));
  }

  @Test
  public void sendProducerKeepsEachThreadsOrderAndFinishesOnClose() throws Exception {
    String topic = STREAMS.topic(1);
    SendProducer<String, String> producer =
        new SendProducer<>(STREAMS.producing().withParallelism(50), STREAMS.system());
    List<String> numbers = IntStream.range(0, 500).mapToObj(String::valueOf).toList();
    AtomicInteger acknowledged = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (String key : List.of("a", "b", "c", "d")) {
      threads.add(
          new Thread(
              () ->
                  numbers.forEach(
                      number ->
                          producer
                              .send(new ProducerRecord<>(topic, key, number))
                              .thenRun(acknowledged::incrementAndGet))));
    }
    threads.forEach(Thread::start);
    for (Thread each : threads) {
      each.join();
    }
    await(producer.close());
    until("all are acknowledged", () -> acknowledged.get() == 2_000);
    assertEquals(
        numbers,
        read(topic, 2_000).stream()
            .filter(record -> record.key().equals("c"))
            .map(ConsumerRecord::value)
            .toList());
    assertEquals(
        IllegalStateException.class,
        failureOf(producer.send(new ProducerRecord<>(topic, "late"))).getClass());
  }

  @Test
  public void sendProducerLimitsUnfinishedSends() throws Exception {
    String topic = STREAMS.topic(1);
    AtomicBoolean isLost = new AtomicBoolean(true);
    SendProducer<String, String> producer =
        new SendProducer<>(
            STREAMS
                .producing(losingResponses(isLost::get))
                .withParallelism(1)
                .withProperty("max.block.ms", "1000"),
            STREAMS.system());
    CompletionStage<RecordMetadata> first = producer.send(new ProducerRecord<>(topic, "a"));
    assertEquals(
        BufferExhaustedException.class,
        failureOf(producer.send(new ProducerRecord<>(topic, "b"))).getClass());
    assertFalse(first.toCompletableFuture().isDone());
    isLost.set(false);
    assertEquals(0, await(first).offset());
    await(producer.close());
  }

  @Test
  public void sendProducerLimitsUnfinishedBytesOfAnyType() throws Exception {
    assertLimitsBytes(LARGE, new StringSerializer());
    assertLimitsBytes(List.of(LARGE), (topic, list) -> list.get(0).getBytes(UTF_8));
  }

  private static <V> void assertLimitsBytes(V large, Serializer<V> serializer) throws Exception {
    ProducerRecord<String, V> record = new ProducerRecord<>(STREAMS.topic(1), large);
    AtomicBoolean isLost = new AtomicBoolean();
    SendProducer<String, V> producer =
        new SendProducer<>(
            ProducerSettings.create(
                    losingResponses(isLost::get), new StringSerializer(), serializer)
                .withProperties(Map.of("buffer.memory", "9000", "max.block.ms", "1000")),
            STREAMS.system());
    await(producer.send(record));
    isLost.set(true);
    producer.send(record);
    producer.send(record);
    CompletionStage<RecordMetadata> last = producer.send(record);
    assertEquals(BufferExhaustedException.class, failureOf(producer.send(record)).getClass());
    isLost.set(false);
    assertEquals(3, await(last).offset());
    assertEquals(4, await(producer.send(record)).offset());
    await(producer.close());
  }

  @Test
  public void aSinkGoesOnWhenTheLeaderHasLostAnAcknowledgedBatch() throws Exception {
    String topic = STREAMS.topic(1);
    AtomicBoolean isLost = new AtomicBoolean();
    Brokers forgetful =
        new Brokers(
            new ForwardingLink(STREAMS.node().brokers()) {
              @Override
              public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
                return isLost.getAndSet(false)
                    ? CompletableFuture.completedFuture(new WriteResponse(Errors.NONE, null, 1, -1))
                    : super.write(broker, request);
              }
            });
    SendProducer<String, String> producer =
        new SendProducer<>(
            STREAMS.producing(forgetful).withProperty("batch.size", "1"), STREAMS.system());
    await(producer.send(new ProducerRecord<>(topic, "0")));
    isLost.set(true);
    await(producer.send(new ProducerRecord<>(topic, "lost")));
    List<String> numbers = IntStream.range(0, 20).mapToObj(String::valueOf).toList();
    for (CompletionStage<?> each :
        numbers.stream().skip(1).map(i -> producer.send(new ProducerRecord<>(topic, i))).toList()) {
      await(each);
    }
    await(producer.close());
    assertEquals(numbers, values(topic, 20));
  }

  /** The leader has the lost record, so its sequence number must not be used again. */
  @Test
  public void aRecordAfterOneThatWasGivenUpIsNotTakenForADuplicate() throws Exception {
    for (String limit : List.of("delivery.timeout.ms", "retries")) {
      String topic = STREAMS.topic(1);
      await(STREAMS.write(topic, List.of("the partition has a leader")));
      AtomicBoolean isLost = new AtomicBoolean(true);
      SendProducer<String, String> producer =
          new SendProducer<>(
              STREAMS.producing(losingResponses(isLost::get)).withProperty(limit, "1"),
              STREAMS.system());
      Throwable failure = failureOf(producer.send(new ProducerRecord<>(topic, "a")));
      assertEquals(TimeoutException.class, failure.getClass());
      isLost.set(false);
      assertEquals(2, await(producer.send(new ProducerRecord<>(topic, "b"))).offset());
      await(producer.close());
    }
  }
}
