package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAccumulator;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.common.config.DeliveryDelay;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.it.fixture.Await;
import milena.log.SegmentGaps;
import milena.log.disk.LogDirectory.Checkpoint;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** Tests DeleteRecords, retention and compaction at a replica. */
public class ReplicaCleanupTest extends ReplicaFixture {
  @Test
  public void recordsAreDeletedUpToTheHighWatermarkAtMost() {
    ActorRef<Command> leader = node.leader(0, DEFAULT);
    node.append(leader, 1, node.batch("a", "b", "c")).await();
    var probe = node.kit.<RecordsDeleted>createTestProbe();
    leader.tell(new DeleteRecords(2, Long.MAX_VALUE, probe.getRef()::tell));
    assertEquals(new RecordsDeleted(Errors.NONE.code(), 2), probe.receiveMessage());
    assertEquals(2, node.view(0).log().logStartOffset());
    leader.tell(new DeleteRecords(4, Long.MAX_VALUE, probe.getRef()::tell));
    assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), probe.receiveMessage().errorCode());
    leader.tell(new DeleteRecords(-1, Long.MAX_VALUE, probe.getRef()::tell));
    assertEquals(new RecordsDeleted(Errors.NONE.code(), 3), probe.receiveMessage());
  }

  @Test
  public void recordsBecomeDueWhileTheBlockingThreadsAreBusy() {
    ActorRef<Command> leader = node.leader(0, TestSettings.topic(Map.of(DeliveryDelay.SETTING, 1)));
    CompletableFuture<Void> disk = new CompletableFuture<>();
    node.blocking.execute(disk::join);
    node.blocking.execute(disk::join);
    try {
      node.append(leader, 1, node.batch("a")).await();
      node.nowMs.addAndGet(1000);
      Await.until("the record is due", () -> node.view(0).due().offset() == 1);
    } finally {
      disk.complete(null);
    }
  }

  @Test
  public void retentionDeletesOldSegments() {
    LogConfig brief =
        TestSettings.topic(
            Map.of(
                "internal.segment.bytes", 1024, "retention.ms", 1000, "file.delete.delay.ms", 0));
    ActorRef<Command> leader = node.leader(0, brief);
    for (int i = 0; i < 20; i++) {
      node.append(leader, 1, node.batch("x".repeat(400))).await();
    }
    node.nowMs.addAndGet(2000);
    node.append(leader, 1, node.batch("new")).await();
    leader.tell(PartitionReplica.Tick.RETENTION);
    AppendResult last = node.append(leader, 1, node.batch("newer")).await();
    assertEquals(21, last.baseOffset());
    assertTrue(last.logStartOffset() > 15);
    assertEquals(last.logStartOffset(), node.view(0).log().logStartOffset());
  }

  @Test
  public void compactionKeepsTheLastValueOfEachKeyWhileAppendsGoOn() throws IOException {
    LogConfig compacted =
        TestSettings.topic(
            Map.of(
                "cleanup.policy",
                "compact",
                "internal.segment.bytes",
                4096,
                "file.delete.delay.ms",
                0));
    ActorRef<Command> leader = node.leader(0, compacted);
    Random random = seeds.random();
    int[] last = new int[10];
    for (int i = 0; i < 600; i++) {
      int key = random.nextInt(10);
      last[key] = i;
      append(leader, "k" + key, i);
      if (i % 100 == 50) {
        node.host.compactions().ask(node.awaitHandle(0).replica());
      }
    }
    var probe = node.kit.createTestProbe();
    probe.awaitAssert(
        () -> {
          node.host.compactions().ask(node.awaitHandle(0).replica());
          assertTrue(node.view(0).log().sizeInBytes() < 3 * 4096);
          return null;
        });
    List<String> values = values(node.view(0), 0);
    for (int key = 0; key < 10; key++) {
      assertTrue(values.contains("k" + key + "=" + last[key]));
    }
    append(leader, "k0", 600);
    assertEquals(601, node.view(0).highWatermark());
  }

  @Test
  public void retentionDeletesManySegmentsOfAnEarlierRunInTurns() {
    LogConfig brief = TestSettings.topic(Map.of("segment.ms", 1, "retention.ms", 1000));
    ActorRef<Command> earlier = node.leader(0, brief);
    for (int i = 0; i < 100; i++) {
      node.append(earlier, 1, Replicas.batch(node.nowMs.addAndGet(10), "old")).await();
    }
    node.nowMs.addAndGet(2000);
    node.append(earlier, 1, node.batch("new")).await();
    node.stop(earlier, true);

    node.leader(0, brief).tell(PartitionReplica.Tick.RETENTION);

    Await.until("all have expired", () -> node.view(0).log().logStartOffset() == 100);
  }

  @Test
  public void aCompactionNeedsTwoSpareSegmentsHoweverLargeTheLogIs() throws IOException {
    int segmentBytes = 20_000;
    LogConfig compacted =
        TestSettings.topic(
            Map.of("cleanup.policy", "compact", "internal.segment.bytes", segmentBytes));
    for (int partition = 0; partition < 2; partition++) {
      ActorRef<Command> leader = node.leader(partition, compacted);
      // Each segment loses a record, so all of them are rewritten.
      for (int i = 0; i < (partition == 0 ? 80 : 800); i++) {
        append(leader, i % 10 == 0 ? "replaced" : i + "k".repeat(500), i);
      }
      PartitionHandle handle = node.awaitHandle(partition);
      Path directory = node.directory.partitionPath(handle.view().name());
      long end = SegmentGaps.segmentStart(handle.view().log(), Long.MAX_VALUE);
      long before = segmentBytesIn(directory);
      LongAccumulator peak = new LongAccumulator(Math::max, 0);
      handle.watch(
          new PartitionHandle.Watcher() {
            @Override
            public void published(PartitionView view) {
              peak.accumulate(segmentBytesIn(directory));
            }

            @Override
            public void stopped() {}
          });

      node.host.compactions().ask(handle.replica());

      Await.until("the compaction ends", () -> isCleanedUpTo(handle, end));
      assertTrue(
          peak + " from " + before, peak.get() > before && peak.get() <= before + 2 * segmentBytes);
    }
  }

  private boolean isCleanedUpTo(PartitionHandle handle, long offset) throws IOException {
    node.directory.writeCheckpoint(Checkpoint.CLEANED_UP_TO);
    return node.directory.saved(Checkpoint.CLEANED_UP_TO, handle.view().name()) == offset;
  }

  private static long segmentBytesIn(Path directory) {
    return Arrays.stream(directory.toFile().listFiles((in, name) -> name.contains(".log")))
        .mapToLong(File::length)
        .sum();
  }

  @Test
  public void replicasTakeTurnsAtCompaction() {
    var first = node.kit.<Command>createTestProbe();
    var second = node.kit.<Command>createTestProbe();
    Recipient<Command> firstReplica = first.getRef()::tell;
    Recipient<Command> secondReplica = second.getRef()::tell;
    CompactionSlots turns = new CompactionSlots(() -> 1);
    turns.ask(firstReplica);
    turns.ask(secondReplica);
    turns.ask(secondReplica);
    first.expectMessage(PartitionReplica.Tick.COMPACT);
    second.expectNoMessage(Duration.ofMillis(10));
    turns.done(secondReplica); // not its turn
    turns.withdraw(firstReplica, true);
    second.expectNoMessage(Duration.ofMillis(10));
    turns.done(firstReplica);
    second.expectMessage(PartitionReplica.Tick.COMPACT);
    turns.ask(firstReplica);
    turns.withdraw(secondReplica, false);
    first.expectMessage(PartitionReplica.Tick.COMPACT);
  }
}
