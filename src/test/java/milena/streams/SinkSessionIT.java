package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.SendProducer;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Tests a sink's metadata, and how its actor and its stream work together. */
@Category(Slow.class)
public class SinkSessionIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  /** The topics of all finished Metadata requests. */
  private final List<String> lookups = new CopyOnWriteArrayList<>();

  private SendProducer<String, String> producer(Map<String, String> properties) {
    ForwardingLink link =
        new ForwardingLink(STREAMS.node().brokers()) {
          @Override
          public CompletionStage<ApiMessage> call(
              int broker, ApiMessage request, short version, Duration timeout) {
            return super.call(broker, request, version, timeout)
                .whenComplete(
                    (response, failure) -> {
                      if (request instanceof MetadataRequestData metadata) {
                        metadata.topics().forEach(topic -> lookups.add(topic.name()));
                      }
                    });
          }
        };
    return new SendProducer<>(
        STREAMS.producing(new Brokers(link)).withProperties(properties), STREAMS.system());
  }

  private static long send(SendProducer<String, String> producer, String topic) throws Exception {
    return await(producer.send(new ProducerRecord<>(topic, "a"))).offset();
  }

  private static List<String> values(String topic) throws Exception {
    return await(
        Consumer.plainSource(
                STREAMS.consuming().withCompleteAtEndOffsets(true),
                Subscriptions.assignment(new TopicPartition(topic, 0)))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), STREAMS.system()));
  }

  @Test
  public void aDeletedTopicStaysDeletedAndMayReturnWithFewerPartitions() throws Exception {
    String topic = STREAMS.topic(20);
    String other = STREAMS.topic(1);
    SendProducer<String, String> producer = producer(Map.of("metadata.max.age.ms", "100"));
    send(producer, topic);
    send(producer, other);
    try (Admin admin = STREAMS.admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
      lookups.clear();
      until("metadata is refreshed", () -> Collections.frequency(lookups, other) > 10);
      assertFalse(admin.listTopics().names().get().contains(topic));
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
    assertEquals(0, send(producer, topic));
    await(producer.close());
  }

  @Test
  public void anIdleTopicIsNotRefreshedButKeepsItsSequenceNumbers() throws Exception {
    String idle = STREAMS.topic(1);
    String busy = STREAMS.topic(1);
    SendProducer<String, String> producer =
        producer(Map.of("metadata.max.age.ms", "100", "metadata.max.idle.ms", "300"));
    send(producer, idle);
    for (int round = 0; round < 2; round++) {
      lookups.clear();
      while (Collections.frequency(lookups, busy) < 8) {
        send(producer, busy);
      }
    }
    assertFalse(lookups.contains(idle));
    assertEquals(1, send(producer, idle));
    await(producer.close());
  }

  @Test
  public void theTimeoutsOfSendsDoNotAddUp() throws Exception {
    ProducerRecord<String, String> record = new ProducerRecord<>(STREAMS.topic(1), 1, "key", "a");
    SendProducer<String, String> producer = producer(Map.of("max.block.ms", "1000"));
    for (var sent : Stream.generate(() -> producer.send(record)).limit(10).toList()) {
      Throwable failure = Assert.assertThrows(ExecutionException.class, () -> await(sent));
      assertEquals(TimeoutException.class, failure.getCause().getClass());
    }
    assertFalse("one lookup each 100 ms: " + lookups.size(), lookups.size() > 50);
    await(producer.close());
  }

  @Test
  public void aStreamWritesNothingAfterARecordWithoutAPartition() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("first")));
    CompletionStage<?> stream =
        Source.from(List.of(0, 1, 0))
            .map(partition -> new ProducerRecord<>(topic, partition, "key", "a"))
            .runWith(
                Producer.plainSink(STREAMS.producing().withProperty("max.block.ms", "500")),
                STREAMS.system());
    Assert.assertThrows(ExecutionException.class, () -> await(stream));
    assertEquals(List.of("first", "a"), values(topic));
  }

  @Test
  public void aSerializerMayReuseItsArray() throws Exception {
    String topic = STREAMS.topic(1);
    byte[] reused = new byte[1];
    ProducerSettings<String, Character> settings =
        ProducerSettings.create(
            STREAMS.node().brokers(),
            new StringSerializer(),
            (name, value) -> {
              reused[0] = (byte) value.charValue();
              return reused;
            });
    await(
        Source.from(List.of('a', 'b', 'c'))
            .map(value -> new ProducerRecord<String, Character>(topic, value))
            .runWith(Producer.plainSink(settings), STREAMS.system()));
    assertEquals(List.of("a", "b", "c"), values(topic));
  }

  @Test
  public void aBurstIsSentWhileTheDefaultDispatcherIsBlocked() throws Exception {
    String topic = STREAMS.topic(1);
    String oneThread =
        """
        akka.actor.provider = local
        akka.actor.default-dispatcher.executor = thread-pool-executor
        akka.actor.default-dispatcher.thread-pool-executor.fixed-pool-size = 1
        """;
    ActorSystem system = ActorSystem.create("blocked", ConfigFactory.parseString(oneThread));
    CompletableFuture<Integer> last = new CompletableFuture<>();
    try {
      Source.range(0, 100)
          .map(i -> i < 100 ? i : last.join())
          .map(i -> new ProducerRecord<String, String>(topic, "a"))
          .runWith(Producer.plainSink(STREAMS.producing()), system);
      Await.until("all are written", () -> values(topic).size() == 100);
    } finally {
      last.complete(100);
      TestKit.shutdownActorSystem(system);
    }
  }

  @Test
  public void pluginsRunOnTheNamedDispatcherAndReportersGetTheMetrics() throws Exception {
    String topic = STREAMS.topic(1);
    String dispatcher = "akka.actor.default-blocking-io-dispatcher";
    List<String> calls = new CopyOnWriteArrayList<>();
    RecordingPlugins.CALLS.put(topic, calls);
    ProducerSettings<String, String> settings =
        ProducerSettings.<String, String>create(
                STREAMS.node().brokers(),
                new StringSerializer(),
                (name, value) -> {
                  calls.add("serialized on " + Thread.currentThread().getName());
                  return null;
                })
            .withDispatcher(dispatcher)
            .withProperties(
                Map.of("test", topic, "metric.reporters", ByteTotalReporter.class.getName()));
    await(
        Source.single(new ProducerRecord<String, String>(topic, "a"))
            .runWith(Producer.plainSink(settings), STREAMS.system()));
    assertEquals(
        List.of("serialized on program-" + dispatcher, "reported on program-" + dispatcher),
        calls.stream().map(call -> call.replaceFirst("-[0-9]+$", "")).toList());
  }

  /** Notes the thread that adds a topic's {@code byte-total}. */
  public static final class ByteTotalReporter extends JmxReporter {
    private List<String> calls;

    @Override
    public void configure(Map<String, ?> configs) {
      calls = RecordingPlugins.CALLS.get(configs.get("test"));
    }

    @Override
    public void metricChange(KafkaMetric metric) {
      if (metric.metricName().name().equals("byte-total")) {
        calls.add("reported on " + Thread.currentThread().getName());
      }
    }
  }

  @Test
  public void aDeadLetterIsWrittenBehindASlowStep() throws Exception {
    String from = STREAMS.topic(1);
    String dead = STREAMS.topic(1);
    await(STREAMS.write(from, Collections.nCopies(30, "a")));
    Brokers brokers = STREAMS.node().brokers();
    DeadLetterSettings deadLetters =
        DeadLetterSettings.create(
                ProducerSettings.create(
                    brokers, new ByteArraySerializer(), new ByteArraySerializer()),
                dead)
            .withMaxRetries(1)
            .withBackoff(Duration.ofMillis(1), Duration.ofMillis(1));
    await(
        Consumer.committableSource(
                ConsumerSettings.create(
                        brokers, new ByteArrayDeserializer(), new ByteArrayDeserializer())
                    .withGroupId(from)
                    .withProperty("auto.offset.reset", "earliest")
                    .withCompleteAtEndOffsets(true),
                Subscriptions.topics(from))
            .map(
                message -> {
                  Thread.sleep(100);
                  if (message.record().offset() == 29) {
                    Await.until("a dead letter is written", () -> !values(dead).isEmpty());
                  }
                  return message;
                })
            .via(
                Processor.parallelByKey(
                    ParallelSettings.create(10),
                    deadLetters,
                    new StringDeserializer(),
                    new StringDeserializer(),
                    record -> CompletableFuture.failedFuture(new IllegalStateException())))
            .runWith(Committer.sink(CommitterSettings.create()), STREAMS.system()));
  }
}
