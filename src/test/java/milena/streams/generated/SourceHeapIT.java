package milena.streams.generated;

import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import milena.streams.parity.HeapProbe;
import milena.streams.parity.HeapProbe.Backlog;
import milena.streams.parity.Scenarios;
import milena.streams.parity.Target;
import milena.streams.parity.TestClients;
import milena.testing.Extended;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Compares the heap of stalled sources with Alpakka Kafka's. The cases run one at a time, since
 * they measure the whole JVM.
 */
@Category(Extended.Parity.class)
public class SourceHeapIT extends JUnitSuite {
  private static final List<String> PROTOCOLS = List.of("classic", "consumer");
  private static final int PARTITIONS = 60;
  private static final int FETCH_MAX_BYTES = 5_000_000;

  /** The budget, a response in transit, and the streams, connections and metrics themselves. */
  private static final long PEAK_BYTES_MAX = 3L * FETCH_MAX_BYTES;

  @Rule public final TemporaryFolder compiled = new TemporaryFolder();

  @Test
  public void aSourceHoldsAboutFetchMaxBytes() throws Exception {
    HeapProbe alpakka = probe(Scenarios.forAlpakka());
    HeapProbe milena = probe(Scenarios.forMilena(compiled.getRoot().toPath()));
    ActorSystem system =
        ActorSystem.create(
            "application",
            ConfigFactory.parseString("akka.actor.provider = local, akka.loglevel = WARNING")
                .withFallback(ConfigFactory.load()));
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .config("group.initial.rebalance.delay.ms", "0")
                .config("offsets.topic.num.partitions", "1")
                .start();
        TestClients clients = new TestClients(cluster.bootstrapServers())) {
      List<Backlog> backlogs = List.of(write(clients, "none"), write(clients, "lz4"));
      Target port = new Target(system, clients, Optional.empty());
      Target inProcess = new Target(system, clients, Optional.of(cluster.node(1).brokers()));
      // The first run loads classes, and fills the broker's caches.
      milena.peakBytes(port, "PLAIN", "classic", backlogs.get(0), FETCH_MAX_BYTES);
      long idleBytes = HeapProbe.retainedBytes();
      Map<String, Long> ours = new TreeMap<>();
      for (int i = 0; i < 2 * milena.styles().size(); i++) {
        String style = milena.styles().get(i / 2);
        String protocol = PROTOCOLS.get(i % 2);
        Backlog backlog = backlogs.get((i + i / 2) % 2);
        Target link = i % 3 == 0 ? inProcess : port;
        ours.put(
            String.join(" ", style, protocol, backlog.topic(), link == port ? "port" : "node"),
            milena.peakBytes(link, style, protocol, backlog, FETCH_MAX_BYTES) - idleBytes);
      }
      Map<String, Long> theirs = new TreeMap<>();
      for (String style : alpakka.styles()) {
        String protocol = PROTOCOLS.get(theirs.size() % 2);
        theirs.put(
            style + " " + protocol,
            alpakka.peakBytes(port, style, protocol, backlogs.get(0), FETCH_MAX_BYTES) - idleBytes);
      }
      String report = "Peak bytes: " + ours + "; with Alpakka: " + theirs;
      System.out.println(report);
      long worst = Collections.max(ours.values());
      assertTrue(report, worst <= PEAK_BYTES_MAX && worst <= Collections.max(theirs.values()));
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private static HeapProbe probe(Scenarios library) throws Exception {
    return (HeapProbe) library.load("StalledSourceProbe").getConstructor().newInstance();
  }

  /** Writes 36 MB, in batches of 200 kB before compression. */
  private static Backlog write(TestClients clients, String codec) throws Exception {
    Backlog backlog = new Backlog("codec-" + codec, PARTITIONS, 60);
    clients.createTopic(backlog.topic(), PARTITIONS, Map.of());
    String value = "x".repeat(10_000);
    try (var producer =
        clients.producer(
            Map.of("compression.type", codec, "batch.size", "200000", "linger.ms", "50"))) {
      for (int i = 0; i < PARTITIONS * backlog.recordsEach(); i++) {
        producer.send(
            new ProducerRecord<>(backlog.topic(), i / backlog.recordsEach(), null, value));
      }
    }
    return backlog;
  }
}
