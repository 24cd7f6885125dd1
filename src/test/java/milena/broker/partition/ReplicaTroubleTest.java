package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.PartitionReplica.Tick;
import milena.broker.throttle.ReplicationQuota;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.common.config.ThrottleConfig.Windows;
import milena.log.disk.LogDirectory;
import milena.log.segment.DamagedLogException;
import milena.metadata.Permits;
import milena.record.BatchBuilder;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What is no failure of a disk must leave its directory online. */
public class ReplicaTroubleTest extends JUnitSuite {
  private static final LogConfig COMPACTED_AND_EXPIRING =
      TestSettings.topic(
          Map.of(
              "cleanup.policy",
              "compact,delete",
              "internal.segment.bytes",
              1024,
              "retention.ms",
              1_000,
              "file.delete.delay.ms",
              0));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Replicas node;
  private Path partition;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.newFolder("a").toPath());
    partition = node.directory.path().resolve("t-0");
  }

  @After
  public void noDirectoryHasFailed() throws IOException {
    node.close();
    assertEquals(List.of(), node.failed);
  }

  @Test
  public void errorsSayWhetherTheDiskFailed() throws IOException {
    assertTrue(node.files.isDiskFailure(new IOException("No space left on device")));
    assertFalse(
        node.files.isDiskFailure(new FileSystemException("x", null, "Too many open files")));
    assertFalse(node.files.isDiskFailure(new NoSuchFileException("x")));
    assertFalse(node.files.isDiskFailure(new ClosedByInterruptException()));
    assertFalse(node.files.isDiskFailure(new DamagedLogException("x")));

    Files.move(node.directory.path(), folder.getRoot().toPath().resolve("unmounted"));
    Files.createDirectory(node.directory.path());
    assertTrue(node.files.isDiskFailure(new NoSuchFileException("x")));
  }

  @Test
  public void retentionWaitsForARunningCompaction() throws IOException {
    ActorRef<Command> leader = leaderWithSegments(2);
    node.nowMs.addAndGet(2_000);
    appendSegments(leader, 3);
    CountDownLatch disk = holdTheDisk();
    node.host.compactions().ask(node.awaitHandle(0).replica());
    leader.tell(Tick.RETENTION);
    assertEquals(Errors.NONE, append(leader, "small").await().error());
    assertEquals(0, node.view(0).log().logStartOffset());

    disk.countDown();
    await(() -> node.view(0).log().logStartOffset() == 2);
  }

  @Test
  public void aCompactionOfExpiredSegmentsEndsWithoutAnError() throws IOException {
    ActorRef<Command> leader = leaderWithSegments(4);
    CountDownLatch disk = holdTheDisk();
    node.host.compactions().ask(node.awaitHandle(0).replica());
    node.nowMs.addAndGet(2_000);
    leader.tell(Tick.RETENTION);
    append(leader, "x".repeat(900)).await();
    disk.countDown();
    await(() -> node.view(0).log().logStartOffset() == 4);
    assertEquals(Errors.NONE, append(leader, "later").await().error());
  }

  @Test
  public void aMissingSegmentStopsOnlyTheCompaction() throws IOException {
    node.stop(leaderWithSegments(3), true);
    ActorRef<Command> leader = node.leader(0, COMPACTED_AND_EXPIRING);
    Files.delete(partition.resolve("00000000000000000001.log"));
    node.host.compactions().ask(node.awaitHandle(0).replica());
    ReplicaHandle handle = (ReplicaHandle) node.awaitHandle(0);
    await(() -> handle.status().uncompactable());
    assertEquals(Errors.NONE, append(leader, "later").await().error());
  }

  @Test
  public void aReplicaWhoseDirectoryIsGoneLeadsNoMoreAndComesBackAsAFollower() throws IOException {
    ActorRef<Command> leader = leaderWithSegments(1);
    ActorRef<Command> neighbour = node.leader(1, LogConfig.DEFAULT);
    Files.move(partition, folder.getRoot().toPath().resolve("gone"));
    assertEquals(Errors.KAFKA_STORAGE_ERROR, append(leader, "x".repeat(900)).await().error());
    await(node.awaitHandle(0)::isOffline);
    assertFalse("an empty log would truncate its followers", Files.exists(partition));
    assertEquals(Errors.NONE, append(neighbour, "a").await().error());

    leader.tell(
        new BecomeReplica(
            "t",
            Replicas.image(1, 1, 2, List.of(Replicas.SELF, 2), 2),
            COMPACTED_AND_EXPIRING,
            node.directory,
            false));
    leader.tell(Tick.REOPEN);
    await(() -> !node.awaitHandle(0).isOffline());
  }

  @Test
  public void aNameThatIsTooLongForTheDiskFailsOnlyItsReplica() {
    node.spawn(100_000)
        .tell(
            new BecomeReplica(
                "t".repeat(249),
                Replicas.image(0, 0, Replicas.SELF, Replicas.SELF),
                LogConfig.DEFAULT,
                node.directory,
                false));
    assertTrue(node.awaitHandle(100_000).isOffline());
  }

  @Test
  public void theLongestDelaysOfATopicFailNothing() {
    long ages = Long.MAX_VALUE - 1;
    ActorRef<Command> leader =
        node.leader(
            0,
            TestSettings.topic(
                Map.of("flush.ms", ages, "file.delete.delay.ms", ages, "retention.ms", 1)));
    for (int round = 1; round <= 2 * ReplicaRestarts.TRIES_AT_ONCE; round++) {
      assertEquals(Errors.NONE, append(leader, "a").await().error());
      node.nowMs.addAndGet(2);
      leader.tell(Tick.RETENTION);
    }
  }

  @Test
  public void aReplicaWhoseDirectoryIsGoneCanBeDeleted() throws IOException {
    ActorRef<Command> leader = node.leader(0, LogConfig.DEFAULT);
    Files.move(partition, folder.getRoot().toPath().resolve("gone"));
    var probe = node.kit.<Stopped>createTestProbe();
    leader.tell(new Delete(Permits.toDelete(Replicas.TOPIC), probe.getRef()::tell));
    assertTrue(probe.receiveMessage(Duration.ofSeconds(30)).safe());
  }

  @Test
  public void aNewReplicaIsEmptyWhateverLiesUnderItsName() throws IOException {
    node.stop(leaderWithSegments(2), true);
    Files.writeString(
        partition.resolve("partition.metadata"), "version: 0\ntopic_id: " + new Uuid(8, 8) + "\n");
    node.stop(assertBeginsEmpty(), true);
    Files.delete(partition.resolve("partition.metadata"));
    assertBeginsEmpty();
    assertEquals(2, strays(node.directory));
  }

  private ActorRef<Command> assertBeginsEmpty() {
    ActorRef<Command> leader = node.leader(0, LogConfig.DEFAULT);
    assertEquals(0, append(leader, "new").await().baseOffset());
    return leader;
  }

  @Test
  public void aReplicaMovesToADirectoryWithALeftOverOfItsName() throws Exception {
    try (LogDirectory files = LogDirectory.open(folder.newFolder("b").toPath())) {
      Files.writeString(
          Files.createDirectory(files.path().resolve("t-0")).resolve("00000000000000000000.log"),
          "old");
      ReplicaDirectory target = ReplicaDirectory.load(files, new Uuid(1, 2));
      ActorRef<Command> leader = leaderWithSegments(2);
      CompletableFuture<Boolean> moved = new CompletableFuture<>();
      node.kit.spawn(
          ReplicaMove.create(
              new ReplicaMove.Plan(
                  node.awaitHandle(0),
                  target,
                  COMPACTED_AND_EXPIRING,
                  node.host,
                  new ReplicationQuota(new Windows(1, 1), () -> 0),
                  new AtomicBoolean(),
                  moved::complete)));
      assertTrue(moved.get(60, TimeUnit.SECONDS));
      assertEquals(2, append(leader, "later").await().baseOffset());
      assertEquals(1, strays(target));
    }
  }

  private ActorRef<Command> leaderWithSegments(int count) {
    ActorRef<Command> leader = node.leader(0, COMPACTED_AND_EXPIRING);
    appendSegments(leader, count);
    return leader;
  }

  private void appendSegments(ActorRef<Command> leader, int count) {
    for (int i = 0; i < count; i++) {
      assertEquals(Errors.NONE, append(leader, "x".repeat(800)).await().error());
    }
  }

  private Replicas.Response append(ActorRef<Command> leader, String value) {
    byte[] key = ("" + node.view(0).log().logEndOffset()).getBytes();
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE).append(node.nowMs.get(), key, value.getBytes()).build();
    return node.append(leader, 1, batch);
  }

  /** Keeps both blocking threads busy until the latch is opened. */
  private CountDownLatch holdTheDisk() {
    CountDownLatch disk = new CountDownLatch(1);
    for (int i = 0; i < 2; i++) {
      node.blocking.submit(() -> disk.await(60, TimeUnit.SECONDS));
    }
    return disk;
  }

  private static long strays(ReplicaDirectory directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.path())) {
      return files.filter(path -> path.toString().endsWith("-stray")).count();
    }
  }

  private void await(BooleanSupplier condition) {
    node.kit
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(30),
            () -> {
              assertTrue(condition.getAsBoolean());
              return null;
            });
  }
}
