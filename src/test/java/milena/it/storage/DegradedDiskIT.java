package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.After;
import org.junit.Assume;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** One disk of a cluster fails in a way that leaves its broker running. */
@Category(Slow.class)
public class DegradedDiskIT extends JUnitSuite {
  private static final Map<String, String> TWO_IN_SYNC = Map.of("min.insync.replicas", "2");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private final List<Path> mounts = new ArrayList<>();
  private OperatedCluster cluster;

  @After
  public void stop() {
    if (cluster != null) {
      cluster.close();
    }
    mounts.forEach(disk -> succeeds("umount", "-l", disk));
  }

  @Test
  public void aBrokerWithAFullDiskLeavesLeadershipAndTheIsrUntilItHasRoom() throws Exception {
    Path disk = smallDisk("2");
    start(MilenaCluster.builder().nodes(1).brokers(2));
    cluster.create("led", List.of(2, 1, 3), TWO_IN_SYNC);
    cluster.create("followed", List.of(3, 2, 1), TWO_IN_SYNC);
    cluster.write("led", "before");

    fill(disk);
    awaitIsr("led", 1, 3);
    awaitIsr("followed", 1, 3);
    assertEquals(1, partition("led").leader().id());
    cluster.create("new", List.of(2, 3, 1), TWO_IN_SYNC);
    for (String topic : List.of("led", "followed", "new")) {
      cluster.write(topic, "meanwhile");
    }
    assertEquals(3, partition("new").leader().id());

    Files.delete(disk.resolve("other"));
    for (String topic : List.of("led", "followed", "new")) {
      awaitIsr(topic, 1, 2, 3);
    }
    assertEquals(List.of("before", "meanwhile"), cluster.readUpTo("led", "meanwhile"));
    cluster.awaitHealth("All is well");
  }

  @Test
  public void newReplicasAvoidAFullDirectory() throws Exception {
    Path full = smallDisk("full");
    start(
        MilenaCluster.builder()
            .nodes(1)
            .config("log.dirs", full + "," + folder.newFolder("empty")));
    fill(full);
    cluster.awaitHealth("is full");
    for (String topic : List.of("a", "b", "c", "d")) {
      cluster.create(topic, List.of(1), Map.of());
      assertFalse(topic, Files.exists(full.resolve(topic + "-0")));
      cluster.write(topic, "value");
    }
  }

  /** Only degradation can shrink an ISR in these tests. */
  private void start(MilenaCluster.Builder plan) {
    plan.config("replica.lag.time.max.ms", "3600000");
    cluster = new OperatedCluster(plan, folder.getRoot().toPath());
  }

  private Path smallDisk(String name) throws IOException {
    Path disk = folder.newFolder(name).toPath();
    Assume.assumeTrue(
        "a tmpfs can't be mounted here",
        succeeds("mount", "-t", "tmpfs", "-o", "size=32m", "it", disk));
    mounts.add(disk);
    return disk;
  }

  /** Leaves less than the reserve, as the broker's own records would. */
  private static void fill(Path disk) throws Exception {
    Await.until(
        "the ballast is written",
        () -> disk.resolve("milena.ballast").toFile().length() == 2 << 20);
    long freeBytes = Files.getFileStore(disk).getUsableSpace();
    Files.write(disk.resolve("other"), new byte[(int) freeBytes - (3 << 19)]);
  }

  private static boolean succeeds(Object... command) {
    return StockTool.run("", List.of(command).stream().map(String::valueOf).toList()).exitCode()
        == 0;
  }

  private TopicPartitionInfo partition(String topic) throws Exception {
    return cluster
        .admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .get(0);
  }

  private void awaitIsr(String topic, Integer... brokers) {
    Await.until(
        "the ISR of " + topic + " is " + List.of(brokers),
        () ->
            partition(topic).isr().stream()
                .map(Node::id)
                .collect(Collectors.toSet())
                .equals(Set.of(brokers)));
  }
}
