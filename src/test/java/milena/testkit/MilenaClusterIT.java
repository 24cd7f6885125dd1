package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.node.CannotStart;
import milena.testing.Described;
import milena.testing.EachBroker;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Kafka's clients see three nodes in one JVM as a cluster. */
@Category(Slow.class)
public class MilenaClusterIT extends JUnitSuite {
  private static final int PARTITIONS = 6;
  private static final int LIMIT_SECONDS = 180;

  @Test
  public void aNewControllerTakesOver() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(3).start();
        Admin admin = admin(cluster.bootstrapServers())) {
      create(admin, "before");
      int first = EachBroker.controller(cluster);
      cluster.killNode(first);
      create(admin, "without-" + first);
      awaitLeaders(admin, "before", others(first));

      cluster.startNode(first);
      awaitLeaders(admin, "before", Set.of(1, 2, 3));
      create(admin, "together");
      int second = EachBroker.controller(cluster);
      cluster.stopNode(second);
      create(admin, "without-" + second);
      cluster.startNode(second);
      awaitLeaders(admin, "together", Set.of(1, 2, 3));
    }
  }

  private static Set<Integer> others(int id) {
    Set<Integer> others = new HashSet<>(Set.of(1, 2, 3));
    others.remove(id);
    return others;
  }

  private static void create(Admin admin, String topic) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
        .all()
        .get(LIMIT_SECONDS, TimeUnit.SECONDS);
  }

  /** Waits until each partition is led by its only replica, or has no leader while that is down. */
  private static void awaitLeaders(Admin admin, String topic, Set<Integer> expected)
      throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    Set<Integer> leaders = Set.of();
    while (!leaders.equals(expected)) {
      assertTrue(topic + " is led by " + leaders, System.nanoTime() < deadline);
      leaders = leaders(admin, topic);
    }
  }

  private static Admin admin(String servers) {
    return Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, servers));
  }

  /** The others can't form a cluster without this node, and would wait for ever. */
  @Test
  public void ifOneNodeCannotStartTheOthersAreStopped() {
    MilenaCluster.Builder builder =
        MilenaCluster.builder().nodes(3).config(2, "min.insync.replicas", "many");
    CannotStart rejected = Assert.assertThrows(CannotStart.class, builder::start);
    assertTrue(rejected.toString(), rejected.getMessage().contains("min.insync.replicas"));
    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().startsWith("milena-cluster-start")));
  }

  @Test
  public void aNewTopicIsSpreadOverAllNodesAndVisibleOnEach() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(3).start()) {
      try (Admin admin = admin(cluster.node(1).bootstrapServers())) {
        admin
            .createTopics(List.of(new NewTopic("wide", PARTITIONS, (short) 1)))
            .all()
            .get(LIMIT_SECONDS, TimeUnit.SECONDS);
      }
      // Nodes learn of a commit shortly after the response.
      EachBroker.awaitTopic(cluster, "wide");
      assertEquals(Set.of(Set.of(1, 2, 3)), EachBroker.leaders(cluster, "wide"));
      produce(cluster, "wide", 60);
      try (Admin admin = admin(cluster.bootstrapServers())) {
        QuorumInfo quorum = awaitLeaderOfQuorum(cluster, admin);
        assertEquals(3, quorum.voters().size());
        assertTrue(quorum.highWatermark() > 0);
      }
    }
  }

  /** The leader may change between two requests. */
  private static QuorumInfo awaitLeaderOfQuorum(MilenaCluster cluster, Admin admin)
      throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (true) {
      QuorumInfo quorum =
          admin.describeMetadataQuorum().quorumInfo().get(LIMIT_SECONDS, TimeUnit.SECONDS);
      if (quorum.leaderId() == cluster.controllerId()) {
        return quorum;
      }
      assertTrue("Who leads is not who controls: " + quorum, System.nanoTime() < deadline);
    }
  }

  /** The leaders according to a broker that knows the topic; others may not know it yet. */
  private static Set<Integer> leaders(Admin admin, String topic) throws Exception {
    Set<Integer> leaders = new HashSet<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      Node leader = Described.partition(admin, new TopicPartition(topic, partition)).leader();
      if (leader != null && !leader.isEmpty()) {
        leaders.add(leader.id());
      }
    }
    return leaders;
  }

  private static void produce(MilenaCluster cluster, String topic, int count) throws Exception {
    Map<String, Object> config =
        Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrapServers());
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        producer
            .send(new ProducerRecord<>(topic, i % PARTITIONS, "key", "" + i))
            .get(LIMIT_SECONDS, TimeUnit.SECONDS);
      }
    }
  }
}
