package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.broker.controller.Controller;
import milena.it.fixture.Await;
import milena.it.fixture.ToolProcess;
import milena.log.disk.RunMark;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A broker reports how its last run ended. After a clean stop or a crash of the process it may lead
 * the same partitions as before; after a crash of the machine it may not (KIP-966). Node 1 is the
 * controller; the replicas are on 2 and 3.
 */
@Category(Slow.class)
public class EligibleReplicasIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("kept", 0);
  private static final int RECORDS = 20;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private MilenaCluster.Builder builder;

  @Before
  public void describeCluster() {
    builder =
        MilenaCluster.builder()
            .controllers(1)
            .brokers(2)
            .config("min.insync.replicas", "2")
            // Longer than the test: brokers are fenced only because their port refuses connections.
            .config("broker.session.timeout.ms", "120000")
            .directory(folder.getRoot().toPath());
  }

  private static PartitionImage await(MilenaCluster cluster, Predicate<PartitionImage> condition)
      throws Exception {
    ImageSource images = NodeRuns.runOf(cluster.node(1)).core().images();
    return ImageWait.until(
            images,
            now ->
                now.topic(PARTITION.topic()) != null
                    && condition.test(now.topic(PARTITION.topic()).partition(0)))
        .topic(PARTITION.topic())
        .partition(0);
  }

  private static boolean inSync(PartitionImage partition, Integer... expected) {
    return Set.copyOf(partition.isr()).equals(Set.of(expected));
  }

  private static void fill(MilenaCluster cluster) throws Exception {
    try (Admin admin = admin(cluster)) {
      admin
          .createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(2, 3)))))
          .all()
          .get(180, TimeUnit.SECONDS);
    }
    produce(cluster);
  }

  private static void produce(MilenaCluster cluster) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer
            .send(new ProducerRecord<>(PARTITION.topic(), 0, null, "" + i))
            .get(180, TimeUnit.SECONDS);
      }
    }
  }

  private static Admin admin(MilenaCluster cluster) {
    return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
  }

  private static void assertComplete(MilenaCluster cluster) throws Exception {
    try (Admin admin = admin(cluster)) {
      ListOffsetsResultInfo end =
          admin
              .listOffsets(Map.of(PARTITION, OffsetSpec.latest()))
              .partitionResult(PARTITION)
              .get(180, TimeUnit.SECONDS);
      assertEquals(RECORDS, end.offset());
    }
  }

  /** Simulates a reboot of the machine. */
  private void pretendNewBoot(int node) throws Exception {
    Path mark = folder.getRoot().toPath().resolve(node + "/milena.boot");
    assertTrue(Files.exists(mark));
    Files.writeString(mark, "another\n");
  }

  /** Stops 3, which becomes eligible only; then 2, the last in-sync replica. */
  private static void loseBoth(MilenaCluster cluster, boolean cleanly) throws Exception {
    if (cleanly) {
      cluster.stopNode(3);
    } else {
      cluster.killNode(3);
    }
    await(cluster, now -> inSync(now, 2) && now.elr().equals(List.of(3)));
    cluster.killNode(2);
    await(cluster, now -> now.leader() == PartitionImage.NO_LEADER);
  }

  @Test
  public void onlyAReplicaThatKeptItsRecordsLeadsAgain() throws Exception {
    try (MilenaCluster cluster = builder.start()) {
      fill(cluster);
      await(cluster, now -> inSync(now, 2, 3));

      loseBoth(cluster, false);
      cluster.startNode(3);
      assertEquals(3, await(cluster, now -> now.leader() != PartitionImage.NO_LEADER).leader());
      cluster.startNode(2);
      await(cluster, now -> inSync(now, 2, 3));
      assertComplete(cluster);

      loseBoth(cluster, true);
      pretendNewBoot(3);
      cluster.startNode(3);
      assertEquals(3, await(cluster, now -> now.leader() != PartitionImage.NO_LEADER).leader());
      cluster.startNode(2);
      await(cluster, now -> inSync(now, 2, 3));

      loseBoth(cluster, false);
      pretendNewBoot(3);
      cluster.startNode(3);
      // It runs but is no longer eligible, and waits for 2, which is.
      PartitionImage without = await(cluster, now -> now.elr().equals(List.of(2)));
      assertEquals(PartitionImage.NO_LEADER, without.leader());
      cluster.startNode(2);
      assertEquals(2, await(cluster, now -> now.leader() != PartitionImage.NO_LEADER).leader());
      await(cluster, now -> inSync(now, 2, 3));
      assertComplete(cluster);
    }
  }

  @Test
  public void healthShowsWhatAnUncleanElectionKeepsAndTheRequestWaitsForIt() throws Exception {
    try (MilenaCluster cluster = builder.brokers(3).config("min.insync.replicas", "1").start()) {
      try (Admin admin = admin(cluster)) {
        admin
            .createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(2, 3, 4)))))
            .all()
            .get();
      }
      await(cluster, now -> inSync(now, 2, 3, 4));
      cluster.stopNode(3);
      produce(cluster);
      cluster.stopNode(4);
      cluster.stopNode(2);
      cluster.startNode(3);
      cluster.startNode(4);

      Await.until(
          "both logs in the health report",
          () -> {
            String report =
                ToolProcess.milena(
                        "", "cluster", "health", "--bootstrap-server", cluster.bootstrapServers())
                    .output();
            return report.contains("kept-0: waiting for broker 2")
                && report.contains("0 on broker 3, 20 on broker 4");
          });
      try (Admin admin = admin(cluster)) {
        admin.electLeaders(ElectionType.UNCLEAN, Set.of(PARTITION)).all().get();
      }

      assertEquals(4, await(cluster, now -> true).leader());
      assertComplete(cluster);
    }
  }

  @Test
  public void idleReplicasPromiseWhenTheFlushIntervalFallsToOneRecord() throws Exception {
    try (MilenaCluster cluster = builder.config("log.flush.interval.messages", "1000").start();
        Admin admin = admin(cluster)) {
      fill(cluster);
      Await.until(
          "the follower's high watermark",
          () ->
              Files.exists(checkpointOf(3))
                  && Files.readString(checkpointOf(3)).contains("kept 0 " + RECORDS));

      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic()),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("flush.messages", "1"), AlterConfigOp.OpType.SET))))
          .all()
          .get();

      for (int node : List.of(2, 3)) {
        Await.until(
            "the promise of " + node,
            () -> !RunMark.read(checkpointOf(node).getParent()).promise().topics().isEmpty());
      }
    }
  }

  private Path checkpointOf(int node) {
    return folder.getRoot().toPath().resolve(node + "/replication-offset-checkpoint");
  }

  @Test
  public void withFsyncAPowerLossIsOnlyACrash() throws Exception {
    try (Warnings warnings = new Warnings(Controller.class);
        MilenaCluster cluster = builder.config("log.flush.interval.messages", "1").start()) {
      fill(cluster);
      await(cluster, now -> inSync(now, 2, 3));
      loseBoth(cluster, false);
      pretendNewBoot(2);
      pretendNewBoot(3);

      cluster.startNode(3);

      assertEquals(3, await(cluster, now -> now.leader() != PartitionImage.NO_LEADER).leader());
      cluster.startNode(2);
      await(cluster, now -> inSync(now, 2, 3));
      assertComplete(cluster);
      assertEquals(List.of(), warnings.containing("may be lost"));
    }
  }

  @Test
  public void whereNobodyIsEligibleAnyMoreTheLastLeaderAloneGoesOn() throws Exception {
    try (Warnings warnings = new Warnings(Controller.class);
        MilenaCluster cluster = builder.start()) {
      fill(cluster);
      await(cluster, now -> inSync(now, 2, 3));
      loseBoth(cluster, false);
      pretendNewBoot(2);
      pretendNewBoot(3);
      cluster.startNode(3);
      assertTrue(await(cluster, now -> !now.elr().contains(3)).leader() < 0);
      cluster.startNode(2);
      assertEquals(2, await(cluster, now -> now.leader() != PartitionImage.NO_LEADER).leader());
      await(cluster, now -> inSync(now, 2, 3));
      assertComplete(cluster);
      List<String> told = warnings.containing("its last known leader");
      assertEquals("The operator is told: " + told, 1, told.size());
      assertTrue(told.get(0), told.get(0).contains("is led by broker 2"));
      assertTrue(told.get(0), told.get(0).endsWith("since it started: 1."));
    }
  }
}
