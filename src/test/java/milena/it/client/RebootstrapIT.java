package milena.it.client;

import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.streams.Brokers;
import milena.streams.ProducerSettings;
import milena.streams.javadsl.Producer;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A client finds back to its cluster when its broker's address belongs to another (KIP-1242). */
@Category(Slow.class)
public class RebootstrapIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final String bootstrap = "127.0.0.1:" + FreePorts.some(1).get(0);

  @Test
  public void aProducerWritesNothingToTheOtherCluster() throws Exception {
    try (MilenaNode other = MilenaNode.builder().dataDir(folder.newFolder().toPath()).start();
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap),
                new StringSerializer(),
                new StringSerializer())) {
      Future<RecordMetadata> sent;
      try (MilenaNode misleading = startOwn(other.bootstrapServers())) {
        assertEquals(other.bootstrapServers(), misleading.bootstrapServers());
        sent = producer.send(new ProducerRecord<>("orders", "v"));
        Await.until(
            "the producer has turned back", () -> sent.isDone() || connectionsMade(producer) >= 4);
      }
      try (MilenaNode own = startOwn(bootstrap)) {
        assertEquals(0, sent.get(60, TimeUnit.SECONDS).offset());
        assertOnlyOwnHasTheTopic(own, other);
      }
    }
  }

  @Test
  public void aStreamWritesNothingToTheOtherCluster() throws Exception {
    ActorSystem system = ActorSystem.create("program");
    try (MilenaNode other = MilenaNode.builder().dataDir(folder.newFolder().toPath()).start();
        Brokers brokers = Brokers.connect(bootstrap);
        LogLines warnings = new LogLines(Class.forName("milena.streams.port.ClusterCheck"))) {
      CompletableFuture<Done> sent;
      try (MilenaNode misleading = startOwn(other.bootstrapServers())) {
        assertEquals(other.bootstrapServers(), misleading.bootstrapServers());
        sent =
            Source.single(new ProducerRecord<String, String>("orders", "v"))
                .runWith(
                    Producer.plainSink(
                        ProducerSettings.create(
                            brokers, new StringSerializer(), new StringSerializer())),
                    system)
                .toCompletableFuture();
        Await.until("the stream has turned back", () -> sent.isDone() || !warnings.all().isEmpty());
      }
      try (MilenaNode own = startOwn(bootstrap)) {
        sent.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertOnlyOwnHasTheTopic(own, other);
      }
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private static void assertOnlyOwnHasTheTopic(MilenaNode own, MilenaNode other) throws Exception {
    try (Admin ofOwn = admin(own.bootstrapServers());
        Admin ofOther = admin(other.bootstrapServers())) {
      assertEquals(Set.of("orders"), ofOwn.listTopics().names().get());
      assertEquals(Set.of(), ofOther.listTopics().names().get());
    }
  }

  private MilenaNode startOwn(String advertised) {
    return MilenaNode.builder()
        .dataDir(folder.getRoot().toPath().resolve("own"))
        .config("listeners", "PLAINTEXT://" + bootstrap + ",CONTROLLER://127.0.0.1:0")
        .config("advertised.listeners", "PLAINTEXT://" + advertised)
        .start();
  }

  private static Admin admin(String servers) {
    return Admin.create(Map.of("bootstrap.servers", servers));
  }

  private static double connectionsMade(KafkaProducer<?, ?> producer) {
    return producer.metrics().entrySet().stream()
        .filter(each -> each.getKey().name().equals("connection-creation-total"))
        .mapToDouble(each -> (Double) each.getValue().metricValue())
        .sum();
  }
}
