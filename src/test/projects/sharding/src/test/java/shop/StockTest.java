package shop;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.streams.ConsumerSettings;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Producer;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;

public class StockTest {
  @Test
  public void ordersFromThreeNodesReachTheirEntities() throws Exception {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    try (MilenaCluster brokers = MilenaCluster.builder().nodes(3).topic("orders", 1).start()) {
      Cluster.get(system).manager().tell(Join.create(system.address()));
      ClusterSharding sharding = ClusterSharding.get(system);
      sharding.init(Entity.of(Stock.TYPE, entity -> Stock.create(0)));

      Source.from(List.of("tea", "cake", "tea"))
          .map(product -> new ProducerRecord<String, String>("orders", product))
          .runWith(
              Producer.plainSink(
                  ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
                      .withBootstrapServers(brokers.bootstrapServers())
                      .withProperty("compression.type", "lz4")),
              system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);
      List<Stock.Sold> sold =
          Consumer.plainSource(
                  ConsumerSettings.create(
                          system, new StringDeserializer(), new StringDeserializer())
                      .withBootstrapServers(brokers.bootstrapServers())
                      .withGroupId("stock")
                      .withProperty("auto.offset.reset", "earliest"),
                  Subscriptions.topics("orders"))
              .map(ConsumerRecord::value)
              .mapAsync(
                  1,
                  product ->
                      sharding
                          .entityRefFor(Stock.TYPE, product)
                          .<Stock.Sold>ask(
                              replyTo -> new Stock.Order(product, replyTo), Duration.ofMinutes(1)))
              .take(3)
              .runWith(Sink.seq(), system)
              .toCompletableFuture()
              .get(2, TimeUnit.MINUTES);

      assertEquals(
          List.of(new Stock.Sold("tea", 1), new Stock.Sold("cake", 1), new Stock.Sold("tea", 2)),
          sold);
    } finally {
      system.terminate();
    }
  }
}
