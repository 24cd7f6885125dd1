package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import milena.chaos.process.Loopback;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.ProcessCluster;
import milena.testing.EachBroker;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A node with a vote stands still, as its whole process, for longer than anybody waits for it: the
 * one that leads the metadata log, and then one that follows.
 */
@Category(Slow.class)
public class PausedVoterIT extends JUnitSuite {
  private static final String TOPIC = "paused";
  private static final int PARTITIONS = 6;
  private static final int NODES = 3;
  private static final long SESSION_MS = 800;

  /** A paused node counts as dead after this. The others must go on before then. */
  private static final long DEAD_AFTER_MS = 15_000;

  @Rule public final SeedRule seeds = new SeedRule();

  private final History history = new History();
  private final List<TopicPartition> partitions = new ArrayList<>();

  @Test
  public void theOthersGoOnAndItComesBackWithAllTheyHave() throws Exception {
    Path home = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
    home = Files.createTempDirectory(Files.createDirectories(home), "paused-");
    for (int partition = 0; partition < PARTITIONS; partition++) {
      partitions.add(new TopicPartition(TOPIC, partition));
    }
    Map<String, String> settings =
        Map.of("broker.session.timeout.ms", "" + SESSION_MS, "broker.heartbeat.interval.ms", "200");
    try (ProcessCluster cluster = new ProcessCluster(NODES, new Loopback(home), home, settings)) {
      cluster.startAll();
      try (Admin admin = admin(cluster.bootstrapServers())) {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) NODES))).all().get();
        Clients clients = new Clients(cluster.bootstrapServers(), history, partitions);
        // Otherwise the Java producer may send later batches to the successor while one waits at
        // the paused leader. A broker remembers five batches, and rejects that one until it
        // expires.
        clients.startProducer(
            seeds.seed(), 200, Map.of("max.in.flight.requests.per.connection", 1));
        clients.startMember("readers", "member", seeds.seed());
        awaitTogether(admin);
        pause(1, cluster, admin, cluster.node(quorum(admin).leaderId()));
        pause(2, cluster, admin, cluster.node(1 + quorum(admin).leaderId() % NODES));
        clients.stopProducers();
        assertTrue("the group read all", ProcessCluster.await(60, this::groupHasAll));
        clients.stopMembers();
        long there = clients.readAll();
        assertEquals(List.of(), history.finish());
        assertEquals("records", history.acknowledgements(), there);
      }
    }
  }

  private void pause(int number, ProcessCluster cluster, Admin admin, NodeProcess node)
      throws Exception {
    long epoch = quorum(admin).leaderEpoch();
    boolean led = quorum(admin).leaderId() == node.id;
    for (NodeProcess each : cluster.nodes()) {
      each.skipOutput();
    }
    node.pause();
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DEAD_AFTER_MS);
    // A new Java client that learns of a paused broker can keep asking only that one for metadata.
    String others = cluster.bootstrapServersBut(node.id);
    EachBroker.awaitUnlisted(others, node.id);
    try (Admin awake = admin(others)) {
      sendToAll(others, number);
      String topic = "made-in-pause-" + number;
      create(awake, new NewTopic(topic, 1, (short) 2));
      QuorumInfo meanwhile = quorum(awake);
      assertNotEquals(node.id, meanwhile.leaderId());
      assertTrue("another was elected", !led || meanwhile.leaderEpoch() > epoch);
      assertTrue("the others did all this while it slept", System.nanoTime() < until);
      String removal = "Node " + node.id + " is dead";
      assertTrue(
          removal,
          ProcessCluster.await(
              60, () -> cluster.nodes().stream().anyMatch(each -> each.hasSaid(removal))));
    } finally {
      node.resume();
    }
    // Until it has restarted, the node may still describe the ISR before the pause.
    assertTrue("it has restarted itself", ProcessCluster.await(60, node::isUp));
    awaitTogether(admin);
    long end = quorum(admin).highWatermark();
    assertTrue(
        "node " + node.id + " has the metadata up to " + end,
        ProcessCluster.await(30, () -> endOf(admin, node.id) >= end));
    assertNotEquals("it comes back as a follower", node.id, quorum(admin).leaderId());
    assertTrue(node.isAlive());
  }

  private static Admin admin(String servers) {
    return Admin.create(
        Map.of(
            "bootstrap.servers", servers,
            "request.timeout.ms", 1_000,
            "reconnect.backoff.max.ms", 500));
  }

  /** Makes a topic, which a request that was repeated may find made by the one before. */
  private static void create(Admin admin, NewTopic topic) throws Exception {
    try {
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  /** With a producer that knows nothing of what was, and waits for nobody for long. */
  private void sendToAll(String servers, int producer) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "request.timeout.ms", 1_000, "linger.ms", 0);
    try (KafkaProducer<byte[], byte[]> sender =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (TopicPartition to : partitions) {
        long value = History.value(100 + producer, 1 + to.partition());
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        long offset =
            sender
                .send(new ProducerRecord<>(to.topic(), to.partition(), null, bytes))
                .get()
                .offset();
        history.acknowledged(to, offset, value);
      }
    }
  }

  private boolean groupHasAll() {
    return partitions.stream()
        .allMatch(p -> history.deliveries("readers", p) >= history.acknowledgements(p));
  }

  private void awaitTogether(Admin admin) {
    Replicas replicas = new Replicas(admin, partitions);
    assertTrue("in sync", ProcessCluster.await(60, replicas::areTogether));
  }

  private static QuorumInfo quorum(Admin admin) throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get();
  }

  /** How much of the metadata log the voter has, as the leader knows; -1 when nobody tells. */
  private static long endOf(Admin admin, int voter) {
    try {
      return quorum(admin).voters().stream()
          .filter(each -> each.replicaId() == voter)
          .mapToLong(QuorumInfo.ReplicaState::logEndOffset)
          .findFirst()
          .orElse(-1);
    } catch (ExecutionException e) {
      return -1;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
