package milena.testkit;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** How clients see a cut-off node. */
@Category(Slow.class)
public class StandstillTest extends JUnitSuite {
  private static boolean canConnect(InetSocketAddress port, int timeoutMs) throws IOException {
    try (Socket client = new Socket()) {
      client.connect(port, timeoutMs);
      return true;
    } catch (SocketTimeoutException silence) {
      return false;
    }
  }

  /** A client that could connect would wait for a response, by default three times as long. */
  @Test
  public void clientsCantConnectToACutOffNode() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(1).start()) {
      String[] address = cluster.bootstrapServers().split(":");
      InetSocketAddress port = new InetSocketAddress(address[0], Integer.parseInt(address[1]));
      cluster.cutNode(1);
      assertTrue("the node takes connections", !canConnect(port, 500));
      cluster.healNode(1);
      assertTrue("the node takes no connections any more", canConnect(port, 30_000));
    }
  }
}
