package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.chaos.process.Loopback;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.PreviousRelease;
import milena.chaos.process.ProcessCluster;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testing.TeamClicks;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KafkaStreams.State;
import org.junit.BeforeClass;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Rolls a cluster under load from the previous release to this one and back, and no client notices.
 */
@Category(Slow.class)
public class RollingRestartIT extends JUnitSuite {
  private static final String TOPIC = "rolling";
  private static final int PARTITIONS = 6;
  private static final int NODES = 3;
  private static final String GROUP = "rollers";

  private static Path previous;

  @Rule public final SeedRule seeds = new SeedRule();

  private final History history = new History();
  private final List<TopicPartition> partitions = new ArrayList<>();

  @BeforeClass
  public static void buildThePreviousRelease() throws IOException {
    previous = PreviousRelease.build();
  }

  @Test
  public void noProducerIsToldAndNoRecordIsLost() throws Exception {
    Path home = home();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      partitions.add(new TopicPartition(TOPIC, partition));
    }
    try (ProcessCluster cluster = new ProcessCluster(NODES, new Loopback(home), home, Map.of())) {
      cluster.nodes().forEach(node -> node.use(previous));
      cluster.startAll();
      try (Admin admin = cluster.admin()) {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) NODES))).all().get();
        Clients clients = new Clients(cluster.bootstrapServers(), history, partitions);
        clients.startProducer(seeds.seed(), 200);
        clients.startMember(GROUP, "member", seeds.seed());
        Replicas replicas = new Replicas(admin, partitions);
        awaitRecords(replicas);
        for (Path release : List.of(NodeProcess.PROJECT, previous)) {
          for (NodeProcess node : cluster.nodes()) {
            assertEquals("exit code of node " + node.id, 0, node.stop());
            node.use(release);
            node.start();
            assertTrue("node " + node.id + " is up", ProcessCluster.await(180, node::isUp));
            awaitRecords(replicas);
            assertFalse("false alarm on node " + node.id, node.reportsRollback());
          }
        }
        clients.stopProducers();
        boolean all =
            ProcessCluster.await(
                180,
                () ->
                    partitions.stream()
                        .allMatch(
                            p -> history.deliveries(GROUP, p) >= history.acknowledgements(p)));
        assertTrue("the group read all", all);
        clients.stopMembers();
        long there = clients.readAll();
        assertEquals(List.of(), history.finish());
        assertEquals("errors told to producers", 0, clients.errorsOfProducers());
        assertEquals("records", history.acknowledgements(), there);
      }
    }
  }

  private static Path home() throws IOException {
    Path home = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
    return Files.createTempDirectory(Files.createDirectories(home), "rolling-");
  }

  /** Every other node is killed instead of stopped. */
  @Test
  public void streamsCountEachRecordOnce() throws Exception {
    Path home = home();
    try (ProcessCluster cluster = new ProcessCluster(NODES, new Loopback(home), home, Map.of())) {
      cluster.nodes().forEach(node -> node.use(previous));
      cluster.startAll();
      TeamClicks clicks = new TeamClicks(cluster.bootstrapServers(), NODES);
      try (KafkaStreams streams = clicks.start(home.resolve("state"))) {
        // With a node away, it could not create its own topics.
        assertTrue("it runs", ProcessCluster.await(180, () -> streams.state() == State.RUNNING));
        int window = 0;
        for (NodeProcess node : cluster.nodes()) {
          clicks.click(++window);
          if (node.id % 2 == 0) {
            node.kill();
          } else {
            node.stop();
          }
          node.use(NodeProcess.PROJECT);
          node.start();
          assertTrue("node " + node.id + " is up", ProcessCluster.await(180, node::isUp));
          assertTrue("all are counted", ProcessCluster.await(180, clicks::areCounted));
        }
        assertTrue("it is " + streams.state(), streams.state().isRunningOrRebalancing());
      }
    }
  }

  /** All are in sync, and have taken records since, which the group has got. */
  private void awaitRecords(Replicas replicas) {
    boolean together = ProcessCluster.await(180, replicas::areTogether);
    assertTrue("in sync: " + replicas.apart(), together);
    List<Long> before = partitions.stream().map(history::acknowledgements).toList();
    boolean went =
        ProcessCluster.await(
            180,
            () ->
                partitions.stream()
                    .allMatch(
                        p -> history.deliveries(GROUP, p) > before.get(partitions.indexOf(p))));
    assertTrue("records are taken and read", went);
  }
}
