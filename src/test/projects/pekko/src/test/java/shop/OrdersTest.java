package shop;

import static org.junit.Assert.assertEquals;

import java.util.concurrent.TimeUnit;
import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.kafka.ConsumerSettings;
import org.apache.pekko.kafka.ProducerSettings;
import org.apache.pekko.kafka.Subscriptions;
import org.apache.pekko.kafka.javadsl.Consumer;
import org.apache.pekko.kafka.javadsl.Producer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.Rule;
import org.junit.Test;

public class OrdersTest {
  @Rule public final MilenaRule broker = new MilenaRule().topic("pekko-orders", 1);

  @Test
  public void anOrderFlowsThrough() throws Exception {
    String servers = broker.bootstrapServers();
    ActorSystem system = ActorSystem.create();
    try {
      Source.single(new ProducerRecord<String, String>("pekko-orders", "tea"))
          .runWith(
              Producer.plainSink(
                  ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
                      .withBootstrapServers(servers)),
              system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);
      String heard =
          Consumer.plainSource(
                  ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer())
                      .withBootstrapServers(servers)
                      .withGroupId("pekko-kitchen")
                      .withProperty("auto.offset.reset", "earliest"),
                  Subscriptions.topics("pekko-orders"))
              .runWith(Sink.head(), system)
              .toCompletableFuture()
              .get(1, TimeUnit.MINUTES)
              .value();
      assertEquals("tea", heard);
    } finally {
      system.terminate();
    }
  }
}
