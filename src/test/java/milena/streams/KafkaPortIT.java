package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Streams as ordinary clients of one node. */
@Category(Slow.class)
public class KafkaPortIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private Brokers brokers;

  @Before
  public void connect() {
    brokers = Brokers.connect(STREAMS.node().bootstrapServers());
  }

  @After
  public void close() {
    brokers.close();
  }

  @Test
  public void eachPartitionKeepsItsOrder() throws Exception {
    for (String acks : List.of("all", "1", "0")) {
      String topic = STREAMS.topic(8);
      await(
          Source.range(0, 19_999)
              .map(i -> new ProducerRecord<String, String>(topic, i % 8, null, "" + i / 8))
              .runWith(
                  Producer.plainSink(
                      STREAMS
                          .producing(brokers)
                          .withProperty("acks", acks)
                          .withProperty("batch.size", "2000")),
                  STREAMS.system()));

      List<ConsumerRecord<String, String>> read =
          await(
              Consumer.plainSource(
                      consuming(brokers, topic).withProperty("max.partition.fetch.bytes", "5000"),
                      Subscriptions.topics(topic))
                  .take(20_000)
                  .runWith(Sink.seq(), STREAMS.system()));

      List<String> inOrder = IntStream.range(0, 2_500).mapToObj(i -> "" + i).toList();
      read.stream()
          .collect(
              Collectors.groupingBy(
                  ConsumerRecord::partition,
                  Collectors.mapping(ConsumerRecord::value, Collectors.toList())))
          .forEach((partition, values) -> assertEquals("acks=" + acks, inOrder, values));
    }
  }

  /** The broker's only sign of an error is that it closes the connection. */
  @Test
  public void aSinkWithoutAcksLooksItsTopicUpAgainAfterAnError() throws Exception {
    String topic = STREAMS.topic(1);
    Source.tick(
            Duration.ZERO,
            Duration.ofMillis(100),
            new ProducerRecord<String, String>(topic, "tick"))
        .runWith(
            Producer.plainSink(
                STREAMS
                    .producing(brokers)
                    .withProperties(
                        Map.of(
                            "acks",
                            "0",
                            "reconnect.backoff.ms",
                            "0",
                            "reconnect.backoff.max.ms",
                            "0"))),
            STREAMS.system());
    Source<?, ?> records =
        Consumer.plainSource(
            consuming(brokers, topic),
            Subscriptions.assignmentWithOffset(new TopicPartition(topic, 0), 0));
    await(records.take(1).run(STREAMS.system()));
    try (Admin admin = STREAMS.admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
    await(records.take(1).run(STREAMS.system()));
  }

  @Test
  public void aHandshakeThatHangsIsGivenUp() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        Brokers hanging =
            Brokers.connect(
                "127.0.0.1:" + silent.getLocalPort(),
                Map.of(
                    "security.protocol", "SSL",
                    "socket.connection.setup.timeout.ms", 200,
                    "socket.connection.setup.timeout.max.ms", 200))) {
      silent.setSoTimeout(50_000);
      write(hanging, new ProducerRecord<>("any", "one"));
      try (Socket first = silent.accept()) {
        first.setSoTimeout(50_000);
        first.getInputStream().readAllBytes();
      }
      silent.accept().close();
    }
  }

  @Test
  public void recordsDoNotWaitForTheLongPollOfIdlePartitions() throws Exception {
    String topic = STREAMS.topic(4);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Consumer.plainSource(
            consuming(brokers, topic).withProperty("fetch.max.wait.ms", "600000"),
            Subscriptions.topics(topic))
        .runForeach(record -> seen.add(record.value()), STREAMS.system());

    for (int i = 0; i < 24; i++) {
      await(write(brokers, new ProducerRecord<>(topic, i / 2 % 4, null, "" + i)));
      assertEquals("" + i, seen.poll(3, TimeUnit.MINUTES));
    }
  }

  @Test
  public void closeFailsRunningStreamsAndEndsTheirThreads() throws Exception {
    String topic = STREAMS.topic(1);
    Set<Thread> before = linkThreads();
    await(write(brokers, new ProducerRecord<>(topic, "one")));
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    CompletionStage<Done> running =
        Consumer.plainSource(consuming(brokers, topic), Subscriptions.topics(topic))
            .toMat(Sink.foreach(record -> seen.add(record.value())), Keep.right())
            .run(STREAMS.system());
    assertEquals("one", seen.poll(3, TimeUnit.MINUTES));

    brokers.close();

    assertClosed(running);
    assertClosed(write(brokers, new ProducerRecord<>(topic, "two")));
    until("the threads have ended", () -> before.containsAll(linkThreads()));
  }

  @Test
  public void threadsEndWithTheActorSystemOfTheirStreams() throws Exception {
    String topic = STREAMS.topic(1);
    Set<Thread> before = linkThreads();
    ActorSystem own = ActorSystem.create("own");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Source.single(new ProducerRecord<String, String>(topic, "one"))
        .concat(Source.never())
        .runWith(Producer.plainSink(STREAMS.producing(brokers)), own);
    Consumer.committableSource(consuming(brokers, topic), Subscriptions.topics(topic))
        .runForeach(message -> seen.add(message.record().value()), own);
    assertEquals("one", seen.poll(3, TimeUnit.MINUTES));

    own.terminate();

    until("the threads have ended", () -> before.containsAll(linkThreads()));
  }

  @Test
  public void theBrokerSeesTheClientIdOverEveryLink() throws Exception {
    try (Admin admin = STREAMS.admin()) {
      for (Brokers each : List.of(brokers, STREAMS.node().brokers())) {
        String topic = STREAMS.topic(1);
        await(write(each, new ProducerRecord<>(topic, "one")));
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Consumer.Control running =
            Consumer.plainSource(
                    consuming(each, topic).withProperty("client.id", "billing-7"),
                    Subscriptions.topics(topic))
                .to(Sink.foreach(record -> seen.add(record.value())))
                .run(STREAMS.system());
        assertEquals("one", seen.poll(3, TimeUnit.MINUTES));

        String group = topic + "-group";
        assertEquals(
            List.of("billing-7"),
            admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
                .map(MemberDescription::clientId)
                .toList());
        await(running.shutdown());
      }
    }
  }

  @Test
  public void invalidPropertiesAreRejectedAtOnce() {
    for (String servers : List.of("", "localhost", "localhost:port", "localhost:70000")) {
      Assert.assertThrows(servers, ConfigException.class, () -> Brokers.connect(servers));
    }
    Properties properties = new Properties();
    properties.put("security.protocol", "TLS");
    Assert.assertThrows(ConfigException.class, () -> Brokers.connect("localhost:1", properties));
    Assert.assertThrows(
        ConfigException.class,
        () -> Brokers.connect("localhost:1", Map.of("request.timeout.ms", "soon")));
  }

  private static void assertClosed(CompletionStage<?> stream) {
    Throwable cause = Assert.assertThrows(ExecutionException.class, () -> await(stream)).getCause();
    assertTrue("" + cause, cause instanceof BrokerNotAvailableException);
  }

  private static Set<Thread> linkThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("milena-stream-"))
        .collect(Collectors.toSet());
  }

  private static CompletionStage<Done> write(Brokers to, ProducerRecord<String, String> record) {
    return Source.single(record)
        .runWith(Producer.plainSink(STREAMS.producing(to)), STREAMS.system());
  }

  private static ConsumerSettings<String, String> consuming(Brokers from, String topic) {
    return ConsumerSettings.create(from, new StringDeserializer(), new StringDeserializer())
        .withGroupId(topic + "-group")
        .withProperty("auto.offset.reset", "earliest");
  }
}
