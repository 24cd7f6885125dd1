package milena.it.registry;

import static milena.it.fixture.RegistryNode.errorOf;
import static milena.it.fixture.RegistryNode.isRetriable;
import static milena.it.fixture.RegistryNode.schema;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import milena.common.threads.Threads;
import milena.it.fixture.Await;
import milena.it.fixture.RegistryNode;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The registry of three nodes, whose leader is killed, paused and cut off. */
@Category(Slow.class)
public class RegistryFaultsIT extends JUnitSuite {

  private static final int CLIENTS = 50;
  private static final int SUBJECTS = 10;

  private final Map<Integer, RegistryNode> nodes = new ConcurrentHashMap<>();
  private final Map<Integer, JsonNode> acknowledged = new ConcurrentHashMap<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;
  private MilenaCluster cluster;

  @Before
  public void startCluster() {
    cluster =
        MilenaCluster.builder()
            .nodes(3)
            .schemas()
            .config("min.insync.replicas", "2")
            .config("broker.session.timeout.ms", "3000")
            .config("broker.heartbeat.interval.ms", "300")
            .start();
    cluster.nodeIds().forEach(id -> nodes.put(id, new RegistryNode(cluster.node(id))));
    nodes.values().forEach(node -> node.send("PUT", "/config", Map.of("compatibility", "NONE")));
  }

  @After
  public void stopCluster() {
    isOver = true;
    cluster.close();
  }

  @Test
  public void everyNodeShowsEachRegistrationAndKeepsItsIdsWithoutALeader() throws Exception {
    for (int i = 1; i <= 100; i++) {
      assertEquals(i, nodes.get(1 + i % 3).register("s" + i, "R" + i));
      assertEquals(
          i,
          nodes
              .get(1 + (i + 1) % 3)
              .get("/subjects/s" + i + "/versions/latest")
              .path("id")
              .asInt());
      nodes.get(1 + (i + 2) % 3).assertHas(i, "R" + i);
    }
    String large = "R".repeat(1_000_000);
    nodes.forEach((id, node) -> node.assertHas(node.register("large" + id, large), large));

    int leader = leaderOfFullIsr();
    RegistryNode survivor = nodes.get(1 + (leader + 1) % 3);
    cluster.killNode(1 + leader % 3);
    cluster.killNode(leader);
    survivor.assertHas(100, "R100");
    assertEquals(100, survivor.get("/subjects/s100/versions/latest").path("id").asInt());
    Map<String, String> known = Map.of("schema", schema("R100"));
    assertEquals(
        100, survivor.sendOnce("POST", "/subjects/s100/versions", known).path("id").asInt());
    assertEquals(50003, errorOf(survivor.sendOnce("GET", "/schemas/ids/999", Map.of())));
    assertEquals(50003, errorOf(survivor.sendOnce("GET", "/subjects/none/versions", Map.of())));
  }

