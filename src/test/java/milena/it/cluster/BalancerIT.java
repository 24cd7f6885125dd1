package milena.it.cluster;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.it.mirror.MirrorSide;
import milena.testing.EachBroker;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The balancer on real nodes, through the command line. */
@Category(Slow.class)
public class BalancerIT extends JUnitSuite {
  private static final String TOPIC = "orders";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private static StockTool milena(MilenaCluster cluster, String command) {
    return ToolProcess.milena("", (command + " -b " + cluster.bootstrapServers()).split(" "));
  }

  private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions();
  }

  /** The topic's replicas by broker; empty while any is out of sync. */
  private static Map<Integer, Long> replicas(Admin admin) throws Exception {
    List<TopicPartitionInfo> partitions = partitions(admin);
    return partitions.stream().anyMatch(each -> each.isr().size() < each.replicas().size())
        ? Map.of()
        : partitions.stream()
            .flatMap(each -> each.replicas().stream())
            .collect(Collectors.groupingBy(Node::id, Collectors.counting()));
  }

  private static void create(
      MilenaCluster cluster, MirrorSide side, int partitions, Integer... brokers) throws Exception {
    Map<Integer, List<Integer>> places = new HashMap<>();
    IntStream.range(0, partitions).forEach(p -> places.put(p, List.of(brokers)));
    side.admin().createTopics(List.of(new NewTopic(TOPIC, places))).all().get();
    EachBroker.awaitTopic(cluster, TOPIC);
  }

  @Test
  public void itFillsNewBrokersAndReplacesALostOneWithoutLosingARecord() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .controllers(1)
                .brokers(4)
                .config("milena.balancer.broker.down.ms", "4000")
                .start();
        MirrorSide side = new MirrorSide(cluster.bootstrapServers())) {
      Admin admin = side.admin();
      create(cluster, side, 6, 2, 3);
      milena(cluster, "balancer status").printed("only on command", "Nothing is moving");
      milena(cluster, "balancer plan").printed("Dry run", "even out replicas");
      assertEquals(Map.of(2, 6L, 3, 6L), replicas(admin));
      assertTrue(
          milena(cluster, "configs set broker default milena.balancer.enabled=true")
              .errors()
              .contains("Did you mean milena.balancer.enable?"));

      milena(cluster, "balancer pause").succeeded();
      milena(cluster, "configs set broker default milena.balancer.enable=true").succeeded();
      Await.until(
          "it explains the pause",
          () -> milena(cluster, "balancer status").output().contains("Blocked: It is paused"));
      milena(cluster, "balancer resume").succeeded();
      TopicPartition at = new TopicPartition(TOPIC, 0);
      AtomicInteger written = new AtomicInteger();
      Callable<Map<Integer, Long>> afterWriting =
          () -> {
            side.produce(at, written.get(), written.addAndGet(10));
            return replicas(admin);
          };
      Await.until(
          "the replicas are even",
          () -> afterWriting.call().equals(Map.of(2, 3L, 3, 3L, 4, 3L, 5, 3L)));
      cluster.killNode(2); // the one that runs the balancer
      Await.until(
          "its replicas are rebuilt", () -> afterWriting.call().keySet().equals(Set.of(3, 4, 5)));
      partitions(admin).forEach(each -> assertEquals(2, each.replicas().size()));
      assertEquals(written.get(), side.records(at).size());
    }
  }

  @Test
  public void commandsUseItAndLeaveNoThrottleBehind() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(1).brokers(3).start();
        MirrorSide side = new MirrorSide(cluster.bootstrapServers())) {
      Admin admin = side.admin();
      create(cluster, side, 4, 1);
      Path plan =
          Files.writeString(
              folder.newFile().toPath(), milena(cluster, "reassign plan").succeeded());
      milena(cluster, "reassign start " + plan + " --throttle 1000000")
          .printed("Started to move 3 partitions");
      Await.until(
          "the throttle has ended with the moves",
          () ->
              Stream.of("topic " + TOPIC, "broker 1")
                  .noneMatch(
                      each ->
                          milena(cluster, "configs show " + each)
                              .succeeded()
                              .contains("throttled")));

      assertTrue(
          milena(cluster, "topics alter orders --replication-factor 5")
              .errors()
              .contains("between 1 and 4"));
      milena(cluster, "topics alter orders --replication-factor 2").succeeded();
      Await.until(
          "all have two replicas",
          () -> replicas(admin).equals(Map.of(1, 2L, 2, 2L, 3, 2L, 4, 2L)));

      milena(cluster, "reassign drain 3 4")
          .printed("Broker 3 has no replicas", "Broker 4 has no replicas");
      Await.until("two brokers have all", () -> replicas(admin).equals(Map.of(1, 4L, 2, 4L)));
      milena(cluster, "cluster nodes").printed("cordoned");
    }
  }

  @Test
  public void itsMovesHaveTheirOwnThrottleAndStopNoWrites() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .brokers(1)
                .config("replica.fetch.max.bytes", "20000")
                .config("min.insync.replicas", "2")
                .start();
        MirrorSide side = new MirrorSide(cluster.bootstrapServers())) {
      create(cluster, side, 2, 1);
      for (int p = 0; p < 2; p++) {
        side.produce(new TopicPartition(TOPIC, p), 0, 100_000);
      }
      milena(
              cluster,
              "configs set broker default milena.balancer.bytes.per.second=1000 milena.balancer.broker.down.ms=1000 milena.balancer.enable=true")
          .succeeded();
      Await.until(
          "the status shows a slow move",
          () ->
              milena(cluster, "balancer status")
                  .output()
                  .matches("(?s).*1 moving.*in (at least|about) \\d+ min.*"));
      for (int p = 0; p < 2; p++) {
        side.produce(new TopicPartition(TOPIC, p), 100_000, 100_001);
      }
      assertFalse(milena(cluster, "cluster health").output().contains("below min.insync.replicas"));

      side.admin().createTopics(List.of(new NewTopic("other", Map.of(0, List.of(2))))).all().get();
      milena(cluster, "configs set topic other follower.replication.throttled.replicas=0:2")
          .succeeded();
      milena(cluster, "configs set broker 2 follower.replication.throttled.rate=1").succeeded();
      Await.until("health reports the forgotten throttle", () -> isThrottleReported(cluster));
      milena(cluster, "reassign status --clear-throttle").printed(TOPIC);
      Await.until("the throttle is gone", () -> !isThrottleReported(cluster));

      milena(cluster, "configs set broker default milena.balancer.bytes.per.second=100000000")
          .succeeded();
      Await.until("the move ends", () -> replicas(side.admin()).equals(Map.of(1, 1L, 2, 1L)));
    }
  }

  private static boolean isThrottleReported(MilenaCluster cluster) {
    return milena(cluster, "cluster health").output().contains("other is still throttled");
  }
}
