package milena.streams;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Streams in a program whose actor system checks all messages, and whose node may end. */
@Category(Slow.class)
public class HostIT extends JUnitSuite {
  private final DisposableBroker broker = DisposableBroker.with().topic("orders", 1).start();
  private final ActorSystem system =
      ActorSystem.create(
          "program",
          ConfigFactory.parseString("akka.actor { provider = local, serialize-messages = on }")
              .withFallback(ConfigFactory.load()));
  private final ProducerSettings<String, String> producing =
      ProducerSettings.create(
          broker.node().brokers(), new StringSerializer(), new StringSerializer());
  private final ConsumerSettings<String, String> consuming =
      ConsumerSettings.create(
              broker.node().brokers(), new StringDeserializer(), new StringDeserializer())
          .withGroupId("kitchen")
          .withProperty("auto.offset.reset", "earliest");

  @After
  public void end() {
    TestKit.shutdownActorSystem(system);
    broker.close();
  }

  @Test
  public void recordsAreWrittenReadAndCommitted() throws Exception {
    StreamsRule.await(
        Source.range(1, 100).map(i -> order()).runWith(Producer.plainSink(producing), system));
    CompletionStage<Done> committed =
        Consumer.committableSource(consuming, Subscriptions.topics("orders"))
            .take(100)
            .map(ConsumerMessage.CommittableMessage::committableOffset)
            .runWith(Committer.sink(CommitterSettings.create()), system);
    assertEquals(Done.getInstance(), StreamsRule.await(committed));
  }

  @Test
  public void streamsFailWhenTheirNodeHasEnded() throws Exception {
    CountDownLatch member = new CountDownLatch(1);
    CountDownLatch alone = new CountDownLatch(1);
    List<CompletionStage<Done>> streams =
        List.of(
            Consumer.plainSource(consuming, Subscriptions.topics("orders"))
                .runWith(Sink.foreach(read -> member.countDown()), system),
            Consumer.plainSource(
                    consuming, Subscriptions.assignment(new TopicPartition("orders", 0)))
                .runWith(Sink.foreach(read -> alone.countDown()), system),
            Source.tick(Duration.ZERO, Duration.ofMillis(50), order())
                .runWith(Producer.plainSink(producing), system));
    assertTrue(member.await(1, TimeUnit.MINUTES) && alone.await(1, TimeUnit.MINUTES));
    broker.close();
    for (CompletionStage<Done> stream : streams) {
      // A sink that retries gives up only after two minutes, a source never.
      Throwable why =
          Assert.assertThrows(
              ExecutionException.class,
              () -> stream.toCompletableFuture().get(1, TimeUnit.MINUTES));
      assertEquals(BrokerNotAvailableException.class, why.getCause().getClass());
    }
  }

  private static ProducerRecord<String, String> order() {
    return new ProducerRecord<>("orders", "one tea");
  }
}