  @Test
  public void noAcknowledgedSchemaIsLostAndNoIdIsAssignedTwice() throws Exception {
    List<Thread> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> Threads.start("client-" + i, this::runClient))
            .toList();
    disturbLeader(cluster::killNode, this::restart);
    disturbLeader(cluster::pauseNode, cluster::healNode);
    disturbLeader(cluster::cutNode, cluster::healNode);
    leaderOfFullIsr();
    isOver = true;
    for (Thread client : clients) {
      client.interrupt();
      client.join();
    }
    assertEquals(List.of(), List.copyOf(failures));
    nodes.values().forEach(this::assertHasAll);
  }

  @Test
  public void aKnownSchemaIsRegisteredAlsoWhileTheLeaderFallsSilent() throws Exception {
    int leader = leaderOfFullIsr();
    RegistryNode survivor = nodes.get(1 + leader % 3);
    int id = survivor.register("known", "Known");
    survivor.assertHas(id, "Known");
    List<Thread> clients =
        IntStream.range(0, 8)
            .mapToObj(i -> Threads.start("client-" + i, () -> repeatRegistration(survivor, id)))
            .toList();
    Await.until("clients register", () -> attempts.get() > CLIENTS || !failures.isEmpty());

    cluster.pauseNode(leader);
    survivor.register("new", "New");

    isOver = true;
    for (Thread client : clients) {
      client.join();
    }
    cluster.healNode(leader);
    assertEquals(List.of(), List.copyOf(failures));
  }

  private void repeatRegistration(RegistryNode node, int id) {
    try {
      while (!isOver) {
        JsonNode response =
            node.sendOnce("POST", "/subjects/known/versions", Map.of("schema", schema("Known")));
        assertEquals(response.toString(), id, response.path("id").asInt());
        attempts.incrementAndGet();
      }
    } catch (IOException | InterruptedException | AssertionError e) {
      failures.add(e);
    }
  }

  private void assertHasAll(RegistryNode node) {
    assertEquals(
        "only a fresh image gives a 404", 40401, errorOf(node.get("/subjects/none/versions")));
    Map<Integer, JsonNode> stored = new HashMap<>();
    Map<String, Integer> counts = new HashMap<>();
    for (JsonNode each : node.get("/schemas")) {
      assertNull(stored.put(each.get("id").asInt(), each));
      assertEquals(
          (int) counts.merge(each.get("subject").asText(), 1, Integer::sum),
          each.get("version").asInt());
    }
    acknowledged.forEach((id, response) -> assertEquals(response, stored.get(id)));
  }

  private void disturbLeader(IntConsumer fault, IntConsumer repair) {
    int leader = leaderOfFullIsr();
    int before = acknowledged.size();
    Await.until(
        "clients register", () -> acknowledged.size() >= before + CLIENTS || !failures.isEmpty());
    fault.accept(leader);
    String name = "After" + before;
    int id = nodes.get(1 + leader % 3).register(name, name);
    repair.accept(leader);
    nodes.get(leader).assertHas(id, name);
  }

  private void restart(int id) {
    cluster.startNode(id);
    nodes.put(id, new RegistryNode(cluster.node(id)));
  }

  private void runClient() {
    try {
      while (!isOver) {
        registerAndRead(attempts.incrementAndGet());
      }
    } catch (InterruptedException e) {
      // The test is over.
    } catch (RuntimeException | AssertionError e) {
      failures.add(e);
    }
  }

  private void registerAndRead(int attempt) throws InterruptedException {
    String versions = "/subjects/s" + attempt % SUBJECTS + "/versions";
    try {
      JsonNode registered =
          nodes
              .get(1 + attempt % 3)
              .sendOnce("POST", versions, Map.of("schema", schema("R" + attempt)));
      if (!isRetriable(registered)) {
        assertEquals(registered.toString(), 0, errorOf(registered));
        assertNull(acknowledged.put(registered.get("id").asInt(), registered));
        JsonNode read =
            nodes
                .get(1 + (attempt + 1) % 3)
                .sendOnce("GET", versions + "/" + registered.get("version"), Map.of());
        assertTrue(read.toString(), isRetriable(read) || read.equals(registered));
      }
    } catch (IOException e) {
      // The node is down, and the registration may or may not be stored.
    }
  }

  private int leaderOfFullIsr() {
    AtomicInteger leader = new AtomicInteger();
    try (Admin admin = Admin.create(cluster.clientProperties())) {
      Await.until(
          "all replicas of _schemas are in sync",
          () -> {
            TopicPartitionInfo partition =
                admin
                    .describeTopics(List.of("_schemas"))
                    .allTopicNames()
                    .get()
                    .get("_schemas")
                    .partitions()
                    .get(0);
            leader.set(partition.leader() == null ? -1 : partition.leader().id());
            return partition.isr().size() == 3 && leader.get() > 0;
          });
    }
    return leader.get();
  }
}
