package milena.streams.recipes;

import static milena.streams.StreamsRule.await;
import static milena.streams.StreamsRule.until;
import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.stream.KillSwitches;
import akka.stream.RestartSettings;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import milena.node.MilenaNode;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.StreamsRule;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import milena.testing.Slow;
import milena.testkit.recipes.Recipes;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The manual's first example, and its recipes for cluster members and transactions. */
@Category(Slow.class)
public class FirstRecipesIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();
  @Rule public final TemporaryFolder temporary = new TemporaryFolder();

  private final Queue<String> billed = new ConcurrentLinkedQueue<>();

  @Test
  public void thePageShowsOnlyWhatRunsHere() throws Exception {
    Recipes.assertAllAreIn("docs/streams.md", "src/test/java/milena/streams/recipes");
  }

  @Test
  public void theFirstExample() throws Exception {
    Path directory = temporary.getRoot().toPath();
    MilenaNode node = MilenaNode.builder().dataDir(directory).start();
    ActorSystem system = ActorSystem.create("shop");

    ProducerSettings<String, String> producing =
        ProducerSettings.create(node.brokers(), new StringSerializer(), new StringSerializer());
    ConsumerSettings<String, String> consuming =
        ConsumerSettings.create(node.brokers(), new StringDeserializer(), new StringDeserializer())
            .withGroupId("billing")
            .withProperty("auto.offset.reset", "earliest");

    Source.range(1, 100)
        .map(i -> new ProducerRecord<String, String>("orders", "customer-" + i % 7, "order " + i))
        .runWith(Producer.plainSink(producing), system);

    DrainingControl<Done> running =
        Consumer.committableSource(consuming, Subscriptions.topics("orders"))
            .mapAsync(4, message -> bill(message.record()).thenApply(ok -> message))
            .map(message -> message.committableOffset())
            .toMat(Committer.sink(CommitterSettings.create()), Consumer::createDrainingControl)
            .run(system);

    try (node) {
      until("all orders are billed", () -> billed.size() >= 100);
      await(running.drainAndShutdown(system.dispatcher()));
      assertEquals(100, billed.size());
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  @Test
  public void transactions() throws Exception {
    String topic = STREAMS.topic(1);
    await(STREAMS.write(topic, List.of("tea", "milk")));
    ProducerSettings<String, String> producing = STREAMS.producing();
    ConsumerSettings<String, String> consuming = STREAMS.consuming().withGroupId(topic + "-group");

    ActorSystem system = ActorSystem.create("billing", STREAMS.system().settings().config());

    SharedKillSwitch stop = KillSwitches.shared("billing");
    CompletionStage<Done> ended =
        RestartSource.onFailuresWithBackoff(
                RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2),
                () ->
                    Transactional.source(consuming, Subscriptions.topics(topic))
                        .via(stop.flow())
                        .map(
                            message ->
                                ProducerMessage.single(
                                    new ProducerRecord<String, String>(
                                        "bills", message.record().value()),
                                    message.partitionOffset()))
                        .via(Transactional.flow(producing, "billing-1")))
            .run(system);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "drain-billing",
            () -> {
              stop.shutdown();
              return ended;
            });

    ConsumerSettings<String, String> committed =
        consuming.withGroupId("bills").withProperty("isolation.level", "read_committed");
    assertEquals(
        List.of("tea", "milk"),
        await(
            Consumer.plainSource(committed, Subscriptions.topics("bills"))
                .map(ConsumerRecord::value)
                .take(2)
                .runWith(Sink.seq(), STREAMS.system())));
    system.terminate();
    await(ended);
    await(system.getWhenTerminated());
    assertEquals(List.of(2L), List.copyOf(STREAMS.committed(topic).values()));
  }

  private CompletionStage<Done> bill(ConsumerRecord<String, String> order) {
    billed.add(order.value());
    return CompletableFuture.completedFuture(Done.getInstance());
  }
}
