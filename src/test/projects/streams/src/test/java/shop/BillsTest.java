package shop;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.node.MilenaNode;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.streams.javadsl.Transactional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

public class BillsTest {
  @Rule public final TemporaryFolder data = new TemporaryFolder();

  @Test
  public void ordersAreBilledInTransactions() throws Exception {
    assertEquals(System.getProperty("kafka.version"), AppInfoParser.getVersion());
    ActorSystem system = ActorSystem.create("shop");
    try (MilenaNode node = MilenaNode.builder().dataDir(data.getRoot().toPath()).start()) {
      ProducerSettings<String, String> producing =
          ProducerSettings.create(node.brokers(), new StringSerializer(), new StringSerializer())
              .withProperty("compression.type", "zstd");
      ConsumerSettings<String, String> consuming =
          ConsumerSettings.create(node.brokers(), new StringDeserializer(), new StringDeserializer())
              .withProperty("auto.offset.reset", "earliest")
              .withProperty("isolation.level", "read_committed");

      Source.from(List.of("tea", "cake"))
          .map(order -> new ProducerRecord<String, String>("orders", "anna", order))
          .runWith(Producer.plainSink(producing), system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);
      Transactional.source(consuming.withGroupId("billing"), Subscriptions.topics("orders"))
          .take(2)
          .map(
              order ->
                  ProducerMessage.single(
                      new ProducerRecord<>("bills", "anna", "bill for " + order.record().value()),
                      order.partitionOffset()))
          .runWith(Transactional.sink(producing, "billing-1"), system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);

      assertEquals(
          List.of("bill for tea", "bill for cake"),
          Consumer.plainSource(consuming.withGroupId("post"), Subscriptions.topics("bills"))
              .map(ConsumerRecord::value)
              .take(2)
              .runWith(Sink.seq(), system)
              .toCompletableFuture()
              .get(1, TimeUnit.MINUTES));
    } finally {
      system.terminate();
    }
  }
}
