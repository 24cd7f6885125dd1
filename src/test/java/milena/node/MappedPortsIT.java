package milena.node;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.node.network.StartupThread;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes behind mapped ports form a cluster. */
@Category(Slow.class)
public class MappedPortsIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Forwarder> forwarders = new ArrayList<>();
  private final List<MilenaNode> nodes = new ArrayList<>();

  @After
  public void end() throws Exception {
    nodes.forEach(MilenaNode::kill);
    for (Forwarder forwarder : forwarders) {
      forwarder.close();
    }
  }

  private int mapped(int port) throws Exception {
    Forwarder forwarder = Forwarder.to(port);
    forwarders.add(forwarder);
    return forwarder.port();
  }

  private CompletableFuture<MilenaNode> start(int id, String voters, int controller, int client)
      throws Exception {
    Map<String, String> settings =
        Map.of(
            "process.roles",
            "broker,controller",
            "node.id",
            "" + id,
            "controller.quorum.voters",
            voters,
            "controller.listener.names",
            "CONTROLLER",
            "listeners",
            "PLAINTEXT://0.0.0.0:%d,CONTROLLER://0.0.0.0:%d".formatted(client, controller),
            "advertised.listeners",
            "PLAINTEXT://127.0.0.1:" + mapped(client),
            "log.dirs",
            folder.newFolder("" + id).toString());
    MilenaNode.Builder builder = MilenaNode.builder();
    settings.forEach(builder::config);
    return StartupThread.run("test-" + id, builder::start);
  }

  @Test
  public void theyElectAControllerAndReplicate() throws Exception {
    List<Integer> ports = FreePorts.some(4);
    String voters =
        "1@127.0.0.1:%d,2@127.0.0.1:%d".formatted(mapped(ports.get(0)), mapped(ports.get(1)));
    List<CompletableFuture<MilenaNode>> starting =
        List.of(
            start(1, voters, ports.get(0), ports.get(2)),
            start(2, voters, ports.get(1), ports.get(3)));
    for (CompletableFuture<MilenaNode> each : starting) {
      nodes.add(each.get(120, TimeUnit.SECONDS));
    }
    Map<String, Object> client =
        Map.of("bootstrap.servers", nodes.get(0).bootstrapServers(), "acks", "all");
    try (Admin admin = Admin.create(client);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("t", 4, (short) 2))).all().get();
      for (int i = 0; i < 4; i++) {
        assertEquals(0, producer.send(new ProducerRecord<>("t", i, null, "v")).get().offset());
      }
    }
  }
}
