package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A running broker or one of its disks is taken out of the write path, and returns. */
@Category(Slow.class)
public class DegradationIT extends JUnitSuite {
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
    StockTool early = cluster.run("cluster promote 2");
    assertEquals(early.output(), 1, early.exitCode());
    assertTrue(early.errors(), early.errors().contains("degraded again. Its disk was full"));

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
      cluster.write(topic, "value");
      assertFalse(topic, Files.exists(full.resolve(topic + "-0")));
    }
  }

  @Test
  public void aHungDirectoryReleasesItsClientsAndStopsNoOtherDirectory() throws Exception {
    Path hung = freezableDisk();
    Path healthy = folder.newFolder("healthy").toPath();
    start(
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config("log.retention.check.interval.ms", "200")
            .config(2, "log.dirs", hung.resolve("data") + "," + healthy));
    Map<String, String> small =
        Map.of("min.insync.replicas", "3", "internal.segment.bytes", "100", "retention.bytes", "1");
    createIn(hung.resolve("data"), "led", List.of(2, 1, 3), TWO_IN_SYNC);
    createIn(hung.resolve("data"), "followed", List.of(3, 2, 1), TWO_IN_SYNC);
    createIn(healthy, "other", List.of(3, 2, 1), small);
    try (var patient =
        cluster.producer(Map.of("request.timeout.ms", "900000", "delivery.timeout.ms", "999999"))) {
      patient.send(new ProducerRecord<>("led", "before")).get();
      assertTrue(succeeds("fsfreeze", "-f", hung));
      try {
        var waiting =
            Stream.of("led", "followed")
                .map(topic -> patient.send(new ProducerRecord<>(topic, "during")))
                .toList();
        Await.until("both are acknowledged", () -> waiting.stream().allMatch(Future::isDone));
        for (var each : waiting) {
          each.get();
        }
        assertEquals(List.of("before", "during"), cluster.readUpTo("led", "during"));
        cluster.write("other", "a", "b", "c");
        Await.until(
            "retention runs beside the hung disk",
            () -> Files.notExists(healthy.resolve("other-0/00000000000000000000.log")));
        cluster.awaitHealth("doesn't respond. Check whether its disk hangs");
        cluster.awaitHealth(hung.resolve("data") + " of broker 2 has been degraded since");
      } finally {
        succeeds("fsfreeze", "-u", hung);
      }
    }
    awaitIsr("led", 1, 2, 3);
    cluster.awaitHealth("All is well");
  }

  /** The leader's actor waits for the disk, and doesn't see the followers' last fetches. */
  @Test
  public void aHungLeaderGivesWayUnderALoadWithAcksOne() throws Exception {
    Path hung = freezableDisk();
    start(
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config(2, "log.dirs", folder.newFolder("metadata") + "," + hung.resolve("data")));
    createIn(hung.resolve("data"), "led", List.of(2, 1, 3), TWO_IN_SYNC);
    Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    try (var producer = cluster.producer(Map.of("acks", "1", "batch.size", "0"))) {
      for (int i = 0; i < 20_000; i++) {
        String value = "" + i;
        producer.send(
            new ProducerRecord<>("led", value),
            (sent, failure) -> acknowledged.add(failure == null ? value : "failed: " + failure));
      }
      assertTrue(succeeds("fsfreeze", "-f", hung));
      try {
        Await.until("another broker leads", () -> partition("led").leader().id() != 2);
        producer.flush();
        cluster.write("led", "last");
        acknowledged.removeAll(Set.copyOf(cluster.readUpTo("led", "last")));
        assertEquals(Set.of(), acknowledged);
      } finally {
        succeeds("fsfreeze", "-u", hung);
      }
    }
  }

  @Test
  public void aNewPartitionDoesNotWaitForALeaderWhoseDiskHasJustHung() throws Exception {
    Path hung = freezableDisk();
    start(
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config(2, "metadata.log.dir", folder.newFolder("metadata").toString())
            .config(2, "log.dirs", hung.resolve("data").toString())
            // Or the producer might create the topic first, with other replicas.
            .config("auto.create.topics.enable", "false"));
    assertTrue(succeeds("fsfreeze", "-f", hung));
    try {
      cluster.admin.createTopics(List.of(new NewTopic("new", Map.of(0, List.of(2, 1, 3)))));
      cluster.write("new", "during");
      assertEquals(1, partition("new").leader().id());
    } finally {
      succeeds("fsfreeze", "-u", hung);
    }
    awaitIsr("new", 1, 2, 3);
    assertEquals(List.of("during"), cluster.readUpTo("new", "during"));
  }

  /** Broker 3 is in the ISR, and comes first, but doesn't fetch. */
  @Test
  public void aShutdownThatCannotWaitChoosesTheMostCompleteFollowerAndReportsTheRest()
      throws Exception {
    start(
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config("milena.degradation.enable", "false")
            .config("broker.heartbeat.interval.ms", "500")
            .config("broker.session.timeout.ms", "600000"));
    cluster.create("kept", List.of(2, 3, 1), Map.of());
    cluster.create("lost", List.of(2, 3), Map.of());
    List<String> values = List.of("a", "b", "c");
    try (var producer = cluster.producer(Map.of("acks", "1"))) {
      for (String topic : List.of("kept", "lost")) {
        producer.send(new ProducerRecord<>(topic, "a")).get();
      }
      cluster.nodes.cutNode(3);
      for (String value : values.subList(1, 3)) {
        for (String topic : List.of("kept", "lost")) {
          producer.send(new ProducerRecord<>(topic, value)).get();
        }
      }
    }
    cluster.nodes.stopNode(2);
    cluster.nodes.healNode(3);
    assertEquals(1, cluster.nodes.leaderOf("kept", 0));
    assertEquals(values, cluster.readUpTo("kept", "c"));

    cluster.nodes.startNode(2);
    awaitIsr("lost", 2, 3);
    cluster.nodes.stopNode(2);
    cluster.nodes.startNode(2);
    cluster.awaitHealth("Broker 2 keeps set-aside records");
  }

  @Test
  public void anOperatorDemotesTheControllersBrokerAndPromotesItAgain() throws Exception {
    start(MilenaCluster.builder().nodes(3));
    int id = cluster.nodes.controllerId();
    int next = 1 + id % 3;
    int last = 1 + next % 3;
    cluster.create("t", List.of(id, next, last), TWO_IN_SYNC);
    assertEquals(
        "Demoted broker " + id + ". It leads no partition.",
        cluster.run("cluster demote " + id).succeeded().strip());
    awaitIsr("t", next, last);
    Await.until(
        "the controller moves", () -> !Set.of(-1, id).contains(cluster.nodes.controllerId()));
    Await.until("it is listed", () -> cluster.run("cluster nodes").output().contains("demoted"));
    cluster.awaitHealth("milena cluster promote " + id);

    cluster.nodes.stopNode(last);
    cluster.write("t", "needs the demoted replica");
    cluster.nodes.startNode(last);
    awaitIsr("t", next, last);

    cluster.create("grown", List.of(next, last), TWO_IN_SYNC);
    var wanted = Optional.of(new NewPartitionReassignment(List.of(next, last, id)));
    cluster
        .admin
        .alterPartitionReassignments(Map.of(new TopicPartition("grown", 0), wanted))
        .all()
        .get();
    Await.until(
        "a reassignment ends although it needs the demoted broker",
        () -> cluster.admin.listPartitionReassignments().reassignments().get().isEmpty());
    awaitIsr("grown", next, last);

    cluster.run("cluster promote " + id).succeeded();
    cluster.awaitHealth("All is well");
    StockTool unknown = cluster.run("cluster demote 9");
    assertEquals(unknown.errors(), 1, unknown.exitCode());
    assertTrue(unknown.errors(), unknown.errors().contains("There is no broker 9"));
  }

  private void createIn(
      Path directory, String topic, List<Integer> replicas, Map<String, String> configs)
      throws Exception {
    cluster.create(topic, replicas, configs);
    var replica = new TopicPartitionReplica(topic, 0, 2);
    Await.until(topic + " is open", () -> logDirs(replica).getCurrentReplicaLogDir() != null);
    cluster.admin.alterReplicaLogDirs(Map.of(replica, directory.toString())).all().get();
    Await.until(
        topic + " is in " + directory,
        () -> {
          var found = logDirs(replica);
          return directory.toString().equals(found.getCurrentReplicaLogDir())
              && found.getFutureReplicaLogDir() == null;
        });
  }

  private ReplicaLogDirInfo logDirs(TopicPartitionReplica replica) throws Exception {
    return cluster.admin.describeReplicaLogDirs(List.of(replica)).all().get().get(replica);
  }

  private Path freezableDisk() throws IOException {
    Path disk = folder.newFolder("hung").toPath();
    Path image = folder.getRoot().toPath().resolve("image");
    Prerequisite.require(
        "the right to mount an ext4 image",
        succeeds(
            "sh",
            "-c",
            "truncate -s 512M $0 && mkfs.ext4 -q $0 && mount -o loop $0 $1",
            image,
            disk));
    mounts.add(disk);
    return disk;
  }

  /** Only degradation can shrink an ISR in these tests. */
  private void start(MilenaCluster.Builder plan) {
    plan.config("replica.lag.time.max.ms", "3600000");
    cluster = new OperatedCluster(plan, folder.getRoot().toPath());
  }

  private Path smallDisk(String name) throws IOException {
    Path disk = folder.newFolder(name).toPath();
    Prerequisite.require(
        "the right to mount a tmpfs",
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
    return StockTool.run("", Stream.of(command).map(String::valueOf).toList()).exitCode() == 0;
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
