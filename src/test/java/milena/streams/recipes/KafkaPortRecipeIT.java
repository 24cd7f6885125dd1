package milena.streams.recipes;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import milena.streams.Brokers;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testing.Slow;
import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The manual's recipe for streams over the Kafka port. */
@Category(Slow.class)
public class KafkaPortRecipeIT extends JUnitSuite {
  @Rule
  public final MilenaRule broker =
      new MilenaRule().tls().sasl("billing", "secret").topic("orders", 1);

  @Test
  public void streamsConnectWithTlsAndSasl() throws Exception {
    String bootstrapServers = broker.bootstrapServers();
    Map<String, Object> clientProperties = broker.clientProperties();
    ActorSystem system = ActorSystem.create("program");

    Brokers brokers = Brokers.connect(bootstrapServers, clientProperties);
    ProducerSettings<String, String> producing =
        ProducerSettings.create(brokers, new StringSerializer(), new StringSerializer());
    ConsumerSettings<String, String> consuming =
        ConsumerSettings.create(brokers, new StringDeserializer(), new StringDeserializer())
            .withGroupId("billing")
            .withProperty("auto.offset.reset", "earliest");

    try (brokers) {
      Source.single(new ProducerRecord<String, String>("orders", "order 1"))
          .runWith(Producer.plainSink(producing), system);
      assertEquals(
          "order 1",
          Consumer.plainSource(consuming, Subscriptions.topics("orders"))
              .runWith(Sink.head(), system)
              .toCompletableFuture()
              .get(3, TimeUnit.MINUTES)
              .value());
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }
}
