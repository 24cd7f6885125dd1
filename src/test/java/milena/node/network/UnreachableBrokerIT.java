package milena.node.network;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.node.FreePorts;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

@Category(Slow.class)
public class UnreachableBrokerIT extends JUnitSuite {
  @Rule public final LocalNodes nodes = new LocalNodes();

  /** The broker advertises an address at which it doesn't listen, as behind a port mapping. */
  @Test
  public void bothLogsNameTheRemotingPort() throws Exception {
    int port = FreePorts.some(1).get(0);
    Map<String, String> settings = new HashMap<>();
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    nodes.configure(1, "controller", settings);
    settings.put("advertised.listeners", "PLAINTEXT://" + nodes.broker(2).replace(".1:", ".2:"));
    settings.put("milena.remote.port", "" + port);
    settings.put("initial.broker.registration.timeout.ms", "20000");
    nodes.configure(2, "broker", settings);
    nodes.start(1);
    try (LogLines log = new LogLines("milena")) {
      Throwable failure = Assert.assertThrows(ExecutionException.class, () -> nodes.start(2));

      String advice = "connect to this broker at 127.0.0.2:" + port + " (milena.remote.port)";
      assertTrue(failure.getMessage(), failure.getMessage().contains(advice));
      assertFalse(log.containing(advice).isEmpty());
      Await.until(
          "the controller names the port",
          () -> !log.containing("Node 1 can't connect to the node at 127.0.0.2:" + port).isEmpty());
    }
  }
}
