package milena.it.cluster;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.Warnings;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Clusters as Kafka's manual sets them up, with its own tools. */
@Category(Slow.class)
public class FormattedQuorumIT extends JUnitSuite {
  private static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";
  private static final String BOTH = "broker,controller";
  private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";

  @Rule public final LocalNodes nodes = new LocalNodes();

  private static void format(Path file, String... flags) {
    List<String> arguments =
        new ArrayList<>(List.of("format", "-t", CLUSTER_ID, "-c", file.toString()));
    arguments.addAll(List.of(flags));
    StockTool.kafkaAlone("kafka.tools.StorageTool", arguments.toArray(String[]::new)).succeeded();
  }

  private void addController(int through, Path file) {
    StockTool.kafka(
            "org.apache.kafka.tools.MetadataQuorumCommand",
            "--bootstrap-server",
            nodes.broker(through),
            "--command-config",
            file.toString(),
            "add-controller")
        .succeeded();
  }

  private Admin admin(int id) {
    return Admin.create(Map.of("bootstrap.servers", nodes.broker(id)));
  }

  private Set<Integer> voters(int requested) throws Exception {
    try (Admin admin = admin(requested)) {
      return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
          .map(ReplicaState::replicaId)
          .collect(Collectors.toSet());
    }
  }

  private void create(int requested, String topic) throws Exception {
    try (Admin admin = admin(requested)) {
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
  }

  @Test
  public void aClusterBeginsWithTheVotersAndLevelsOfTheFormat() throws Exception {
    List<Integer> ids = List.of(1, 2, 3);
    Map<String, String> bootstrap =
        Map.of(BOOTSTRAP, ids.stream().map(nodes::controller).collect(Collectors.joining(",")));
    String initial =
        ids.stream()
            .map(id -> id + "@" + nodes.controller(id) + ":" + Uuid.randomUuid())
            .collect(Collectors.joining(","));
    for (int id : ids) {
      format(
          nodes.configure(id, BOTH, bootstrap),
          "--initial-controllers",
          initial,
          "--feature",
          "transaction.version=1",
          "--feature",
          "group.version=0",
          "--add-scram",
          "SCRAM-SHA-256=[name=ann,password=secret]");
    }
    // One name of one controller is enough for a broker, even if that controller has another.
    nodes.configure(
        4, "broker", Map.of(BOOTSTRAP, nodes.controller(1).replace("127.0.0.1", "localhost")));
    nodes.start(1, 2, 3, 4);

    assertEquals(Set.of(1, 2, 3), voters(4));
    int leader;
    try (Admin admin = admin(4)) {
      assertEquals(CLUSTER_ID, admin.describeCluster().clusterId().get());
      Map<String, Integer> levels = new TreeMap<>();
      admin
          .describeFeatures()
          .featureMetadata()
          .get()
          .finalizedFeatures()
          .forEach((name, range) -> levels.put(name, (int) range.maxVersionLevel()));
      assertEquals(
          Map.of(
              "transaction.version",
              1,
              "kraft.version",
              1,
              "share.version",
              2,
              "streams.version",
              1,
              "metadata.version",
              33,
              "eligible.leader.replicas.version",
              1),
          levels);
      assertEquals(List.of("ann"), admin.describeUserScramCredentials().users().get());
      leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }
    nodes.kill(leader);
    create(4, "after");
  }

  /** The settings name only the first controller, which is gone in the end. */
  @Test
  public void controllersJoinAStandaloneOneAndRememberEachOther() throws Exception {
    Map<String, String> bootstrap = Map.of(BOOTSTRAP, nodes.controller(1));
    format(nodes.configure(1, BOTH, bootstrap), "--standalone", "--release-version", "4.0");
    Path second = nodes.configure(2, "controller", bootstrap);
    format(second, "--no-initial-controllers");
    format(
        nodes.configure(
            3,
            BOTH,
            Map.of(BOOTSTRAP, nodes.controller(1), "controller.quorum.auto.join.enable", "true")),
        "--no-initial-controllers");
    try (Warnings warnings = new Warnings("milena.node")) {
      nodes.start(1, 2);
      assertEquals(
          1,
          warnings
              .containing(
                  "eligible.leader.replicas.version=1 instead of 0, metadata.version=30 instead of 25")
              .size());
    }
    create(1, "before");
    try (Admin admin = admin(1)) {
      Await.until(
          "the second is an observer",
          () ->
              admin.describeMetadataQuorum().quorumInfo().get().observers().stream()
                  .anyMatch(each -> each.replicaId() == 2 && each.logEndOffset() > 0));
    }
    assertEquals(Set.of(1), voters(1));

    addController(1, second);
    assertEquals(Set.of(1, 2), voters(1));
    nodes.start(3);
    Await.until("the third has joined by itself", () -> voters(3).equals(Set.of(1, 2, 3)));
    create(3, "together");

    nodes.kill(1, 2, 3);
    nodes.start(2, 3);
    create(3, "after");
    try (Admin admin = admin(3)) {
      assertEquals(Set.of("before", "together", "after"), admin.listTopics().names().get());
    }
  }

  @Test
  public void aControllerThatWaitsIsAddedWithItsOwnFile() throws Exception {
    String first = "1@" + nodes.controller(1);
    String all = first + ",2@" + nodes.controller(2) + ",3@" + nodes.controller(3);
    nodes.configure(1, BOTH, Map.of("controller.quorum.voters", first));
    Path second = nodes.configure(2, BOTH, Map.of("controller.quorum.voters", all));
    nodes.start(1);
    nodes.launch(2);
    Path identity = nodes.directory(2).resolve("meta.properties");
    Await.until(
        "it knows its cluster",
        () -> Files.exists(identity) && Files.readString(identity).contains("cluster.id"));

    addController(1, second);
    nodes.node(2);
    assertEquals(Set.of(1, 2), voters(2));
  }

  @Test
  public void aSecondStandaloneControllerFoundsNoSecondCluster() throws Exception {
    Map<String, String> bootstrap =
        Map.of(BOOTSTRAP, nodes.controller(1) + "," + nodes.controller(2));
    format(nodes.configure(1, "controller", bootstrap), "--standalone");
    format(nodes.configure(2, "controller", bootstrap), "--standalone");
    nodes.start(1);

    String error = Assert.assertThrows(ExecutionException.class, () -> nodes.start(2)).getMessage();
    assertTrue(error, error.contains("--no-initial-controllers"));
  }

  @Test
  public void aFounderWithoutItsLogJoinsTheClusterInsteadOfCreatingAnother() throws Exception {
    Map<String, String> settings =
        Map.of(
            BOOTSTRAP,
            nodes.controller(1) + "," + nodes.controller(2),
            "controller.quorum.auto.join.enable",
            "true");
    Path first = nodes.configure(1, BOTH, settings);
    Path second = nodes.configure(2, BOTH, settings);
    format(first, "--standalone");
    format(second, "--no-initial-controllers");
    startAndAwaitVoters(1, 2);
    create(2, "orders");
    nodes.kill(1, 2);

    recover(second);
    nodes.start(2);
    create(2, "later");
    startAndAwaitVoters(1);
    assertEquals(Set.of("orders", "later"), topics(1));
    nodes.kill(1, 2);

    String inventory = first.resolveSibling("inventory").toString();
    recover(first, "--prepare", inventory);
    recover(first, "--prepare", inventory);
    recover(second, inventory);
    startAndAwaitVoters(1, 2);
    assertEquals(Set.of("orders", "later"), topics(1));
  }

  private void startAndAwaitVoters(int... ids) throws Exception {
    nodes.start(ids);
    Await.until(
        "both controllers vote",
        () -> voters(1).equals(Set.of(1, 2)) && voters(2).equals(Set.of(1, 2)));
  }

  private static void recover(Path file, String... flags) {
    List<String> arguments =
        new ArrayList<>(List.of("recover", "--yes", "--config", file.toString()));
    arguments.addAll(List.of(flags));
    ToolProcess.milena("", arguments.toArray(String[]::new)).succeeded();
  }

  private Set<String> topics(int id) throws Exception {
    try (Admin admin = admin(id)) {
      return admin.listTopics().names().get();
    }
  }
}
