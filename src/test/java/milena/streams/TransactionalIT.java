package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.KillSwitches;
import akka.stream.RestartSettings;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.streams.ConsumerMessage.TransactionalMessage;
import milena.streams.ProducerMessage.Result;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.testing.EachBroker;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Transactional streams of a client and of a node's own JVM, in a cluster of three nodes. */
@Category(Slow.class)
public class TransactionalIT extends JUnitSuite {
  private static MilenaCluster cluster;
  private static Brokers client;
  private static Admin admin;
  private static ActorSystem system;

  @BeforeClass
  public static void start() {
    cluster =
        MilenaCluster.builder()
            .nodes(3)
            .config("min.insync.replicas", "2")
            .config("group.initial.rebalance.delay.ms", "0")
            .config("offsets.topic.num.partitions", "3")
            .config("transaction.state.log.num.partitions", "3")
            .start();
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    system =
        ActorSystem.create(
            "program",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = ERROR")
                .withFallback(ConfigFactory.load()));
    client = Brokers.connect(cluster.bootstrapServers());
  }

  @AfterClass
  public static void stop() {
    client.close();
    TestKit.shutdownActorSystem(system);
    admin.close();
    cluster.close();
  }

  private static ProducerSettings<String, String> producing(Brokers brokers) {
    return ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer());
  }

  private static ConsumerSettings<String, String> consuming(Brokers brokers) {
    return ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
        .withProperty("auto.offset.reset", "earliest")
        .withProperty("heartbeat.interval.ms", "200");
  }

  /** A stream that copies one topic to another, and starts again when it fails. */
  private static final class Copier {
    private final Brokers brokers;
    private final String from;
    private final String to;
    private final String transactionalId;
    private final AtomicBoolean isStruck = new AtomicBoolean();
    private UniqueKillSwitch end;

    Copier(Brokers brokers, String from, String to, int number) {
      this.brokers = brokers;
      this.from = from;
      this.to = to;
      this.transactionalId = from + "-" + number;
      begin();
    }

    void begin() {
      ConsumerSettings<String, String> consuming =
          consuming(brokers).withGroupId(from + "-copiers");
      end =
          RestartSource.onFailuresWithBackoff(
                  RestartSettings.create(Duration.ofMillis(50), Duration.ofMillis(500), 0.2),
                  () ->
                      Transactional.source(consuming, Subscriptions.topics(from))
                          .map(
                              message ->
                                  ProducerMessage.single(
                                      copy(message.record()), message.partitionOffset()))
                          .via(Transactional.flow(producing(brokers), transactionalId)))
              .viaMat(KillSwitches.single(), Keep.right())
              .to(Sink.ignore())
              .run(system);
    }

    private ProducerRecord<String, String> copy(ConsumerRecord<String, String> record) {
      if (isStruck.getAndSet(false)) {
        throw new IllegalStateException("struck");
      }
      return new ProducerRecord<>(to, record.key(), record.value());
    }

    void crash() {
      isStruck.set(true);
    }

    void leave() {
      end.shutdown();
    }
  }

  @Test
  public void aChainCopiesExactlyOnceWhileMembersComeAndGo() throws Exception {
    copyExactlyOnce(
        "members",
        (copiers, round) -> {
          Copier one = copiers.get(round % copiers.size());
          if (round % 3 == 0) {
            one.crash();
          } else {
            one.leave();
            one.begin();
          }
        });
  }

  @Test
  public void aChainCopiesExactlyOnceAcrossTheDeathOfABroker() throws Exception {
    copyExactlyOnce(
        "brokers",
        (copiers, round) -> {
          if (round == 1) {
            cluster.killNode(3);
          } else if (round == 5) {
            cluster.startNode(3);
          }
        });
  }

  @Test
  public void aTransactionCommitsTheOffsetsOfSeveralSources() throws Exception {
    int count = 1_000;
    for (String topic : List.of("prices", "amounts", "totals")) {
      create(topic, 1);
    }
    for (String topic : List.of("prices", "amounts")) {
      await(
          Source.range(1, count)
              .map(i -> new ProducerRecord<String, String>(topic, "" + i))
              .runWith(Producer.plainSink(producing(client)), system));
    }
    List<String> totals =
        await(
            source("prices")
                .zipWith(
                    source("amounts"),
                    (price, amount) ->
                        ProducerMessage.single(
                            new ProducerRecord<String, String>(
                                "totals", price.record().value() + "*" + amount.record().value()),
                            ConsumerMessage.createCommittableOffsetBatch(
                                List.of(price.partitionOffset(), amount.partitionOffset()))))
                .via(Transactional.flow(producing(client), "totals"))
                .take(count)
                .map(result -> ((Result<String, String, ?>) result).message().record().value())
                .runWith(Sink.seq(), system));
    assertEquals(IntStream.rangeClosed(1, count).mapToObj(i -> i + "*" + i).toList(), totals);
    for (String topic : List.of("prices", "amounts")) {
      // The results are there before the groups have seen the transaction's markers.
      until("the offset counts", () -> committed(topic + "-readers") == count);
    }
  }

  private static long committed(String group) {
    return admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  private static Source<TransactionalMessage<String, String>, Consumer.Control> source(
      String topic) {
    return Transactional.source(
        consuming(client).withGroupId(topic + "-readers"), Subscriptions.topics(topic));
  }

  private static void create(String topic, int partitions) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3))).all().get();
    EachBroker.awaitTopic(cluster, topic);
  }

  private interface Disturbance {
    void strike(List<Copier> copiers, int round);
  }

  /**
   * Copies records twice, in a client and in a node, and asserts that each arrives once and in
   * order.
   *
   * @param disturbance strikes whenever 500 more records have arrived
   */
  private static void copyExactlyOnce(String name, Disturbance disturbance) throws Exception {
    int count = 10_000;
    int keys = 50;
    List<String> topics = List.of(name + "-in", name + "-middle", name + "-out");
    for (String topic : topics) {
      create(topic, 4);
    }
    Queue<ConsumerRecord<String, String>> copied = new ConcurrentLinkedQueue<>();
    Consumer.Control reading =
        Consumer.plainSource(
                consuming(client)
                    .withGroupId(name + "-readers")
                    .withProperty("isolation.level", "read_committed"),
                Subscriptions.topics(topics.get(2)))
            .to(Sink.foreach(copied::add))
            .run(system);
    List<Copier> copiers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      copiers.add(new Copier(client, topics.get(0), topics.get(1), i));
      copiers.add(new Copier(cluster.node(1).brokers(), topics.get(1), topics.get(2), i));
    }
    CompletionStage<Done> writing =
        Source.range(0, count - 1)
            .throttle(2_000, Duration.ofSeconds(1))
            .map(i -> new ProducerRecord<String, String>(topics.get(0), "" + i % keys, "" + i))
            .runWith(Producer.plainSink(producing(client)), system);
    for (int round = 0; copied.size() < count - 500; round++) {
      int before = copied.size();
      until("records arrive", () -> copied.size() >= before + 500);
      disturbance.strike(copiers, round);
    }
    await(writing);
    until("all is copied", () -> copied.size() >= count);
    copiers.forEach(Copier::leave);
    await(reading.shutdown());
    Map<String, List<String>> byKey =
        copied.stream()
            .collect(
                Collectors.groupingBy(
                    ConsumerRecord::key,
                    Collectors.mapping(ConsumerRecord::value, Collectors.toList())));
    for (int key = 0; key < keys; key++) {
      assertEquals(
          IntStream.iterate(key, i -> i < count, i -> i + keys).mapToObj(i -> "" + i).toList(),
          byKey.get("" + key));
    }
  }
}
