package milena.streams.share;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.japi.function.Function;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Sink;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ShareMessage;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.ShareConsumer;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The share source on three nodes. Each topic's group has the topic's name. */
@Category(Slow.class)
public class ShareSourceIT extends JUnitSuite {
  private static final int LOCK_MS = 3_000;

  private static MilenaCluster cluster;
  private static Admin admin;
  private static ActorSystem system;
  private static Brokers port;

  @BeforeClass
  public static void start() {
    cluster =
        MilenaCluster.builder()
            .nodes(3)
            .config("group.share.min.record.lock.duration.ms", "1000")
            .config("group.share.record.lock.duration.ms", "" + LOCK_MS)
            .config("group.share.min.heartbeat.interval.ms", "200")
            .config("group.share.heartbeat.interval.ms", "200")
            .start();
    admin = Admin.create(cluster.clientProperties());
    port = Brokers.connect(cluster.bootstrapServers());
    system =
        ActorSystem.create(
            "program",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = WARNING"));
  }

  @AfterClass
  public static void stop() {
    TestKit.shutdownActorSystem(system);
    port.close();
    admin.close();
    cluster.close();
  }

  @Test
  public void acceptsReleasesAndRejectsOverEachLink() throws Exception {
    acknowledges("in-process", cluster.brokers());
    acknowledges("kafka-port", port);
  }

  private static void acknowledges(String topic, Brokers brokers) throws Exception {
    write(topic, 3, List.of("accept", "release", "reject"));
    List<String> deliveries =
        await(
            ShareConsumer.source(settings(topic, brokers), topic)
                .take(4)
                .mapAsync(
                    1,
                    message -> {
                      short count = message.record().deliveryCount().orElseThrow();
                      String value = message.record().value();
                      return acknowledge(message, count == 1 ? value : "accept")
                          .thenApply(isStored -> value + " " + count + " " + isStored);
                    })
                .runWith(Sink.seq(), system));

    assertEquals(
        Set.of("accept 1 true", "release 1 true", "release 2 true", "reject 1 true"),
        Set.copyOf(deliveries));
    cluster.contents().awaitConsumed(topic, topic);
  }

  private static CompletionStage<Boolean> acknowledge(ShareMessage<?, ?> message, String how) {
    return switch (how) {
      case "release" -> message.release();
      case "reject" -> message.reject();
      default -> message.accept();
    };
  }

  @Test
  public void recordsThatWaitLongerThanTheirLockAreDeliveredOnce() throws Exception {
    write("slow", 1, List.of("a", "b"));
    List<String> deliveries =
        await(
            ShareConsumer.source(settings("slow", cluster.brokers()), "slow")
                .throttle(1, Duration.ofMillis(LOCK_MS * 3 / 2))
                .take(2)
                .mapAsync(
                    1,
                    message ->
                        message
                            .accept()
                            .thenApply(
                                ok -> message.record().deliveryCount().orElseThrow() + " " + ok))
                .runWith(Sink.seq(), system));

    assertEquals(List.of("1 true", "1 true"), deliveries);
  }

  @Test
  public void locksAreRenewedAndAcknowledgedWhileAStepBlocks() throws Exception {
    write("blocked", 1, List.of("a"));
    CompletionStage<Boolean> isStored =
        ShareConsumer.source(settings("blocked", port), "blocked")
            .map(
                message -> {
                  Thread.sleep(LOCK_MS * 3 / 2);
                  return message.accept().toCompletableFuture().get(30, TimeUnit.SECONDS);
                })
            .runWith(Sink.head(), system);
    assertTrue(await(isStored));
  }

  @Test
  public void aBadRecordFailsTheStreamUnlessItResumes() throws Exception {
    write("bad", 1, List.of("x", "1"));
    Deserializer<Integer> numbers =
        (topic, bytes) -> Integer.valueOf(new StringDeserializer().deserialize(topic, bytes));
    var source =
        ShareConsumer.source(
            ConsumerSettings.create(port, new StringDeserializer(), numbers).withGroupId("bad"),
            "bad");

    ExecutionException failure =
        Assert.assertThrows(
            ExecutionException.class, () -> await(source.runWith(Sink.head(), system)));
    assertEquals(0, ((RecordDeserializationException) failure.getCause()).offset());

    DrainingControl<Done> resuming =
        source
            .addAttributes(
                ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
            .toMat(Sink.foreach(ShareMessage::accept), Consumer::createDrainingControl)
            .run(system);
    cluster.contents().awaitConsumed("bad", "bad");
    await(resuming.drainAndShutdown(system.dispatcher()));
    assertEquals(
        List.of(),
        List.copyOf(admin.describeShareGroups(List.of("bad")).all().get().get("bad").members()));
  }

  @Test
  public void anOutageOfTheDeserializerUsesUpNoDelivery() throws Exception {
    assertOutageUsesUpNoDelivery("resumed", Supervision.getResumingDecider());
    assertOutageUsesUpNoDelivery("stopped", Supervision.getStoppingDecider());
  }

  private void assertOutageUsesUpNoDelivery(
      String name, Function<Throwable, Supervision.Directive> decider) throws Exception {
    write(name, 1, List.of("valid"));
    AtomicInteger calls = new AtomicInteger();
    Deserializer<String> registry =
        (topic, bytes) -> {
          if (calls.incrementAndGet() < 3) {
            throw new UncheckedIOException(new ConnectException());
          }
          return "valid";
        };
    ShareMessage<String, String> first =
        await(
            ShareConsumer.source(
                    ConsumerSettings.create(port, new StringDeserializer(), registry)
                        .withGroupId(name),
                    name)
                .addAttributes(ActorAttributes.withSupervisionStrategy(decider))
                .runWith(Sink.head(), system));
    assertEquals(Optional.of((short) 1), first.record().deliveryCount());
    assertTrue(await(first.accept()));
  }

  @Test
  public void rejectsPropertiesThatBelongToTheGroup() {
    ConsumerSettings<String, String> settings =
        settings("any", port).withProperty("auto.offset.reset", "earliest");
    ExecutionException failure =
        Assert.assertThrows(
            ExecutionException.class,
            () -> await(ShareConsumer.source(settings, "any").runWith(Sink.head(), system)));
    assertTrue(failure.toString(), failure.getCause() instanceof ConfigException);
  }

  @Test
  public void twoMembersGetAllRecordsWhileALeaderIsKilled() throws Exception {
    List<String> values = IntStream.range(0, 3_000).mapToObj(i -> "" + i).toList();
    write("killed", 3, values);
    Set<String> seen = ConcurrentHashMap.newKeySet();
    List<DrainingControl<Done>> members =
        List.of(port, cluster.brokers()).stream()
            .map(
                brokers ->
                    ShareConsumer.source(
                            settings("killed", brokers).withProperty("max.poll.records", "50"),
                            "killed")
                        .throttle(500, Duration.ofSeconds(1))
                        .mapAsyncUnordered(
                            50,
                            message -> {
                              seen.add(message.record().value());
                              return message.accept();
                            })
                        .toMat(Sink.ignore(), Consumer::createDrainingControl)
                        .run(system))
            .toList();

    until("records arrive", () -> seen.size() > 200);
    cluster.killNode(2);
    try {
      cluster.contents().awaitConsumed("killed", "killed", Duration.ofMinutes(2));
      for (DrainingControl<Done> member : members) {
        await(member.drainAndShutdown(system.dispatcher()));
      }
      assertEquals(Set.copyOf(values), seen);
    } finally {
      cluster.startNode(2);
    }
  }

  private static ConsumerSettings<String, String> settings(String group, Brokers brokers) {
    return ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
        .withGroupId(group);
  }

  /** Writes in a transaction, whose markers are offsets without records. */
  private static void write(String topic, int partitions, List<String> values) throws Exception {
    ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, topic),
                List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
        .all()
        .get();
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3))).all().get();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", topic),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int i = 0; i < values.size(); i++) {
        producer.send(new ProducerRecord<>(topic, i % partitions, null, values.get(i)));
      }
      producer.commitTransaction();
    }
  }
}
