package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.node.network.NodeSystem;
import milena.node.network.StartupThread;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A broker that reaches the controller starts and serves, whatever the other brokers do. */
@Category(Slow.class)
public class IndependentStartsIT extends JUnitSuite {
  private static final int CONTROLLER = 1;
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final String SESSION = "broker.session.timeout.ms";

  private final Map<Integer, Integer> remotePorts = new HashMap<>();
  private final Map<Integer, Long> written = new HashMap<>();
  private MilenaCluster cluster;

  @After
  public void end() {
    cluster.close();
  }

  @Test
  public void brokersStartInAnyOrderBesideFrozenNodesAndCutLinks() throws Exception {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    List<Integer> brokers = new ArrayList<>(start(MilenaCluster.builder(), 5));
    for (int round = 0; round < ROUNDS; round++) {
      Collections.shuffle(brokers, random);
      int starts = 1 + random.nextInt(3);
      List<Integer> starting = brokers.subList(0, starts);
      List<Integer> frozen = brokers.subList(starts, starts + random.nextInt(3));
      System.out.printf(
          "Seed %d, round %d: %s start, %s are frozen%n", seed, round, starting, frozen);
      for (int broker : brokers) {
        brokers.stream()
            .filter(other -> random.nextInt(3) == 0)
            .forEach(other -> cut(broker, other));
      }
      for (int broker : starting) {
        if (random.nextBoolean()) {
          cluster.stopNode(broker);
        } else {
          cluster.killNode(broker);
        }
      }
      frozen.forEach(cluster::pauseNode);

      startAndWrite(starting);

      frozen.forEach(cluster::healNode);
      for (int broker : frozen) {
        write(broker);
      }
    }
  }

  @Test
  public void aBrokerStartsBesideAFrozenOneThatKeepsItsSession() throws Exception {
    start(MilenaCluster.builder().config(CONTROLLER, SESSION, "600000"), 2);
    cluster.stopNode(3);
    cluster.pauseNode(2);
    startAndWrite(List.of(3));
    var images = NodeRuns.runOf(cluster.node(CONTROLLER)).core().images();
    assertTrue(images.current().brokers().get(2).active());
  }

  @Test
  public void theControllerRestartsWhileBrokersAreCutOffFromEachOther() throws Exception {
    start(MilenaCluster.builder().config(SESSION, "3000"), 2);
    cut(2, 3);
    cluster.killNode(CONTROLLER);
    cluster.startNode(CONTROLLER);

    cluster.stopNode(2);
    startAndWrite(List.of(2));
    write(3);
  }

  @Test
  public void aBrokerWithKafkasTimeoutsIsNotFencedByAControllerWithShorterOnes() throws Exception {
    start(
        MilenaCluster.builder()
            .config(CONTROLLER, SESSION, "3000")
            .config(2, SESSION, "18000")
            .config(2, "broker.heartbeat.interval.ms", "4000"),
        1);
    MessageCounts.takeSent();
    var images = NodeRuns.runOf(cluster.node(CONTROLLER)).core().images();
    int leaderEpoch = images.current().topic("on-2").partition(0).leaderEpoch();

    long[] heartbeats = {0};
    Await.until(
        "eight heartbeats",
        () -> (heartbeats[0] += MessageCounts.takeSent().getOrDefault("BrokerHeartbeat", 0L)) >= 8);
    assertEquals(leaderEpoch, images.current().topic("on-2").partition(0).leaderEpoch());
  }

  /** Starts a controller and brokers, and gives each broker a topic of its own. */
  private List<Integer> start(MilenaCluster.Builder builder, int count) throws Exception {
    List<Integer> ports = FreePorts.some(count);
    List<NewTopic> topics = new ArrayList<>();
    for (int broker = 2; broker <= count + 1; broker++) {
      remotePorts.put(broker, ports.get(broker - 2));
      builder.config(broker, "milena.remote.port", "" + remotePorts.get(broker));
      topics.add(new NewTopic("on-" + broker, Map.of(0, List.of(broker))));
    }
    cluster =
        MessageCounts.in(builder)
            .controllers(1)
            .brokers(count)
            .config("milena.akka.remote.artery.advanced.test-mode", "on")
            .start();
    try (Admin admin = Admin.create(cluster.clientProperties())) {
      admin.createTopics(topics).all().get();
    }
    return List.copyOf(remotePorts.keySet());
  }

  /** Drops the actor messages between two brokers, until the first one restarts. */
  private void cut(int broker, int other) {
    var system = Adapter.toClassic(NodeRuns.runOf(cluster.node(broker)).core().system());
    Address address = new Address("akka", NodeSystem.NAME, "127.0.0.1", remotePorts.get(other));
    assertTrue(cluster.node(broker).memberAddress().startsWith("127.0.0.1:"));
    ((RemoteActorRefProvider) ((ExtendedActorSystem) system).provider())
        .transport()
        .managementCommand(
            new SetThrottle(address, Direction.bothDirection(), Blackhole.getInstance()));
  }

  private Void startNode(int broker) {
    cluster.startNode(broker);
    return null;
  }

  private void startAndWrite(List<Integer> brokers) throws Exception {
    List<CompletableFuture<Void>> starts =
        brokers.stream().map(id -> StartupThread.run("start-" + id, () -> startNode(id))).toList();
    for (CompletableFuture<Void> each : starts) {
      each.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    for (int broker : brokers) {
      write(broker);
    }
  }

  /** The offset shows that the broker has kept its earlier records. */
  private void write(int broker) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.node(broker).bootstrapServers(),
            "enable.idempotence",
            false,
            "socket.connection.setup.timeout.ms",
            1_000,
            "request.timeout.ms",
            5_000);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      long offset = producer.send(new ProducerRecord<>("on-" + broker, "record")).get().offset();
      assertTrue("offset " + offset, offset > written.getOrDefault(broker, -1L));
      written.put(broker, offset);
    }
  }
}
