package milena.broker.coordinator;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.broker.partition.TestHosts;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.group.GroupConfigs;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.log.disk.LogDirectory;
import milena.metadata.PartitionImage;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Groups on real replicas and files, across restarts of the node. */
public class JournalOnDiskTest extends JUnitSuite {
  private static final int PARTITIONS = 3;
  private static final int GROUPS = 8;
  private static final int TOPICS = 5;
  private static final Uuid TOPIC_ID = new Uuid(5, 5);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  private final Map<String, Long> acknowledged = new HashMap<>();

  @Test
  public void acknowledgedCommitsSurviveRestarts() throws Exception {
    Random random = seeds.random();
    Path path = folder.newFolder("logs").toPath();
    Joined member = null;
    for (int start = 0; start < 4; start++) {
      try (Node node = new Node(path, start + 1, 100_000)) {
        check(node.world);
        if (member != null) {
          assertEquals(
              Errors.NONE,
              node.world
                  .ask(
                      "members",
                      new Heartbeat(member.memberId(), null, member.generation()),
                      HeartbeatAccepted.class)
                  .error());
        } else {
          member = node.world.join("members");
        }
        commitMany(node.world, random);
        check(node.world);
      }
    }
  }

  @Test
  public void aCommitMayBeLargerThanABatch() throws Exception {
    Path path = folder.newFolder("logs").toPath();
    List<OffsetToCommit> offsets = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      offsets.add(new OffsetToCommit(Uuid.ZERO_UUID, "t", i, i, -1, "m".repeat(100)));
    }
    CommitOffsets commit = new CommitOffsets("", null, -1, -1, offsets, true);
    try (Node node = new Node(path, 1, 8 << 20)) {
      OffsetsCommitted committed = node.world.ask("large", commit, OffsetsCommitted.class);
      assertEquals(20_000, committed.partitions().size());
      assertEquals(Set.of(Errors.NONE), Set.copyOf(committed.partitions()));
    }
    try (Node node = new Node(path, 2, 8 << 20)) {
      FetchOffsets all = new FetchOffsets(null, false, null, -1);
      assertEquals(20_000, node.world.ask("large", all, OffsetsFetched.class).offsets().size());
    }
  }

  private void commitMany(CoordinatorWorld world, Random random) throws Exception {
    List<CompletionStage<GroupResponse>> responses = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      String group = "g" + random.nextInt(GROUPS);
      String topic = "t" + random.nextInt(TOPICS);
      CommitOffsets commit =
          new CommitOffsets(
              "",
              null,
              -1,
              -1,
              List.of(new OffsetToCommit(Uuid.ZERO_UUID, topic, 0, i, -1, "m".repeat(50))),
              true);
      responses.add(world.groups().ask(group, commit));
      keys.add(group + "/" + topic);
    }
    for (int i = 0; i < responses.size(); i++) {
      GroupResponse response = responses.get(i).toCompletableFuture().get(30, TimeUnit.SECONDS);
      assertTrue(response.toString(), response instanceof OffsetsCommitted);
      acknowledged.put(keys.get(i), (long) i);
    }
  }

  private void check(CoordinatorWorld world) {
    Map<String, Long> found = new HashMap<>();
    for (int g = 0; g < GROUPS; g++) {
      String group = "g" + g;
      world
          .ask(group, new FetchOffsets(null, false, null, -1), OffsetsFetched.class)
          .offsets()
          .forEach(offset -> found.put(group + "/" + offset.topic(), offset.offset()));
    }
    assertEquals(acknowledged, found);
  }

  /** One run of the node. It ends with a crash: nothing is flushed. */
  private static final class Node implements AutoCloseable {
    private final PartitionRegistry registry = new PartitionRegistry();
    private final ExecutorService blocking = Executors.newFixedThreadPool(2);
    private final LogDirectory files;
    final CoordinatorWorld world;

    Node(Path path, int epoch, int segmentBytes) throws IOException {
      world =
          new CoordinatorWorld(
              GroupConfigs.of(
                  new ClassicConfig(0, 1_000, 60_000, 10, 1_000), GroupConfigs.DEFAULTS.offsets()),
              registry);
      files = LogDirectory.open(path);
      ReplicaDirectory directory = ReplicaDirectory.load(files, new Uuid(1, 1));
      ReplicaHost host =
          TestHosts.alone(
              CoordinatorWorld.NODE, registry, world.clockMs::get, blocking, failed -> {});
      world.makeTopic("t");
      for (int t = 0; t < TOPICS; t++) {
        world.makeTopic("t" + t);
      }
      world.image(TOPIC_ID, PARTITIONS, CoordinatorWorld.NODE, epoch);
      for (int k = 0; k < PARTITIONS; k++) {
        ActorRef<PartitionReplica.Command> replica =
            world.kit().spawn(PartitionReplica.create(new TopicIdPartition(TOPIC_ID, k), host));
        PartitionImage image =
            new PartitionImage(
                List.of(CoordinatorWorld.NODE),
                List.of(Uuid.ZERO_UUID),
                List.of(CoordinatorWorld.NODE),
                List.of(),
                CoordinatorWorld.NODE,
                epoch,
                epoch);
        replica.tell(
            new PartitionReplica.BecomeReplica(
                Topic.GROUP_METADATA_TOPIC_NAME, image, config(segmentBytes), directory, false));
      }
    }

    private static LogConfig config(int segmentBytes) {
      return TestSettings.topic(
          Map.of("internal.segment.bytes", segmentBytes, "cleanup.policy", "compact"));
    }

    @Override
    public void close() throws IOException {
      world.close();
      blocking.shutdownNow();
      files.close();
    }
  }
}
