package milena.testkit;

import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Streams on {@link MilenaCluster#brokers} outlive each node, without being restarted. */
@Category(Slow.class)
public class ClusterStreamsIT extends JUnitSuite {
  private final ActorSystem system =
      ActorSystem.create(
          "program",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private final BlockingQueue<String> consumed = new LinkedBlockingQueue<>();
  private MilenaCluster cluster;
  private BoundedSourceQueue<String> toProduce;
  private CompletableFuture<Done> consumer;

  @After
  public void stop() {
    TestKit.shutdownActorSystem(system);
    cluster.close();
  }

  @Test
  public void streamsWaitForTheOnlyNodeAndFailWhenItIsClosed() throws Exception {
    start(1);
    cluster.killNode(1);
    toProduce.offer("while it is down");
    cluster.startNode(1);
    assertEquals("while it is down", consumed.poll(1, TimeUnit.MINUTES));
    cluster.pauseNode(1);
    toProduce.offer("while it is paused");
    cluster.healNode(1);
    assertEquals("while it is paused", consumed.poll(1, TimeUnit.MINUTES));

    cluster.close();

    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> consumer.get(1, TimeUnit.MINUTES));
    assertEquals(BrokerNotAvailableException.class, failure.getCause().getClass());
  }

  @Test
  public void streamsGoOnThroughTheOtherNodes() throws Exception {
    start(3);
    for (int id : cluster.nodeIds()) {
      cluster.killNode(id);
      assertArrives("without node " + id);
      cluster.startNode(id);
      Await.allInSync(cluster.bootstrapServers());
    }
  }

  private void start(int nodes) throws InterruptedException {
    cluster = DisposableBroker.with().nodes(nodes).topic("orders", 1).start().cluster();
    ProducerSettings<String, String> producing =
        ProducerSettings.create(cluster.brokers(), new StringSerializer(), new StringSerializer());
    toProduce =
        Source.<String>queue(10)
            .map(value -> new ProducerRecord<String, String>("orders", value))
            .to(Producer.plainSink(producing))
            .run(system);
    ConsumerSettings<String, String> consuming =
        ConsumerSettings.create(
                cluster.brokers(), new StringDeserializer(), new StringDeserializer())
            .withGroupId("kitchen")
            .withProperty("auto.offset.reset", "earliest");
    consumer =
        Consumer.plainSource(consuming, Subscriptions.topics("orders"))
            .runWith(Sink.foreach(record -> consumed.add(record.value())), system)
            .toCompletableFuture();
    assertArrives("first");
  }

  private void assertArrives(String value) throws InterruptedException {
    toProduce.offer(value);
    assertEquals(value, consumed.poll(1, TimeUnit.MINUTES));
  }
}
