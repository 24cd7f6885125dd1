package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.node.CannotStart;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The test kit in hands that use it otherwise than its examples do. */
@Category(Slow.class)
public class MistakesIT extends JUnitSuite {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"open\"";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aBrokerThatAsksForLoginsHasItsTopicsAndAnAddressForEachListener() throws Exception {
    DisposableBroker.Plan plan =
        DisposableBroker.with()
            .config(
                "listeners", "GUARDED://127.0.0.1:0,OTHER://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
            .config(
                "listener.security.protocol.map",
                "GUARDED:SASL_PLAINTEXT,OTHER:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
            .config("inter.broker.listener.name", "GUARDED")
            .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
            .config("sasl.enabled.mechanisms", "PLAIN")
            .config("listener.name.guarded.plain.sasl.jaas.config", LOGIN + " user_ann=\"open\";")
            .config("listener.name.other.plain.sasl.jaas.config", LOGIN + " user_bob=\"open\";")
            .topic("orders", 1);
    try (DisposableBroker broker = plan.start();
        Admin admin =
            Admin.create(
                Map.of(
                    "bootstrap.servers",
                    broker.bootstrapServers("guarded"),
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    "PLAIN",
                    "sasl.jaas.config",
                    LOGIN + ";"))) {
      assertEquals(Set.of("orders"), admin.listTopics().names().get());
      assertEquals(
          Set.of(broker.bootstrapServers("GUARDED"), broker.bootstrapServers("OTHER")),
          Set.of(broker.bootstrapServers().split(",")));
      Assert.assertThrows(
          IllegalArgumentException.class, () -> broker.bootstrapServers("CONTROLLER"));

      broker.cluster().killNode(1);
      broker.cluster().startNode(1);
      assertEquals(broker.bootstrapServers(), broker.cluster().node(1).bootstrapServers());
    }
  }

  @Test
  public void aTopicThatCannotBeCreatedIsNamed() {
    String told =
        Assert.assertThrows(
                IllegalArgumentException.class, DisposableBroker.with().topic("a b", 1)::start)
            .getMessage();
    assertTrue(told, told.startsWith("Can't create the topic a b: "));
  }

  @Test
  public void aTopicMayBeNamedTwiceOrBeThereAlready() {
    MilenaCluster.Builder plan = MilenaCluster.builder().nodes(1).topic("a", 1).topic("a", 1);
    plan.directory(folder.getRoot().toPath()).start().close();
    try (MilenaCluster again = plan.start()) {
      assertEquals(List.of(), again.contents().records("a"));
    }
  }

  @Test
  public void aClosedBrokerThatIsKeptDoesNotKeepItsNode() {
    MilenaCluster kept = MilenaCluster.builder().nodes(1).start();
    WeakReference<Executor> dispatcher =
        new WeakReference<>(kept.node(1).executors().inner().get(1));
    kept.close();
    Await.until(
        "the node is collected",
        () -> {
          System.gc();
          return dispatcher.get() == null;
        });
    Reference.reachabilityFence(kept);
  }

  @Test
  public void aStartThatFailsLeavesNoDirectory() throws IOException {
    List<Path> before = ownDirectories();
    Assert.assertThrows(
        CannotStart.class, DisposableBroker.with().config("log.retention.ms", "often")::start);
    assertEquals(before, ownDirectories());
  }

  /** Those of tests in other JVMs are left out. */
  private static List<Path> ownDirectories() throws IOException {
    String prefix = "milena-test-" + ProcessHandle.current().pid() + "-";
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return all.filter(path -> path.getFileName().toString().startsWith(prefix)).sorted().toList();
    }
  }

  @Test
  public void aBrokerMayBeClosedTwice() {
    DisposableBroker broker = DisposableBroker.with().start();
    broker.close();
    broker.close();
  }

  @Test
  public void aClusterSaysWhyANodeCannotBeStarted() {
    MilenaCluster cluster = MilenaCluster.builder().nodes(1).start();
    try (cluster) {
      assertEquals(
          "There is no node 9, only [1]",
          Assert.assertThrows(IllegalArgumentException.class, () -> cluster.startNode(9))
              .getMessage());
      assertEquals(
          "Node 1 is running already",
          Assert.assertThrows(IllegalStateException.class, () -> cluster.startNode(1))
              .getMessage());
    }
    cluster.close();
    assertEquals(
        "The cluster is closed",
        Assert.assertThrows(IllegalStateException.class, () -> cluster.startNode(1)).getMessage());
  }
}
