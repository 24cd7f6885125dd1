package milena.streams.cluster.sharding;

import static milena.streams.StreamsRule.await;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import akka.cluster.sharding.external.ExternalShardAllocation;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.stream.javadsl.Sink;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.streams.Brokers;
import milena.streams.StreamsRule;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** ExamplesIT tests several nodes and a failure, with the example "accounts". */
public class KafkaClusterShardingIT extends JUnitSuite {
  @ClassRule public static final StreamsRule STREAMS = new StreamsRule();

  private final KafkaClusterSharding sharding = KafkaClusterSharding.get(STREAMS.system());

  @Test
  public void anEntitysShardIsThePartitionThatKafkasProducerSelects() throws Exception {
    String topic = STREAMS.topic(7);
    var wrapped =
        await(sharding.<Integer>messageExtractor(topic, Await.LIMIT, STREAMS.consuming()));
    var bare =
        await(
            sharding.<String>messageExtractorNoEnvelope(
                topic, Await.LIMIT, String::strip, STREAMS.consuming()));
    try (var producer =
        new KafkaProducer<>(
            STREAMS.node().clientProperties(), new StringSerializer(), new StringSerializer())) {
      for (String key : List.of("a", "account-17", "account-18", "Zoë", "Åsa", "東京", "🙂")) {
        String partition =
            "" + producer.send(new ProducerRecord<>(topic, key, "")).get().partition();
        assertEquals(partition, wrapped.shardId(wrapped.entityId(new ShardingEnvelope<>(key, 1))));
        assertEquals(partition, bare.shardId(bare.entityId(key + " ")));
      }
    }
  }

  @Test
  public void aMissingTopicIsReportedAndNotCreated() throws Exception {
    try (Brokers port = Brokers.connect(STREAMS.node().bootstrapServers());
        Admin admin = STREAMS.admin()) {
      for (Brokers brokers : List.of(port, STREAMS.node().brokers())) {
        var lookup =
            sharding.messageExtractor(
                "missing", Await.LIMIT, STREAMS.consuming().withBrokers(brokers));
        Throwable cause =
            Assert.assertThrows(ExecutionException.class, () -> await(lookup)).getCause();
        assertTrue(cause.toString(), cause instanceof UnknownTopicOrPartitionException);
      }
      assertFalse(admin.listTopics().names().get().contains("missing"));
    }
    Assert.assertThrows(IllegalArgumentException.class, () -> sharding.messageExtractor(0));
  }

  @Test
  public void partitionsWithOneNumberInSeveralTopicsAreOneShard() throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "sharded",
            ConfigFactory.parseString(
                    """
        akka.actor.provider = cluster
        akka.cluster.jmx.enabled = off
        akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
        """)
                .withFallback(ConfigFactory.load()));
    try {
      Cluster.get(system).join(Cluster.get(system).selfAddress());
      var type = EntityTypeKey.create(String.class, "shop/cart");
      var listener = KafkaClusterSharding.get(system).rebalanceListener(type);
      assertSame(
          listener, KafkaClusterSharding.get(Adapter.toTyped(system)).rebalanceListener(type));
      Consumer.plainSource(
              STREAMS.consuming().withGroupId("carts"),
              Subscriptions.topics(STREAMS.topic(2), STREAMS.topic(2))
                  .withRebalanceListener(Adapter.toClassic(listener)))
          .runWith(Sink.ignore(), system);
      var allocation = ExternalShardAllocation.get(Adapter.toTyped(system)).getClient(type.name());
      Await.until(
          "both shards are claimed",
          () ->
              await(allocation.getShardLocations())
                  .getShardLocations()
                  .keySet()
                  .equals(Set.of("0", "1")));
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }
}
