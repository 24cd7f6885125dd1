package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.broker.raft.StoredMetadata;
import milena.it.fixture.Await;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Stage;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * This program stores a cluster with a degraded and a demoted broker, which release 0.6 introduced.
 * Both must be a minority, so the cluster has five brokers.
 */
final class StoredDegradations {
  private static final String TOPIC = "orders";
  private static final int DEGRADED = 2;
  private static final int DEMOTED = 3;

  private StoredDegradations() {}

  /**
   * @param args the directory
   */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[0]));
    try (MilenaCluster cluster = plan(directory).start()) {
      String servers = cluster.bootstrapServers();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
        var replicas = Map.of(0, List.of(DEGRADED, DEMOTED, 4, 5));
        admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
      }
      StoredCluster.produce(servers, "none", TOPIC, 10, 20);
      StoredCluster.commit(servers, "billing", TOPIC, 5);
      StoredTiers.milena("cluster", "demote", "" + DEMOTED, "-b", servers);
      StoredCluster.produce(servers, "gzip", TOPIC, 10, 20);
      Files.write(directory.resolve(StoredCluster.FACTS), StoredCluster.facts(servers));
      while (!describe(cluster, DEGRADED).contains("degraded")) {
        cluster.pauseNode(DEGRADED);
        Await.until("it is fenced", () -> describe(cluster, DEGRADED).contains("fenced"));
        cluster.healNode(DEGRADED);
        Await.until("it returns", () -> !describe(cluster, DEGRADED).contains("fenced"));
      }
      // Without its controller, the cluster stays as it is.
      cluster.stopNode(1);
      List.of(2, 3, 4, 5).forEach(cluster::killNode);
    }
    Runtime.getRuntime().halt(0);
  }

  static MilenaCluster.Builder plan(Path directory) {
    return StoredCluster.plan(directory, 1).brokers(4);
  }

  /**
   * The degradation is checked in the files, because it ends soon after a start without a fault.
   */
  static void assertStoredIn(Path directory) throws IOException {
    ClusterImage image = StoredMetadata.read(directory.resolve("1"));
    assertEquals(Stage.DEGRADED, Degradation.worstOf(image, DEGRADED).stage());
    assertEquals(Stage.DEMOTED, Degradation.worstOf(image, DEMOTED).stage());
  }

  static void returnWhenPromoted(MilenaCluster cluster) throws Exception {
    String demoted = describe(cluster, DEMOTED);
    assertTrue(demoted, demoted.contains("demoted"));
    for (int id : List.of(DEGRADED, DEMOTED)) {
      StoredTiers.milena("cluster", "promote", "" + id, "-b", cluster.bootstrapServers());
    }
    Await.allInSync(cluster.bootstrapServers());
  }

  private static String describe(MilenaCluster cluster, int id) throws Exception {
    return StoredTiers.milena("cluster", "nodes", "-b", cluster.node(1).bootstrapServers())
        .lines()
        .filter(line -> line.strip().startsWith(id + " "))
        .findFirst()
        .orElseThrow(() -> new IOException("There is no node " + id));
  }
}
