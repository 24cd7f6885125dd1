package milena.broker.partition;

import static milena.broker.partition.Replicas.SELF;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.PartitionReplica.Tick;
import milena.broker.throttle.ReplicationQuota;
import milena.common.OffsetRange;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.common.config.TestSettings;
import milena.common.config.ThrottleConfig.Windows;
import milena.common.config.TierConfig;
import milena.log.TieredHistory;
import milena.log.disk.LogDirectory;
import milena.log.segment.LeaderEpochs;
import milena.metadata.Permits;
import milena.replication.FollowerState;
import milena.replication.SettingsLease;
import milena.testing.ShownMetrics;
import milena.tiering.core.Resumption;
import milena.tiering.runtime.TierThreads;
import milena.tiering.runtime.TierWork;
import milena.tiering.store.BucketSegments;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Leaders with real logs and threads, and a store in memory. Each record has its own segment. */
public class LeaderTierTest extends JUnitSuite {
  private static final String GAUGE = "kafka_server_brokertopicmetrics_remote";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private final HangingObjectStore store = new HangingObjectStore();
  private final Problems problems = new Problems(SELF);
  private final TierThreads threads = new TierThreads(SELF);
  private final TierWork work =
      new TierWork(
          new BucketSegments(store, () -> "cluster"),
          () -> true,
          TestSettings.broker(Map.of()).tier(),
          threads,
          problems);
  private Replicas node;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.newFolder().toPath(), Optional.of(work));
  }

  @After
  public void stop() throws IOException {
    store.gate.complete(null);
    node.close();
    threads.stop();
    assertFalse(store.interrupted);
  }

  private static LogConfig tiered(Object... more) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("remote.storage.enable", true);
    settings.put("internal.segment.bytes", 1024);
    for (int i = 0; i < more.length; i += 2) {
      settings.put((String) more[i], more[i + 1]);
    }
    return TestSettings.topic(settings);
  }

  private ActorRef<Command> leaderOf(int partition, int records, LogConfig config) {
    ActorRef<Command> leader = node.leader(partition, config);
    await(true, () -> node.view(partition).stored().isListed() || store.away);
    for (int i = 0; i < records; i++) {
      append(leader);
    }
    return leader;
  }

  private void append(ActorRef<Command> leader) {
    assertEquals(Errors.NONE, node.append(leader, -1, node.batch("x".repeat(600))).await().error());
  }

  private ActorRef<Command> leaderWithAHungCopy() throws InterruptedException {
    store.gate = new CompletableFuture<>();
    ActorRef<Command> leader = leaderOf(0, 3, tiered());
    leader.tell(Tick.TIER);
    assertTrue(store.hanging.tryAcquire(60, TimeUnit.SECONDS));
    return leader;
  }

  private void endTheHungCopy() throws InterruptedException {
    store.gate.complete(null);
    assertTrue(store.putsEnded.tryAcquire(60, TimeUnit.SECONDS));
  }

  private <T> void await(T expected, Supplier<T> actual) {
    node.kit
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(60),
            Duration.ofMillis(5),
            () -> {
              assertEquals(expected, actual.get());
              return null;
            });
  }

  private void awaitTieredEnd(long offset) {
    await(offset, () -> node.view(0).stored().tieredEnd());
  }

  private double gauge(String name) {
    return ShownMetrics.by(new TierGauges(node.registry))
        .getOrDefault(GAUGE + name + "{topic=\"t\"}", -1.0);
  }

  @Test
  public void oneTickCopiesAllClosedSegmentsAndTheNextLeaderFindsThemWithoutATick() {
    ActorRef<Command> leader = leaderOf(0, 4, tiered());
    leader.tell(Tick.TIER);
    awaitTieredEnd(3);
    await(3.0, () -> gauge("logmetadatacount"));

    leader.tell(
        new BecomeReplica("t", Replicas.image(1, 1, SELF, SELF), tiered(), node.directory, false));
    await(1, () -> node.view(0).leaderEpoch());
    await(3L, () -> node.view(0).stored().settledEnd());
    assertEquals(List.of(0L, 1L, 2L), store.baseOffsets());
  }

  @Test
  public void anIdleSegmentIsRolledAndCopiedAfterSegmentMsOrLocalRetention() {
    List<ActorRef<Command>> leaders =
        List.of(
            leaderOf(0, 1, tiered("segment.ms", 60_000)),
            leaderOf(1, 1, tiered("local.retention.ms", 60_000)));
    node.nowMs.addAndGet(60_001);
    leaders.forEach(leader -> leader.tell(Tick.TIER));
    await(List.of(0L, 0L), store::baseOffsets);
  }

  @Test
  public void whileTheStoreIsAwayWritesGoOnAndNothingExpires() {
    store.away = true;
    ActorRef<Command> leader = leaderOf(0, 3, tiered("retention.bytes", 1000));
    leader.tell(Tick.TIER);
    leader.tell(Tick.RETENTION);
    await(2.0, () -> gauge("copylagsegments"));
    append(leader);
    assertEquals(0, node.view(0).log().logStartOffset());

    store.away = false;
    // No tick follows: the end of the pause is enough.
    await(
        2L,
        () -> {
          node.nowMs.addAndGet(1_000);
          return node.view(0).log().logStartOffset();
        });
    await(List.of(2L), store::baseOffsets);
    leader.tell(Tick.RETENTION);
    await(2, () -> node.view(0).log().segmentCount());
  }

  @Test
  public void aHungCopyHoldsUpNeitherAppendsNorOtherLeadersListsNorADeletion() throws Exception {
    work.change(new TierConfig.Copying(1, 1, Long.MAX_VALUE));
    ActorRef<Command> leader = leaderWithAHungCopy();
    append(leader);
    leaderOf(1, 0, tiered());

    TestProbe<Stopped> probe = node.kit.createTestProbe();
    leader.tell(new PartitionReplica.Delete(Permits.toDelete(Replicas.TOPIC), probe.ref()::tell));
    assertTrue(probe.receiveMessage(Duration.ofSeconds(60)).safe());
    endTheHungCopy();
    assertEquals(List.of(), store.baseOffsets());
  }

  @Test
  public void aStopDoesNotWaitForAHungCopy() throws Exception {
    assertTrue(node.stop(leaderWithAHungCopy(), true).safe());
  }

  @Test
  public void aLeaderThatResignsEndsItsCopyAndShowsNoChain() throws Exception {
    ActorRef<Command> leader = leaderWithAHungCopy();
    leader.tell(
        new BecomeReplica("t", Replicas.image(1, 1, 2, SELF, 2), tiered(), node.directory, false));
    await(false, () -> node.view(0).leading());
    endTheHungCopy();
    assertFalse(node.view(0).stored().isListed());
    assertEquals(List.of(), store.baseOffsets());
    assertEquals(-1, gauge("copylagsegments"), 0);
  }

  @Test
  public void copyingGoesOnAfterAMoveToAnotherDirectory() throws Exception {
    leaderWithAHungCopy();
    try (LogDirectory files = LogDirectory.open(folder.newFolder().toPath())) {
      CompletableFuture<Boolean> moved = new CompletableFuture<>();
      node.kit.spawn(
          ReplicaMove.create(
              new ReplicaMove.Plan(
                  node.awaitHandle(0),
                  ReplicaDirectory.load(files, new Uuid(1, 2)),
                  tiered(),
                  node.host,
                  new ReplicationQuota(new Windows(1, 1), () -> 0),
                  new AtomicBoolean(),
                  moved::complete)));
      assertTrue(moved.get(60, TimeUnit.SECONDS));
      endTheHungCopy();
      awaitTieredEnd(2);
      assertEquals(List.of(), problems.own());
    }
  }

  @Test
  public void aDamagedSegmentIsAProblemUntilItsRecordsAreDeleted() throws IOException {
    ActorRef<Command> leader = leaderOf(0, 4, tiered());
    try (RandomAccessFile segment =
        new RandomAccessFile(
            node.directory.path().resolve("t-0/00000000000000000001.log").toFile(), "rw")) {
      segment.seek(300);
      segment.write('y');
    }
    leader.tell(Tick.TIER);
    await(1, () -> problems.own().size());
    String text = problems.own().get(0).text();
    assertTrue(text, text.contains("t-0") && text.endsWith("records before offset 2."));
    assertEquals(List.of(0L), store.baseOffsets());

    TestProbe<PartitionReplica.RecordsDeleted> probe = node.kit.createTestProbe();
    leader.tell(new PartitionReplica.DeleteRecords(2, Long.MAX_VALUE, probe.ref()::tell));
    await(List.of(2L), store::baseOffsets);
    assertEquals(List.of(), problems.own());
  }

  @Test
  public void aWrongStoreIsOneProblemAndNothingIsWrittenThere() {
    LogConfig config = tiered("local.retention.bytes", 1);
    List<ActorRef<Command>> leaders = List.of(leaderOf(0, 3, config), leaderOf(1, 3, config));
    leaders.forEach(leader -> leader.tell(Tick.TIER));
    await(
        List.of(2L, 2L),
        () -> {
          leaders.forEach(leader -> leader.tell(Tick.RETENTION));
          return List.of(
              node.view(0).log().localStartOffset(), node.view(1).log().localStartOffset());
        });
    Map<String, byte[]> right = Map.copyOf(store.objects);
    store.objects.clear();
    for (ActorRef<Command> leader : leaders) {
      leader.tell(
          new BecomeReplica("t", Replicas.image(1, 1, SELF, SELF), config, node.directory, false));
    }
    await(
        List.of(true),
        () ->
            problems.own().stream()
                .map(each -> each.text().endsWith("1 more partition."))
                .toList());
    assertTrue(problems.own().get(0).text().contains("lacks offsets 0 to 1 of t-"));
    assertEquals(Map.of(), store.objects);
    assertEquals(0, node.view(0).log().logStartOffset());

    store.objects.putAll(right);
    node.nowMs.addAndGet(30_000);
    leaders.forEach(leader -> leader.tell(Tick.TIER));
    await(List.of(), problems::own);
    awaitTieredEnd(2);
  }

  /** Uploads offsets 0 and 1, and then leads with a new disk while the store is away. */
  private ActorRef<Command> leaderWithANewDisk() throws IOException {
    leaderOf(0, 3, tiered()).tell(Tick.TIER);
    awaitTieredEnd(2);
    node.close();
    store.away = true;
    node = new Replicas(folder.newFolder().toPath(), Optional.of(work));
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(
        new BecomeReplica("t", Replicas.image(2, 2, SELF, SELF), tiered(), node.directory, false));
    await(List.of(Problem.Kind.UNREADABLE), this::kinds);
    return leader;
  }

  private List<Problem.Kind> kinds() {
    return problems.own().stream().map(Problem::kind).toList();
  }

  @Test
  public void aLeaderWithANewDiskWaitsForTheStoreEvenAfterARestart() throws IOException {
    ActorRef<Command> first = leaderWithANewDisk();
    node.stop(first, true);
    await(null, () -> node.registry.all().stream().findAny().orElse(null));
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(
        new BecomeReplica("t", Replicas.image(3, 3, SELF, SELF), tiered(), node.directory, false));
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER, node.append(leader, -1, node.batch("x")).await().error());
    assertFalse(node.view(0).leading());

    store.away = false;
    await(
        true,
        () -> {
          node.nowMs.addAndGet(1_000);
          return node.view(0).leading();
        });
    assertEquals(0, node.view(0).log().logStartOffset());
    assertEquals(2 + Resumption.OFFSETS_SKIPPED, node.view(0).highWatermark());
    awaitTieredEnd(2 + Resumption.OFFSETS_SKIPPED);
    assertEquals(List.of(Problem.Kind.DATA_LOSS), kinds());
  }

  @Test
  public void aMirrorWithANewDiskContinuesAtTheRemoteEnd() throws IOException {
    String mirror = new MirrorConfig("old", Uuid.ZERO_UUID, 0, 1).encode();
    Map<String, String> own = Map.of("remote.storage.enable", "true", MirrorConfig.SETTING, mirror);
    LogConfig config = LogConfig.of(own, ConfigLayers.of(Map.of()));
    leaderWithANewDisk().tell(new PartitionReplica.Reconfigure(config));
    await(true, () -> node.view(0).isReadOnly());
    store.away = false;
    await(
        true,
        () -> {
          node.nowMs.addAndGet(1_000);
          return node.view(0).leading();
        });
    assertEquals(2, node.view(0).highWatermark());
  }

  @Test
  public void nothingExpiresWhileTheControllerIsSilent() {
    SettingsLease lease = new SettingsLease();
    node.host.settings().confirmBy(lease);
    LogConfig plain = tiered("remote.storage.enable", false, "retention.bytes", 1000);
    List<ActorRef<Command>> leaders =
        List.of(leaderOf(0, 3, tiered("retention.bytes", 1000)), node.leader(1, plain));
    for (int i = 0; i < 3; i++) {
      append(leaders.get(1));
    }
    Supplier<List<Long>> starts =
        () -> {
          for (ActorRef<Command> leader : leaders) {
            leader.tell(Tick.TIER);
            leader.tell(Tick.RETENTION);
          }
          return List.of(node.view(0).log().logStartOffset(), node.view(1).log().logStartOffset());
        };
    starts.get();
    awaitTieredEnd(2);
    leaders.forEach(this::append); // follows the ticks
    assertEquals(List.of(0L, 0L), starts.get());

    lease.onHeartbeat(node.nowMs.get(), 0, 0, 3_000);
    await(List.of(2L, 2L), starts);
  }

  @Test
  public void aFollowerUploadsTheRecordsOfAGapBeforeItDiscardsItsLog() {
    ActorRef<Command> replica = leaderOf(0, 3, tiered("remote.copy.lag.ms", 3_600_000));
    replica.tell(
        new BecomeReplica("t", Replicas.image(1, 1, 2, SELF, 2), tiered(), node.directory, false));
    TieredHistory at9 = new TieredHistory(0, 9, LeaderEpochs.EMPTY.with(0, 0), List.of());
    ActorRef<FetcherCommand> fetcher = node.kit.<FetcherCommand>createTestProbe().ref();
    await(
        9L,
        () -> {
          // The leader reports the gap until it lists the upload.
          OffsetRange gap = store.baseOffsets().contains(1L) ? null : new OffsetRange(1, 2);
          var moved = new FollowerState.Response(9, 0, null, false, -1, at9, gap);
          replica.tell(
              new PartitionReplica.Fetched(
                  1,
                  3,
                  moved,
                  ByteBuffer.allocate(0),
                  new ResponseMemory(() -> {}),
                  fetcher::tell));
          return node.view(0).log().localStartOffset();
        });
    assertEquals(List.of(1L), store.baseOffsets());
  }

  @Test
  public void aPartitionThatWasAlwaysEmptyDoesNotWaitForTheStore() {
    store.away = true;
    ActorRef<Command> leader = leaderOf(0, 0, tiered());
    leader.tell(
        new BecomeReplica("t", Replicas.image(1, 1, SELF, SELF), tiered(), node.directory, false));
    append(leader);
  }

  @Test
  public void theNextRoleListsOnlyWhenTheLastOnesDeletionHasEnded() throws Exception {
    ActorRef<Command> leader = leaderOf(0, 3, tiered());
    leader.tell(Tick.TIER);
    awaitTieredEnd(2);
    store.gate = new CompletableFuture<>();
    leader.tell(new Reconfigure(tiered("remote.storage.enable", false)));
    assertTrue(store.hanging.tryAcquire(60, TimeUnit.SECONDS));

    leader.tell(
        new BecomeReplica("t", Replicas.image(1, 1, 2, SELF, 2), tiered(), node.directory, false));
    leader.tell(
        new BecomeReplica("t", Replicas.image(2, 2, SELF, SELF), tiered(), node.directory, false));
    append(leader);
    leader.tell(Tick.TIER);
    await(3.0, () -> gauge("copylagsegments"));
    assertFalse(node.view(0).stored().isListed());
    store.gate.complete(null);
    awaitTieredEnd(3);
  }

  @Test
  public void theNextLeaderEmptiesTheStoreAfterTieringIsSwitchedOffAndThenRests() {
    ActorRef<Command> leader = leaderOf(0, 3, tiered());
    leader.tell(Tick.TIER);
    awaitTieredEnd(2);
    LogConfig off = tiered("remote.storage.enable", false, "remote.log.delete.on.disable", true);
    leader.tell(
        new BecomeReplica("t", Replicas.image(1, 1, SELF, SELF), off, node.directory, false));
    await(Map.of(), () -> store.objects);
    await(-1.0, () -> gauge("logmetadatacount"));
    assertEquals(0, node.view(0).log().logStartOffset());

    leader.tell(new Reconfigure(tiered()));
    awaitTieredEnd(2);
  }
}
