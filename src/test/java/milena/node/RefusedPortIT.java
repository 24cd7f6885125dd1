package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

@Category(Slow.class)
public class RefusedPortIT extends JUnitSuite {
  @Rule public final LocalNodes nodes = new LocalNodes();

  /** The controller probes the port many times while the broker waits for a response. */
  @Test
  public void aBrokerWhoseProxyIsDownIsNeitherFencedNorRemoved() throws Exception {
    InetAddress proxyHost = InetAddress.getByName("127.0.0.2");
    int port = FreePorts.some(1).get(0);
    int kafkaPort = Integer.parseInt(nodes.broker(2).split(":")[1]);
    Map<String, String> settings = new HashMap<>();
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    settings.put("broker.session.timeout.ms", "6000");
    settings.put("broker.heartbeat.interval.ms", "1000");
    nodes.configure(1, "controller", settings);
    settings.put("advertised.listeners", "PLAINTEXT://127.0.0.2:" + kafkaPort);
    settings.put("milena.remote.port", "" + port);
    nodes.configure(2, "broker", settings);
    try (Forwarder remoting = Forwarder.between(proxyHost, port, port);
        Forwarder kafka = Forwarder.between(proxyHost, kafkaPort, kafkaPort);
        LogLines log = new LogLines("milena")) {
      nodes.start(1, 2);
      ImageSource images = NodeRuns.runOf(nodes.node(1)).core().images();
      ClusterImage before = images.current();

      remoting.crash();
      kafka.crash();

      Await.until("a session has passed", () -> !log.containing("has not responded for").isEmpty());
      assertEquals(before.brokers(), images.current().brokers());
      assertTrue(log.containing("Fencing broker").isEmpty());
      assertTrue(images.current().membership().nodes().containsKey(2));
    }
  }
}
