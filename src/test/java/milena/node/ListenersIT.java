package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.node.settings.Settings;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node's ports are open exactly while it can serve clients. */
public class ListenersIT extends JUnitSuite {
  private static final int TIMEOUT_SECONDS = 180;
  private static final String HOST = "127.0.0.1";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aListenerServesClientsFromWhenItIsAddedUntilItIsRemoved() throws Exception {
    List<Integer> ports = FreePorts.some(3);
    String listeners =
        "PLAINTEXT://%s:%d,CONTROLLER://%s:%d".formatted(HOST, ports.get(0), HOST, ports.get(1));
    try (MilenaNode node =
            MilenaNode.builder()
                .config("node.id", "1")
                .config("listeners", listeners)
                .config("controller.quorum.voters", "1@" + HOST + ":" + ports.get(1))
                .dataDir(folder.getRoot().toPath())
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      int added = ports.get(2);
      alter(admin, OpType.SET, listeners + ",EXTRA://" + HOST + ":" + added);
      await("the listener is open", () -> accepts(added));
      try (Admin through = admin(added)) {
        await(
            "clients are told of it",
            () ->
                through.describeCluster().nodes().get().stream().anyMatch(n -> n.port() == added));
        assertEquals(List.of(), List.copyOf(through.listTopics().names().get()));
      }
      alter(admin, OpType.DELETE, null);
      await("the listener is closed", () -> !accepts(added));
      assertTrue(accepts(ports.get(0)));
    }
  }

  @Test
  public void aBrokerWithoutAControllerRefusesConnections() throws Exception {
    List<Integer> ports = FreePorts.some(2);
    RunningNode node =
        new RunningNode(
            Settings.of(
                Map.of(
                    "process.roles",
                    "broker",
                    "node.id",
                    "2",
                    "listeners",
                    "PLAINTEXT://" + HOST + ":" + ports.get(0),
                    "controller.listener.names",
                    "CONTROLLER",
                    "controller.quorum.voters",
                    "1@" + HOST + ":" + ports.get(1),
                    "log.dirs",
                    folder.getRoot().getPath())),
            ClientFilter.NONE,
            () -> {},
            () -> {});
    CompletableFuture<Void> started = CompletableFuture.runAsync(node::start);
    await("the port is bound", () -> accepts(ports.get(0)));
    await("clients are refused", () -> !accepts(ports.get(0)));
    node.giveUp();
    assertTrue(
        started.handle((up, failure) -> failure != null).get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  private static Admin admin(int port) {
    return Admin.create(Map.of("bootstrap.servers", HOST + ":" + port));
  }

  private static void alter(Admin admin, OpType type, String listeners) throws Exception {
    String protocols =
        listeners == null ? null : "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT";
    Collection<AlterConfigOp> ops =
        List.of(
            new AlterConfigOp(new ConfigEntry("listeners", listeners), type),
            new AlterConfigOp(new ConfigEntry("listener.security.protocol.map", protocols), type));
    admin
        .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), ops))
        .all()
        .get();
  }

  private static boolean accepts(int port) throws IOException {
    try (Socket socket = new Socket(HOST, port)) {
      return socket.isConnected();
    } catch (SocketException rejected) {
      return false; // refused, or reset because the port closed during the handshake
    }
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!condition.call()) {
      assertTrue("Timed out waiting until " + what, System.nanoTime() < deadline);
      Thread.sleep(20);
    }
  }
}
