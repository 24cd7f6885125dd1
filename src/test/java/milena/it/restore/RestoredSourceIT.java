package milena.it.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static milena.it.restore.SingleNode.milena;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.mirror.MirrorClusters;
import milena.it.mirror.MirrorSide;
import milena.it.mirror.StoredBatches;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import milena.tiering.core.upkeep.SnapshotObject;
import org.apache.kafka.common.TopicPartition;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A standby has the last copy of the records that its source loses in a restore from a bucket. */
@Category(Slow.class)
public class RestoredSourceIT extends JUnitSuite {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Rule public final MirrorClusters clusters = new MirrorClusters();

  @Test
  public void aMirrorKeepsItsRecordsAndCommittedOffsetsUntilItIsDeleted() throws Exception {
    Path root = clusters.getRoot().toPath();
    Path store = clusters.newFolder().toPath();
    String[] tiered = {"milena.tier.store=" + store, "milena.tier.upkeep.interval.ms=200"};
    MirrorSide to =
        clusters.side(clusters.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
    try (SingleNode lost = SingleNode.start(SingleNode.config(root, "lost", tiered));
        MirrorSide from = new MirrorSide(lost.node().bootstrapServers())) {
      from.createTopic("orders", 1, Map.of());
      from.createTopic("history", 1, Map.of("remote.storage.enable", "true"));
      from.produce(ORDERS, 0, 10);
      from.commit("billing", ORDERS, 4);
      clusters.startMirror("orders", from, to);
      to.awaitEnd(ORDERS, 10);
      to.mirror("wait", "orders", "--group", "billing").succeeded();
      Path cluster = store.resolve(from.admin().describeCluster().clusterId().get());
      Await.until("the metadata is uploaded", () -> hasTopics(cluster.resolve("metadata")));
    }

    Path config = SingleNode.config(root, "restored", tiered);
    milena("restore", store, "--config", config, "--yes").succeeded();
    try (SingleNode restored = SingleNode.start(config);
        MirrorSide from = new MirrorSide(restored.node().bootstrapServers())) {
      from.produce(ORDERS, 10, 11);
      from.commit("billing", ORDERS, from.end(ORDERS));
      clusters.defineSource("orders", Map.of("bootstrap.servers", from.bootstrapServers()));
      to.awaitDescribed("orders", "last copy");
      assertEquals(
          1, to.mirror("wait", "orders", "--group", "billing", "--timeout", "1s").exitCode());
      assertEquals(4, to.committed("billing", ORDERS));
      assertEquals(10, to.records(ORDERS).size());

      to.admin().deleteTopics(List.of("orders")).all().get();
      to.awaitSameAs(from, ORDERS);
    }
  }

  private static boolean hasTopics(Path metadata) throws IOException {
    String[] names = metadata.toFile().list();
    for (SnapshotObject copy : SnapshotObject.among(names == null ? List.of() : List.of(names))) {
      byte[] content = StoredBatches.contentOf(metadata.resolve(copy.name()));
      if (new String(content, ISO_8859_1).contains("history")) {
        return true;
      }
    }
    return false;
  }
}
