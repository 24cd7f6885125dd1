package milena.broker.reconciler;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;
import static org.junit.Assume.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaHost;
import milena.broker.partition.TestHosts;
import milena.common.TopicIdPartition;
import milena.log.disk.DiskSpace;
import milena.log.disk.LogDirectory;
import milena.metadata.BalancerState;
import milena.metadata.BalancerState.Move;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.metadata.placement.DirectoryRoom;
import milena.metadata.placement.MoveGoal;
import milena.record.BatchBuilder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class DirectoryChoiceTest extends JUnitSuite {
  private static final Uuid TOPIC = new Uuid(7, 7);
  private static final Uuid FIRST = new Uuid(1, 1);
  private static final Uuid SECOND = new Uuid(2, 2);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private LogDirectory first;
  private LogDirectory second;
  private final List<TopicEvent> history = new ArrayList<>();
  private List<Path> cordoned = List.of();

  @Before
  public void lock() throws IOException {
    first = LogDirectory.open(folder.newFolder("first").toPath());
    second = LogDirectory.open(folder.newFolder("second").toPath());
  }

  @After
  public void free() throws IOException {
    first.close();
    second.close();
  }

  /** Both have it after a disk fails while the moved replica is deleted there. */
  @Test
  public void usesTheDirectoryThatTheControllerKnowsAndSetsTheOtherDirectoryAside()
      throws IOException {
    hold(first, TOPIC);
    hold(second, TOPIC);
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), SECOND));
    assertEquals(List.of("stray"), directories(first));
    hold(first, TOPIC);
    assertEquals(Optional.of(FIRST), choice(bothDirectories(), FIRST));
    assertEquals(List.of("stray"), directories(second));
  }

  @Test
  public void aCordonedDirectoryKeepsItsReplicasAndGetsNewOnesOnlyAsALastResort()
      throws IOException {
    cordoned = List.of(second.path());
    assertEquals(Optional.of(FIRST), choice(bothDirectories(), SECOND));
    cordoned = List.of(first.path(), second.path());
    assertTrue(choice(bothDirectories(), SECOND).isPresent());
    cordoned = List.of(second.path());
    hold(second, TOPIC);
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), FIRST));
  }

  @Test
  public void deletesADeletedTopicsPartitionOfTheSameName() throws IOException {
    history.add(new TopicEvent.TopicCreated(new Uuid(8, 8), "t", List.of()));
    history.add(new TopicEvent.TopicDeleted(new Uuid(8, 8)));
    hold(first, new Uuid(8, 8));
    hold(second, TOPIC);
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), FIRST));
    assertEquals(List.of(), directories(first));
  }

  @Test
  public void keepsTheDirectoriesOfUnknownTopicsIfTheMetadataWereLost() throws IOException {
    hold(first, new Uuid(8, 8));
    choice(bothDirectories(), FIRST);
    assertEquals(List.of("stray"), directories(first));
  }

  @Test
  public void setsADirectoryWithoutATopicIdAside() throws IOException {
    Files.createDirectory(first.path().resolve("t-0"));
    choice(bothDirectories(), FIRST);
    assertEquals(List.of("stray"), directories(first));
  }

  @Test
  public void keepsADirectoryWhoseTopicIdALossOfPowerHasTorn() throws IOException {
    tear(second);
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), SECOND));
    assertEquals(TOPIC, second.topicIdOf(new TopicPartition("t", 0)));
  }

  @Test
  public void prefersADirectoryWithItsTopicIdToATornOne() throws IOException {
    tear(first);
    hold(second, TOPIC);
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), FIRST));
    assertEquals(List.of("stray"), directories(first));
  }

  @Test
  public void prefersTheLongerOfTwoCopiesToTheOneThatTheControllerKnows() throws IOException {
    hold(first, TOPIC);
    hold(second, TOPIC);
    addRecord(second.path().resolve("t-0"));
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), FIRST));
    assertEquals(List.of("stray"), directories(first));
  }

  @Test
  public void usesTheOnlyReplicaAlthoughItsTopicIdIsMissing() throws IOException {
    addRecord(Files.createDirectory(second.path().resolve("t-0")));
    assertEquals(Optional.of(SECOND), choice(bothDirectories(), SECOND));
    assertEquals(TOPIC, second.topicIdOf(new TopicPartition("t", 0)));
  }

  @Test
  public void keepsTheCopyOfAMoveWhoseSourceIsMissing() throws IOException {
    hold(second, TOPIC);
    Files.move(second.path().resolve("t-0"), second.path().resolve("t-0.abc-future"));
    choice(bothDirectories(), FIRST);
    assertEquals(List.of("stray"), directories(second));
  }

  @Test
  public void deletesAnotherBrokersPartitionOnlyIfItWasMovedFromHere() throws IOException {
    Uuid other = new Uuid(8, 8);
    history.add(new TopicEvent.TopicCreated(other, "u", List.of(placedOn(2, 0))));
    assertEquals("copied from broker 2", List.of("stray"), leftOf(other, 0));
    history.add(new TopicEvent.PartitionChanged(new TopicIdPartition(other, 0), placedOn(1, 1)));
    history.add(new TopicEvent.PartitionChanged(new TopicIdPartition(other, 0), placedOn(2, 2)));
    assertEquals("moved away", List.of("stray"), leftOf(other, 1));
    assertEquals("moved back since", List.of("stray", "stray"), leftOf(other, 3));
  }

  private static PartitionImage placedOn(int broker, int epoch) {
    return new PartitionImage(
        List.of(broker), List.of(FIRST), List.of(broker), List.of(), broker, epoch, epoch);
  }

  /** The directories after a start that finds u-0 with this leader epoch. */
  private List<String> leftOf(Uuid topicId, int leaderEpoch) throws IOException {
    hold(first, topicId);
    Path log = Files.move(first.path().resolve("t-0"), first.path().resolve("u-0"));
    Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n1\n" + leaderEpoch + " 0\n");
    choice(bothDirectories(), FIRST);
    return directories(first);
  }

  private static void addRecord(Path log) throws IOException {
    ByteBuffer batch = new BatchBuilder(Compression.NONE).append(0, null, new byte[1]).build();
    Files.write(log.resolve("00000000000000000000.log"), Utils.toArray(batch));
  }

  private static void tear(LogDirectory directory) throws IOException {
    Path partition = Files.createDirectory(directory.path().resolve("t-0"));
    Files.createFile(partition.resolve("partition.metadata"));
  }

  @Test
  public void aNewReplicaGoesWhereTheFewestAreWhateverTheControllerSays() throws IOException {
    List<ReplicaDirectory> directories = bothDirectories();
    directories.get(1).replicaAdded();
    assertEquals(Optional.of(FIRST), choice(directories, SECOND));
  }

  @Test
  public void aManualMoveAvoidsTheDirectoryOfARunningCopy() throws IOException {
    assertEquals(List.of(FIRST, SECOND, SECOND), choicesOfCopies(false));
  }

  @Test
  public void theBalancersMovesGoWhereItExpectsThem() throws IOException {
    assertEquals(List.of(FIRST, FIRST, FIRST), choicesOfCopies(true));
  }

  /** Two copies start together on one disk, and a third starts when the second is in sync. */
  private List<Uuid> choicesOfCopies(boolean byBalancer) throws IOException {
    List<ReplicaDirectory> directories = bothDirectories();
    directories.get(1).replicaAdded();
    directories.forEach(each -> each.space().measure());
    DiskSpace.Usage disk = directories.get(0).space().usage().orElseThrow();
    assumeTrue(new DirectoryRoom(disk.totalBytes(), disk.freeBytes(), 0).roomBytes() > 0);
    DirectoryChoice choice =
        new DirectoryChoice(
            directories,
            TestHosts.alone(1, new PartitionRegistry(), () -> 0, Runnable::run, failed -> {}));
    PartitionImage moving = movingHere(List.of(2), 0);
    ClusterImage image =
        ClusterImage.EMPTY.apply(
            new TopicEvent.TopicCreated(TOPIC, "t", List.of(moving, moving, moving)));
    List<TopicIdPartition> ids =
        Stream.of(0, 1, 2).map(index -> new TopicIdPartition(TOPIC, index)).toList();
    for (TopicIdPartition id : byBalancer ? ids : List.<TopicIdPartition>of()) {
      BalancerState state = BalancerState.of(image);
      Move move = new Move(MoveGoal.BYTES, moving.replicas());
      image =
          image.apply(
              HiddenConfig.BALANCER.replacedBy(state.withMoves(state.moves().plus(id, move))));
    }
    List<Uuid> chosen = new ArrayList<>();
    for (TopicIdPartition id : ids) {
      choice.onImage(image);
      TopicPartition name = new TopicPartition("t", id.partition());
      chosen.add(choice.of(id, name, moving, cordoned, any -> false).orElseThrow().id());
      if (id.partition() == 1) {
        image = image.apply(new TopicEvent.PartitionChanged(id, movingHere(List.of(2, 1), 1)));
      }
    }
    return chosen;
  }

  private static PartitionImage movingHere(List<Integer> isr, int epoch) {
    var adding = new PartitionImage.Reassignment(List.of(1), List.of());
    return new PartitionImage(
        List.of(2, 1), List.of(FIRST, FIRST), isr, List.of(), 2, 2, 0, epoch, adding);
  }

  /** What stands after the last dash in the names of its folders. */
  private static List<String> directories(LogDirectory directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.path())) {
      return files
          .filter(Files::isDirectory)
          .map(path -> path.toString().replaceAll(".*-", ""))
          .toList();
    }
  }

  /** A new, empty replica could lead, and the followers would truncate their logs. */
  @Test
  public void doesNotRecreateAReplicaThatAnUnreadableDirectoryMayHold() throws IOException {
    List<ReplicaDirectory> directories =
        List.of(
            ReplicaDirectory.load(first, FIRST),
            ReplicaDirectory.failed(second.path(), new IOException("on purpose")));
    assertEquals(Optional.of(ReplicaDirectory.UNKNOWN), choice(directories, SECOND));
    for (Uuid elsewhere : List.of(FIRST, Uuid.ZERO_UUID)) {
      assertEquals(Optional.of(FIRST), choice(directories, elsewhere));
    }
  }

  private List<ReplicaDirectory> bothDirectories() throws IOException {
    return List.of(ReplicaDirectory.load(first, FIRST), ReplicaDirectory.load(second, SECOND));
  }

  private static void hold(LogDirectory directory, Uuid topicId) throws IOException {
    Path partition = Files.createDirectory(directory.path().resolve("t-0"));
    Files.writeString(
        partition.resolve("partition.metadata"), "version: 0\ntopic_id: " + topicId + "\n");
  }

  /** The id of the chosen directory. */
  private Optional<Uuid> choice(List<ReplicaDirectory> directories, Uuid known) {
    ReplicaHost host =
        TestHosts.alone(1, new PartitionRegistry(), () -> 0, Runnable::run, failed -> {});
    PartitionImage image =
        new PartitionImage(List.of(1), List.of(known), List.of(1), List.of(), 1, 0, 0);
    DirectoryChoice choice = new DirectoryChoice(directories, host);
    choice
        .onDisk()
        .sortOut(
            ClusterImage.EMPTY
                .applyAll(history)
                .apply(new TopicEvent.TopicCreated(TOPIC, "t", List.of(image))));
    return choice
        .of(
            new TopicIdPartition(TOPIC, 0),
            new TopicPartition("t", 0),
            image,
            cordoned,
            any -> false)
        .map(ReplicaDirectory::id);
  }
}
