package shop;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.concurrent.TimeUnit;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;

public class OrdersTest {
  @Rule public final MilenaRule broker = new MilenaRule().topic("client-orders", 1);

  @Test
  public void anOrderFlowsThrough() throws Exception {
    String servers = broker.bootstrapServers();
    ActorSystem system = ActorSystem.create();
    try {
      Source.single(new ProducerRecord<String, String>("client-orders", "tea"))
          .runWith(
              Producer.plainSink(
                  ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
                      .withBootstrapServers(servers)),
              system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);
      String heard =
          Consumer.plainSource(
                  ConsumerSettings.create(
                          system, new StringDeserializer(), new StringDeserializer())
                      .withBootstrapServers(servers)
                      .withGroupId("client-kitchen")
                      .withProperty("auto.offset.reset", "earliest"),
                  Subscriptions.topics("client-orders"))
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
