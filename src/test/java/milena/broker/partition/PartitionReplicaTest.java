package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.DeadLetter;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.Replicas.Response;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.group.sharemembers.ShareAssignor.Reader;
import milena.it.fixture.Await;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.metadata.BrokerEvent;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.Permits;
import milena.metadata.RecoveryEntries;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.replication.FollowerPosition;
import milena.replication.FollowerState;
import milena.replication.SettingsLease;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Tests appends, leadership changes, shutdown and deletion at a replica. */
public class PartitionReplicaTest extends ReplicaFixture {
  @Test
  public void appendsAreVisibleWhenAcknowledged() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    for (int acks : new int[] {1, -1, 0}) {
      Response response = node.append(leader, acks, node.batch("a" + acks, "b" + acks));
      AppendResult result = response.await();
      assertEquals(Errors.NONE, result.error());
      assertEquals(List.of("released", "completed"), response.calls());
      PartitionView view = node.view(0);
      assertTrue(view.leading());
      assertEquals(result.baseOffset() + 2, view.highWatermark());
      assertEquals(result.baseOffset() + 2, view.lastStableOffset());
    }
    assertEquals(List.of("a1", "b1", "a-1", "b-1", "a0", "b0"), values(node.view(0), 0));
    assertEquals(List.of("b-1", "a0", "b0"), values(node.view(0), 3).subList(1, 4));
  }

  @Test
  public void aLeaderThatIsMovedAwayAcknowledgesNothingThatItsSuccessorLacks() {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    List<Integer> both = List.of(1, 2);
    List<Uuid> directories = List.of(Uuid.ZERO_UUID, Uuid.ZERO_UUID);
    var move = new PartitionImage.Reassignment(List.of(2), List.of(1));
    leader.tell(
        become(new PartitionImage(both, directories, both, List.of(), 1, 1, 0, 1, move), DEFAULT));

    Response response = node.append(leader, 1, node.batch("a"));
    Await.until("the record is written", () -> node.view(0).log().logEndOffset() == 1);
    leader.tell(become(Replicas.image(1, 2, 2, both, 2), DEFAULT));

    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, response.await().error());
  }

  /** It may have been paused and replaced, or only the controllers and a follower are down. */
  @Test
  public void aLeaderWithoutALeaseWaitsAMomentForItsFollowersButThenAcknowledges() {
    SettingsLease lease = new SettingsLease();
    lease.onHeartbeat(node.nowMs.get(), 0, 0, 3_000);
    node.host.settings().confirmBy(lease);
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(become(Replicas.image(0, 0, 1, 1, 2), DEFAULT));
    node.nowMs.addAndGet(4_000);

    long beganNanos = System.nanoTime();
    assertEquals(Errors.NONE, node.append(leader, 1, node.batch("a")).await().error());
    assertTrue(System.nanoTime() - beganNanos >= Duration.ofSeconds(1).toNanos());
  }

  /** The producer would bump its epoch, and the successor would append its retry a second time. */
  @Test
  public void aLeaderWithoutALeaseReportsNoGapInTheSequenceNumbers() {
    SettingsLease lease = new SettingsLease();
    lease.onHeartbeat(node.nowMs.get(), 0, 0, 3_000);
    node.host.settings().confirmBy(lease);
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    assertEquals(Errors.NONE, node.append(leader, -1, sequenced(0)).await().error());
    assertEquals(
        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, node.append(leader, -1, sequenced(9)).await().error());
    node.nowMs.addAndGet(4_000);
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER, node.append(leader, -1, sequenced(9)).await().error());
    assertEquals(Errors.NONE, node.append(leader, -1, sequenced(1)).await().error());
  }

  private ByteBuffer sequenced(int sequence) {
    return new BatchBuilder(Compression.NONE)
        .producer(7, (short) 0, sequence)
        .append(node.nowMs.get(), null, new byte[1])
        .build();
  }

  @Test
  public void aTruncationLowersTheRecoveryPoint() throws IOException {
    ActorRef<Command> replica = node.leader(0, TestSettings.topic(Map.of("flush.messages", 1)));
    for (int i = 0; i < 3; i++) {
      node.append(replica, -1, node.batch("v" + i)).await();
    }
    TopicPartition name = new TopicPartition("t", 0);
    node.directory.note(Checkpoint.RECOVERY_POINT, name, 3);
    node.directory.writeCheckpoint(Checkpoint.RECOVERY_POINT);
    // Only an unclean election lets committed records go.
    RecoveryEntries unclean = RecoveryEntries.NONE.with("UNCLEAN", List.of(1));
    ClusterImage cluster =
        ClusterImage.EMPTY.apply(HiddenConfig.recovery(Replicas.id(0)).replacedBy(unclean));
    node.host.replication().connect(null, null, () -> cluster);
    replica.tell(become(Replicas.image(1, 1, 2, 1, 2), DEFAULT));
    var fetcher = node.kit.<FetcherCommand>createTestProbe();
    replica.tell(
        new PartitionReplica.Fetched(
            1,
            3,
            new FollowerState.Response(1, 0, new OffsetAndEpoch(1, 0), false),
            ByteBuffer.allocate(0),
            new ResponseMemory(() -> {}),
            fetcher.ref()::tell));
    assertEquals(1, fetcher.expectMessageClass(Position.class).offset());
    // The answer to another message shows that this one was handled.
    node.append(replica, 1, node.batch("refused")).await();
    assertEquals(1L, (long) node.files.readCheckpoint(Checkpoint.RECOVERY_POINT).get(name));
  }

  /** Otherwise the next crash would make the log look like an older copy, and so lose elections. */
  @Test
  public void aTruncationBelowTheLogStartLowersTheHighWatermarkAsFar() throws IOException {
    ActorRef<Command> replica = node.leader(0, DEFAULT);
    for (int i = 0; i < 3; i++) {
      node.append(replica, -1, node.batch("v" + i)).await();
    }
    TestProbe<PartitionReplica.RecordsDeleted> deleted = node.kit.createTestProbe();
    replica.tell(new PartitionReplica.DeleteRecords(2, Long.MAX_VALUE, deleted.ref()::tell));
    deleted.receiveMessage();
    TopicPartition name = new TopicPartition("t", 0);
    node.directory.note(Checkpoint.HIGH_WATERMARK, name, 3);
    node.directory.writeCheckpoint(Checkpoint.HIGH_WATERMARK);
    RecoveryEntries unclean = RecoveryEntries.NONE.with("UNCLEAN", List.of(1));
    ClusterImage cluster =
        ClusterImage.EMPTY.apply(HiddenConfig.recovery(Replicas.id(0)).replacedBy(unclean));
    node.host.replication().connect(null, null, () -> cluster);
    replica.tell(become(Replicas.image(1, 1, 2, 1, 2), DEFAULT));
    var fetcher = node.kit.<FetcherCommand>createTestProbe();
    replica.tell(
        new PartitionReplica.Fetched(
            1,
            3,
            new FollowerState.Response(1, 0, new OffsetAndEpoch(1, 0), false),
            ByteBuffer.allocate(0),
            new ResponseMemory(() -> {}),
            fetcher.ref()::tell));
    assertEquals(1, fetcher.expectMessageClass(Position.class).offset());
    assertEquals(1L, (long) node.files.readCheckpoint(Checkpoint.HIGH_WATERMARK).get(name));
  }

  /** As under a controller of an earlier release, which never takes it out of the ELR. */
  @Test
  public void anIncompleteReplicaMayLeadOnceItsLeaderHasTakenItIntoTheIsr() {
    ActorRef<Command> replica = node.spawn(0);
    List<Uuid> directories = List.of(Uuid.ZERO_UUID, Uuid.ZERO_UUID);
    PartitionImage eligible =
        new PartitionImage(List.of(1, 2), directories, List.of(2), List.of(1), 2, 1, 1);
    replica.tell(new PartitionReplica.BecomeReplica("t", eligible, DEFAULT, node.directory, true));
    replica.tell(become(Replicas.image(1, 2, 2, 1, 2), DEFAULT));
    replica.tell(become(Replicas.image(2, 3, 1, 1, 2), DEFAULT));
    assertEquals(Errors.NONE, node.append(replica, 1, node.batch("a")).await().error());
  }

  @Test
  public void appendsKeepTheirOrderAndShareWrites() {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    List<PartitionView> published = Collections.synchronizedList(new ArrayList<>());
    node.registry
        .find(Replicas.id(0))
        .watch(
            new PartitionHandle.Watcher() {
              @Override
              public void published(PartitionView view) {
                published.add(view);
              }

              @Override
              public void stopped() {}
            });
    List<Response> responses = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      responses.add(node.append(leader, i % 3 - 1, node.batch("v" + i)));
    }
    for (int i = 0; i < 1000; i++) {
      assertEquals(i, responses.get(i).await().baseOffset());
    }
    assertEquals(1000, node.view(0).highWatermark());
    long last = 0;
    for (PartitionView view : published) {
      assertTrue(view.highWatermark() >= last);
      last = view.highWatermark();
    }
    assertTrue(published.size() + " writes", published.size() < 900);
  }

  @Test
  public void rejections() {
    LogConfig strict = TestSettings.topic(Map.of("max.message.bytes", 100));
    ActorRef<Command> leader = node.leader(0, strict);
    assertEquals(
        Errors.MESSAGE_TOO_LARGE,
        node.append(leader, -1, node.batch("x".repeat(100))).await().error());
    ByteBuffer corrupt = node.batch("y");
    corrupt.put(65, (byte) 99);
    assertEquals(Errors.CORRUPT_MESSAGE, node.append(leader, 1, corrupt).await().error());
    ByteBuffer late = Replicas.batch(node.nowMs.get() + 4_000_000, "z");
    AppendResult rejected = node.append(leader, 1, late).await();
    assertEquals(Errors.INVALID_TIMESTAMP, rejected.error());
    assertEquals(1, rejected.recordErrors().size());
    assertEquals(0, rejected.recordErrors().get(0).index());
    Duration wait = Duration.ofSeconds(30);
    assertEquals(Errors.NONE, node.append(leader, 1, node.batch("0"), 0, wait).await().error());
    assertEquals(
        Errors.UNKNOWN_LEADER_EPOCH,
        node.append(leader, 1, node.batch("1"), 1, wait).await().error());
    assertEquals(1, node.view(0).highWatermark());
  }

  @Test
  public void onlyALeaderAppends() {
    ActorRef<Command> replica = node.spawn(0);
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER, node.append(replica, 1, node.batch("a")).await().error());
    replica.tell(become(Replicas.image(4, 9, 2, 1, 2), DEFAULT));
    node.awaitHandle(0);
    assertFalse(node.view(0).leading());
    assertEquals(2, node.view(0).leaderId());
    assertEquals(
        Errors.NOT_LEADER_OR_FOLLOWER, node.append(replica, 1, node.batch("a")).await().error());
    replica.tell(become(Replicas.image(5, 10, 1, 1), DEFAULT));
    assertEquals(Errors.NONE, node.append(replica, 1, node.batch("a")).await().error());
    replica.tell(become(Replicas.image(4, 9, 2, 1, 2), DEFAULT)); // outdated
    assertEquals(1, node.append(replica, 1, node.batch("a")).await().baseOffset());
    assertEquals(5, node.view(0).log().epochOfOffset(1));
    assertEquals(
        Errors.FENCED_LEADER_EPOCH,
        node.append(replica, 1, node.batch("a"), 4, Duration.ZERO).await().error());
  }

  @Test
  public void aLeaderPublishesWhetherAClientWaitsForItsFollowers() {
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(become(Replicas.image(0, 0, 1, 1, 2), DEFAULT));
    node.append(leader, 1, node.batch("for nobody")).await();
    assertFalse(node.view(0).awaited());

    Reader reader = new Reader();
    PartitionHandle handle = node.registry.find(Replicas.id(0));
    handle.watch(reader);
    node.append(leader, 1, node.batch("for a reader")).await();
    assertTrue(node.view(0).awaited());
    handle.unwatch(reader);

    Response all = node.append(leader, -1, node.batch("for its producer"));
    node.append(leader, 1, node.batch("behind it")).await();
    assertTrue(node.view(0).awaited());
    leader.tell(new PartitionReplica.FollowerFetched(2, 0, 0, 4, 0));
    all.await();
    node.append(leader, 1, node.batch("for nobody")).await();
    assertFalse(node.view(0).awaited());
  }

  @Test
  public void aLeaderPublishesWhichFollowerHasDeletedMore() {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a", "b", "c")).await();
    leader.tell(become(Replicas.image(0, 1, Replicas.SELF, Replicas.SELF, 2, 3), DEFAULT));
    leader.tell(new PartitionReplica.FollowerFetched(2, 1, 0, 3, 2));
    leader.tell(new PartitionReplica.FollowerFetched(3, 1, 0, 3, 0));
    node.append(leader, 1, node.batch("d")).await();
    assertTrue(node.awaitHandle(0).isDeletedAt(2, 1));
    assertFalse(node.awaitHandle(0).isDeletedAt(2, 2));
    assertFalse(node.awaitHandle(0).isDeletedAt(3, 1));
  }

  @Test
  public void aTransactionEndsWhenItsMarkerIsCommitted() {
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(become(Replicas.image(0, 0, 1, 1, 2), DEFAULT));
    PartitionHandle handle = node.awaitHandle(0);
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE)
            .producer(7, (short) 0, 0)
            .transactional(true)
            .append(node.nowMs.get(), null, "a".getBytes())
            .build();
    AppendOrigin verified =
        new AppendOrigin.Client(handle.view().log().guard(7, (short) 0, 0, true));
    assertEquals(Errors.NONE, node.append(leader, 1, batch, verified).await().error());
    ByteBuffer marker = new ControlRecord(true, 0).toBatch(7, (short) 1, node.nowMs.get());
    Response ended = node.append(leader, -1, marker, new AppendOrigin.Marker(2));
    leader.tell(new PartitionReplica.FollowerFetched(2, 0, 0, 1, 0));
    node.append(leader, 1, node.batch("after it")).await();
    assertEquals(1, handle.view().highWatermark());
    assertEquals(0, handle.view().lastStableOffset());
    leader.tell(new PartitionReplica.FollowerFetched(2, 0, 0, 2, 0));
    assertEquals(1, ended.await().baseOffset());
    assertEquals(2, handle.view().lastStableOffset());
  }

  @Test
  public void aNewReplicaRejectsATransactionsWrongFirstSequenceAsAnOlderOneDoes() {
    ActorRef<Command> leader = node.spawn(0);
    leader.tell(become(Replicas.image(0, 0, 1, 1), DEFAULT));
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE)
            .producer(7, (short) 0, 1)
            .transactional(true)
            .append(node.nowMs.get(), null, "a".getBytes())
            .build();
    AppendOrigin verified =
        new AppendOrigin.Client(node.awaitHandle(0).view().log().guard(7, (short) 0, 1, true));
    assertEquals(
        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
        node.append(leader, 1, batch, verified).await().error());
  }

  @Test
  public void rejectsAppendsWithTooFewInSync() {
    ActorRef<Command> replica = node.spawn(0);
    LogConfig two = TestSettings.topic(Map.of("min.insync.replicas", 2));
    replica.tell(become(Replicas.image(0, 0, 1, List.of(1, 2), 1), two));
    assertEquals(
        Errors.NOT_ENOUGH_REPLICAS, node.append(replica, -1, node.batch("a")).await().error());
    assertEquals(Errors.NONE, node.append(replica, 1, node.batch("a")).await().error());
    assertEquals(0, node.view(0).highWatermark());
    replica.tell(new Reconfigure(DEFAULT));
    assertEquals(Errors.NONE, node.append(replica, -1, node.batch("a")).await().error());
    assertEquals(2, node.view(0).highWatermark());
  }

  @Test
  public void anIdleLeaderIsLeftAloneUntilTheBrokerOfItsFollowerIsBack() {
    ClusterImage up = Images.brokers(2);
    var cluster =
        new AtomicReference<>(up.apply(new BrokerEvent.BrokerStateChanged(2, 102, true, false)));
    TestProbe<LeaderProposal> proposals = node.kit.createTestProbe();
    node.host.replication().connect(null, proposals.ref()::tell, cluster::get);
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(become(Replicas.image(0, 0, 1, List.of(1, 2), 1), DEFAULT));
    replica.tell(new PartitionReplica.FollowerFetched(2, 102, 0, 0, 0));
    var followers = new CompletableFuture<List<FollowerPosition>>();
    replica.tell(new PartitionReplica.DescribeFollowers(followers));
    assertEquals(0, followers.join().get(0).end());
    assertFalse(node.awaitHandle(0).awaitsFollowers());
    proposals.expectNoMessage(Duration.ZERO);

    cluster.set(up);
    new UpkeepTasks(node.host, node.directory).run(UpkeepTasks.Task.LAG);
    assertEquals(Replicas.id(0), proposals.receiveMessage().id());
  }

  @Test
  public void aDeletionStopsWaitingForAFollowerOutsideTheIsrWhenItsBrokerIsFenced() {
    ClusterImage up = Images.brokers(2);
    var cluster = new AtomicReference<>(up);
    node.host.replication().connect(null, null, cluster::get);
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(become(Replicas.image(0, 0, 1, List.of(1, 2), 1), DEFAULT));
    node.append(replica, -1, node.batch("a")).await();
    TestProbe<PartitionReplica.RecordsDeleted> replies = node.kit.createTestProbe();
    replica.tell(new PartitionReplica.DeleteRecords(1, Long.MAX_VALUE, replies.ref()::tell));
    replies.expectNoMessage();

    cluster.set(up.apply(new BrokerEvent.BrokerStateChanged(2, 102, true, false)));
    new UpkeepTasks(node.host, node.directory).run(UpkeepTasks.Task.LAG);
    replies.expectMessage(new PartitionReplica.RecordsDeleted(Errors.NONE.code(), 1));
  }

  @Test
  public void aProposedFollowerStillCountsAfterARestart() {
    ClusterImage cluster = Images.brokers(2);
    node.host.replication().connect(null, null, () -> cluster);
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(become(Replicas.image(0, 0, 1, List.of(1, 2), 1), DEFAULT));
    replica.tell(new PartitionReplica.FollowerFetched(2, 102, 0, 0, 0)); // this leads to a proposal
    assertEquals(Errors.NONE, node.append(replica, 1, node.batch("a")).await().error());
    assertEquals(0, node.view(0).highWatermark());
    replica.tell(new Reconfigure(null));
    Response response = node.append(replica, 1, node.batch("b"));
    while (response.await().error() == Errors.NOT_LEADER_OR_FOLLOWER) {
      response = node.append(replica, 1, node.batch("b"));
    }
    assertEquals(1, response.await().baseOffset());
    assertEquals(0, node.view(0).highWatermark());
    replica.tell(new PartitionReplica.FollowerFetched(2, 102, 0, 2, 0));
    assertEquals(2, node.append(replica, 1, node.batch("c")).await().baseOffset());
    assertEquals(2, node.view(0).highWatermark());
  }

  @Test
  public void reportsATimeoutWhenRecordsAreNotCommittedInTime() {
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(become(Replicas.image(0, 0, 1, 1, 2), DEFAULT));
    Response inTime = node.append(replica, -1, node.batch("a"), -1, Duration.ofSeconds(60));
    Response late = node.append(replica, -1, node.batch("b"), -1, Duration.ofMillis(50));
    assertEquals(Errors.REQUEST_TIMED_OUT, late.await().error());
    assertFalse(inTime.result.isDone());
    assertEquals(0, node.view(0).highWatermark());
    replica.tell(become(Replicas.image(0, 1, 1, 1), DEFAULT)); // the other has left the ISR
    assertEquals(0, inTime.await().baseOffset());
    assertEquals(2, node.view(0).highWatermark());
  }

  @Test
  public void aDeposedLeaderFailsItsPendingAppends() {
    ActorRef<Command> replica = node.spawn(0);
    replica.tell(become(Replicas.image(0, 0, 1, 1, 2), DEFAULT));
    Response waiting = node.append(replica, -1, node.batch("a"));
    replica.tell(become(Replicas.image(1, 1, 2, 1, 2), DEFAULT));
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, waiting.await().error());
    assertEquals(List.of("released", "completed"), waiting.calls());
  }

  @Test
  public void flushesEveryMessageIfAsked() {
    LogConfig flushed = TestSettings.topic(Map.of("flush.messages", 1));
    ActorRef<Command> leader = node.leader(0, flushed);
    List<Response> responses = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      responses.add(node.append(leader, i % 2 == 0 ? 1 : -1, node.batch("v" + i)));
    }
    for (int i = 0; i < 200; i++) {
      assertEquals(i, responses.get(i).await().baseOffset());
      ReplicaHandle hosted = (ReplicaHandle) node.registry.find(Replicas.id(0));
      assertTrue(hosted.status().recoveryPoint() > i);
    }
    assertEquals(200, node.view(0).highWatermark());
  }

  @Test
  public void aShorterFlushIntervalAppliesToWrittenRecords() {
    ActorRef<Command> leader = node.leader(0, TestSettings.topic(Map.of("flush.ms", 3_600_000)));
    node.append(leader, 1, node.batch("a")).await();
    leader.tell(new PartitionReplica.Reconfigure(TestSettings.topic(Map.of("flush.ms", 10))));
    awaitRecoveryPoint(1);
  }

  @Test
  public void theFlushIntervalCoversRecordsWrittenDuringAFlush() {
    ActorRef<Command> leader = node.leader(0, TestSettings.topic(Map.of("flush.ms", 0)));
    CountDownLatch disk = new CountDownLatch(1);
    for (int i = 0; i < 2; i++) {
      node.blocking.execute(() -> awaitQuietly(disk));
    }
    try {
      node.append(leader, 1, node.batch("a")).await();
      node.append(leader, 1, node.batch("b")).await();
    } finally {
      disk.countDown();
    }
    awaitRecoveryPoint(2);
  }

  private void awaitRecoveryPoint(long offset) {
    node.kit
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(20),
            () -> {
              assertEquals(
                  offset,
                  ((ReplicaHandle) node.registry.find(Replicas.id(0))).status().recoveryPoint());
              return null;
            });
  }

  @Test
  public void aFollowerFetchesOnlyAfterARequiredFlush() {
    LogConfig flushed = TestSettings.topic(Map.of("flush.messages", 1));
    ActorRef<Command> replica = node.leader(0, flushed);
    replica.tell(become(Replicas.image(1, 1, 2, 1, 2), flushed));
    var fetcher = node.kit.<FetcherCommand>createTestProbe();
    for (int offset = 0; offset < 50; offset++) {
      ByteBuffer batch = node.batch("v").putLong(0, offset).putInt(12, 1); // in leader epoch 1
      var response = new FollowerState.Response(offset, 0, null, false);
      replica.tell(
          new PartitionReplica.Fetched(
              1, offset, response, batch, new ResponseMemory(() -> {}), fetcher.ref()::tell));
      assertEquals(offset + 1, fetcher.expectMessageClass(Position.class).offset());
      assertEquals(
          offset + 1,
          ((ReplicaHandle) node.registry.find(Replicas.id(0))).status().recoveryPoint());
    }
  }

  @Test
  public void aNewRoleWaitsForARequiredFlush() {
    var fetchers = node.kit.<FetcherCommand>createTestProbe();
    node.host.replication().connect(fetchers.ref()::tell, null, () -> ClusterImage.EMPTY);
    LogConfig flushed = TestSettings.topic(Map.of("flush.messages", 1));
    ActorRef<Command> replica = node.leader(0, flushed);
    CountDownLatch disk = new CountDownLatch(1);
    for (int i = 0; i < 2; i++) {
      node.blocking.execute(() -> awaitQuietly(disk));
    }
    try {
      node.append(replica, -1, node.batch("a"));
      replica.tell(become(Replicas.image(1, 1, 2, 1, 2), flushed));
      replica.tell(become(Replicas.image(2, 2, 1, 1), flushed));
      // It stops following without having fetched, which would acknowledge the record.
      fetchers.expectMessageClass(FetcherCommand.Unfollow.class);
      fetchers.awaitAssert(
          () -> {
            assertEquals(2, node.view(0).leaderEpoch());
            return null;
          });
      assertEquals(1, node.view(0).log().logEndOffset());
      assertEquals(0, node.view(0).highWatermark());
    } finally {
      disk.countDown();
    }
    assertEquals(1, node.append(replica, -1, node.batch("b")).await().baseOffset());
  }

  @Test
  public void aCleanStopKeepsEverything() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a", "b")).await();
    CountDownLatch told = new CountDownLatch(1);
    node.registry
        .find(Replicas.id(0))
        .watch(
            new PartitionHandle.Watcher() {
              @Override
              public void published(PartitionView view) {}

              @Override
              public void stopped() {
                told.countDown();
              }
            });
    Stopped stopped = node.stop(leader, true);
    assertTrue(stopped.safe());
    assertNull(node.registry.find(Replicas.id(0)));
    assertEquals(0, told.getCount());
    leader = node.leader(0, DEFAULT);
    assertEquals(2, node.view(0).highWatermark());
    assertEquals(List.of("a", "b"), values(node.view(0), 0));
    assertEquals(2, node.append(leader, 1, node.batch("c")).await().baseOffset());
  }

  @Test
  public void aKilledReplicaKeepsItsWrittenRecords() throws IOException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a", "b")).await();
    node.stop(leader, false);
    node.leader(0, DEFAULT);
    assertEquals(List.of("a", "b"), values(node.view(0), 0));
    assertEquals(2, node.view(0).highWatermark());
  }

  @Test
  public void deletedReplicasLeaveNothing() throws IOException, InterruptedException {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a")).await();
    assertTrue(Files.exists(node.directory.path().resolve("t-0")));
    var probe = node.kit.<Stopped>createTestProbe();
    leader.tell(new Delete(Permits.toDelete(Replicas.TOPIC), probe.getRef()::tell));
    assertTrue(probe.receiveMessage().safe());
    probe.expectTerminated(leader, Duration.ofSeconds(30));
    assertFalse(Files.exists(node.directory.path().resolve("t-0")));
    node.blocking.shutdown();
    assertTrue(node.blocking.awaitTermination(60, TimeUnit.SECONDS));
    try (var files = Files.list(node.directory.path())) {
      assertEquals(List.of(), files.filter(Files::isDirectory).toList());
    }
  }

  @Test
  public void aDeletionWaitsForARunningFlush() throws InterruptedException {
    LogConfig flushed = TestSettings.topic(Map.of("flush.messages", 1));
    ActorRef<Command> leader = node.leader(0, flushed);
    CountDownLatch disk = new CountDownLatch(1);
    for (int i = 0; i < 2; i++) {
      node.blocking.execute(() -> awaitQuietly(disk));
    }
    Response response = node.append(leader, 1, node.batch("a"));
    node.kit
        .createTestProbe()
        .awaitAssert(
            () -> {
              assertEquals(1, node.view(0).log().logEndOffset());
              return null;
            });
    var probe = node.kit.<Stopped>createTestProbe();
    leader.tell(new Delete(Permits.toDelete(Replicas.TOPIC), probe.getRef()::tell));
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, response.await().error());
    assertTrue(Files.exists(node.directory.path().resolve("t-0")));
    disk.countDown();
    assertTrue(probe.receiveMessage().safe());
    assertFalse(Files.exists(node.directory.path().resolve("t-0")));
  }

  @Test
  public void appendsThatComeAfterTheEndAreRejected() {
    ActorRef<DeadLetter> late = node.kit.spawn(LateAppends.create());
    Response subscribed = new Response();
    akka.actor.ActorRef any = Adapter.toClassic(late);
    late.tell(
        new DeadLetter(
            new Append(node.batch("a"), (short) 1, AppendOrigin.CLIENT, -1, 0, subscribed),
            any,
            any));
    subscribed.await();
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    leader.tell(new Delete(Permits.toDelete(Replicas.TOPIC), node.kit.system().ignoreRef()::tell));
    Response response = node.append(leader, 1, node.batch("a"));
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, response.await().error());
    assertEquals(List.of("released", "completed"), response.calls());
  }

  @Test
  public void agreesWithAListUnderRandomOperations() throws IOException {
    Random random = seeds.random();
    LogConfig small =
        TestSettings.topic(
            Map.of(
                "internal.segment.bytes",
                2048,
                "flush.messages",
                random.nextBoolean() ? 7 : Long.MAX_VALUE));
    List<String> expected = new ArrayList<>();
    ActorRef<Command> leader = node.leader(0, small);
    for (int round = 0; round < 30; round++) {
      List<Response> responses = new ArrayList<>();
      for (int i = random.nextInt(40); i > 0; i--) {
        String[] values = new String[1 + random.nextInt(4)];
        for (int v = 0; v < values.length; v++) {
          values[v] = "v" + (expected.size() + v) + "x".repeat(random.nextInt(50));
        }
        expected.addAll(List.of(values));
        responses.add(node.append(leader, random.nextBoolean() ? 1 : -1, node.batch(values)));
      }
      responses.forEach(response -> assertEquals(Errors.NONE, response.await().error()));
      if (random.nextInt(4) == 0) {
        node.stop(leader, random.nextBoolean());
        leader = node.leader(0, small);
      }
      assertEquals(expected.size(), node.view(0).highWatermark());
      assertEquals(expected, values(node.view(0), 0));
    }
  }
}
