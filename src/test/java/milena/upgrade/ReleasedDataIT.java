package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import milena.it.Await;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Opens what released versions stored, as {@link StoredCluster} left it: stopped cleanly or killed,
 * on one node and on three. On the three, node 1 had given up a topic whose records were deleted up
 * to the middle of a batch; it must take part again.
 */
public class ReleasedDataIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void oneNodeOf552ff29ThatWasStopped() throws Exception {
    opensWhole("552ff29/1-stop.zip", 1);
  }

  @Test
  public void oneNodeOf552ff29ThatWasKilled() throws Exception {
    opensWhole("552ff29/1-kill.zip", 1);
  }

  @Test
  public void threeNodesOf552ff29ThatWereStopped() throws Exception {
    opensWhole("552ff29/3-stop.zip", 3);
  }

  @Test
  public void threeNodesOf552ff29ThatWereKilled() throws Exception {
    opensWhole("552ff29/3-kill.zip", 3);
  }

  @Test
  public void oneNodeOfDd49d62ThatWasStopped() throws Exception {
    opensWhole("dd49d62/1-stop.zip", 1);
  }

  @Test
  public void oneNodeOfDd49d62ThatWasKilled() throws Exception {
    opensWhole("dd49d62/1-kill.zip", 1);
  }

  @Test
  public void threeNodesOfDd49d62ThatWereStopped() throws Exception {
    opensWhole("dd49d62/3-stop.zip", 3);
  }

  @Test
  public void threeNodesOfDd49d62ThatWereKilled() throws Exception {
    opensWhole("dd49d62/3-kill.zip", 3);
  }

  private void opensWhole(String archive, int nodes) throws Exception {
    Path directory = folder.getRoot().toPath();
    unpack(archive, directory);
    String facts = Files.readString(directory.resolve(StoredCluster.FACTS)).strip();
    try (MilenaCluster cluster = StoredCluster.plan(directory, nodes).start()) {
      String servers = cluster.bootstrapServers();
      assertEquals(facts, String.join("\n", StoredCluster.facts(servers)));
      awaitAllInSync(servers);
      StoredCluster.produce(servers, "none", "shortened", 10, 20);
      assertTrue(StoredCluster.facts(servers).contains("shortened-0 from 17 to 70"));
      if (Files.exists(directory.resolve(StoredFeatures.FACTS))) {
        goesOn(servers, Files.readAllLines(directory.resolve(StoredFeatures.FACTS)));
      }
    }
  }

  private static void goesOn(String servers, List<String> features) throws Exception {
    assertEquals(features, StoredFeatures.facts(servers));
    StoredFeatures.commitOneMore(servers, "new");
    List<String> committed = List.of("committed", "committed again", "new");
    Await.until(
        "the marker of the commit", () -> StoredFeatures.committed(servers).equals(committed));
  }

  private static void unpack(String archive, Path directory) throws IOException {
    try (InputStream in = ReleasedDataIT.class.getResourceAsStream(archive);
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }

  private static void awaitAllInSync(String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      List<String> names = List.copyOf(admin.listTopics().names().get());
      Await.until(
          "all replicas are in sync",
          () ->
              admin.describeTopics(names).allTopicNames().get().values().stream()
                  .allMatch(ReleasedDataIT::isInSync));
    }
  }

  private static boolean isInSync(TopicDescription topic) {
    return topic.partitions().stream().allMatch(p -> p.isr().size() == p.replicas().size());
  }
}
