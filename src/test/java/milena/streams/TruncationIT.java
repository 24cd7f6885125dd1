package milena.streams;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** An unclean election removes records that sources have read, and reuses their offsets. */
@Category(Slow.class)
public class TruncationIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  private final ActorSystem system =
      ActorSystem.create(
          "application",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));

  @After
  public void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  public void sourcesContinueWhereTheLogsDiverge() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .controllers(1)
                .brokers(3)
                .config("offsets.topic.num.partitions", "1")
                .start();
        Admin admin = Admin.create(cluster.clientProperties());
        Brokers port = Brokers.connect(cluster.bootstrapServers())) {
      NewTopic topic =
          new NewTopic("orders", Map.of(0, List.of(3, 4)))
              .configs(Map.of("unclean.leader.election.enable", "true"));
      admin.createTopics(List.of(topic)).all().get();
      List<String> expected = new ArrayList<>(write(port, "common", 100));
      assertEquals(expected, runJob(port));
      Await.allInSync(cluster.bootstrapServers());
      cluster.stopNode(4);
      expected.addAll(write(port, "lost", 10));
      assertEquals(10, runJob(port).size());
      var last =
          await(
              Consumer.plainSource(settings(port, "stored"), Subscriptions.assignment(PARTITION))
                  .take(110)
                  .runWith(Sink.last(), system));
      var stored = new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), "");
      Map<String, Brokers> links = Map.of("node", cluster.node(2).brokers(), "port", port);
      Map<String, List<String>> seen = new HashMap<>();
      List<DrainingControl<Done>> controls = new ArrayList<>();
      links.forEach(
          (name, link) ->
              controls.add(
                  run(
                      settings(link, name),
                      seen.computeIfAbsent(name, any -> new CopyOnWriteArrayList<>()))));
      until("all have read the tail", () -> seen.values().stream().allMatch(expected::equals));

      cluster.stopNode(3);
      cluster.startNode(4);
      List<String> replacements = write(port, "new", 5);
      expected.addAll(replacements);

      until(
          "all have read the new records",
          () -> seen.values().stream().allMatch(each -> each.contains("new4")));
      for (DrainingControl<Done> control : controls) {
        await(control.drainAndShutdown(system.dispatcher()));
      }
      for (String name : links.keySet()) {
        assertEquals(name, expected, seen.get(name));
        assertEquals(
            name,
            105,
            admin
                .listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(PARTITION)
                .offset());
      }
      assertEquals("a group that was not running", replacements, runJob(port));

      write(port, "later", 20);
      assertEquals(
          "an offset that was stored elsewhere",
          "new0",
          await(
                  Consumer.plainSource(settings(port, "stored"), PARTITION, stored)
                      .runWith(Sink.head(), system))
              .value());
    }
  }

  private List<String> write(Brokers brokers, String prefix, int count) throws Exception {
    List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    await(
        Source.from(values)
            .map(value -> new ProducerRecord<String, String>("orders", value))
            .runWith(
                Producer.plainSink(
                    ProducerSettings.create(
                        brokers, new StringSerializer(), new StringSerializer())),
                system));
    return values;
  }

  private static ConsumerSettings<String, String> settings(Brokers brokers, String group) {
    return ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
        .withGroupId(group)
        .withProperty("auto.offset.reset", "earliest");
  }

  private List<String> runJob(Brokers brokers) throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    await(run(settings(brokers, "job").withCompleteAtEndOffsets(true), seen).streamCompletion());
    return seen;
  }

  private DrainingControl<Done> run(ConsumerSettings<String, String> settings, List<String> seen) {
    return Consumer.committableSource(settings, Subscriptions.assignment(PARTITION))
        .map(
            message -> {
              seen.add(message.record().value());
              return message.committableOffset();
            })
        .toMat(
            Committer.sink(CommitterSettings.create().withMaxInterval(Duration.ofHours(1))),
            Consumer::createDrainingControl)
        .run(system);
  }
}
