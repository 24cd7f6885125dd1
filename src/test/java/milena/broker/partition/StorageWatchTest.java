package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import milena.broker.integrity.StorageWatch;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import org.apache.kafka.common.compress.Compression;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Damage under a running leader, whose log has a segment for each of its four records. */
public class StorageWatchTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final Problems problems = new Problems(Replicas.SELF);
  private Replicas node;
  private StorageWatch watch;
  private Path log;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.getRoot().toPath());
    ActorRef<PartitionReplica.Command> leader =
        node.leader(0, TestSettings.topic(Map.of("segment.ms", 1L)));
    for (int i = 0; i < 4; i++) {
      node.append(leader, -1, Replicas.batch(node.nowMs.addAndGet(10), "value")).await();
    }
    log = node.directory.path().resolve("t-0");
    restartWatch();
    assertEquals(List.of(), afterTheNextScan());
  }

  @After
  public void end() throws IOException {
    node.close();
  }

  private void restartWatch() {
    watch =
        new StorageWatch(
            node.registry, List.of(node.directory), problems, Duration.ofDays(7).toMillis());
  }

  /** Writes segments of one record of 1 MB each to a partition. */
  private void appendMegabytes(ActorRef<PartitionReplica.Command> leader, int count) {
    for (int i = 0; i < count; i++) {
      node.append(leader, -1, Replicas.batch(node.nowMs.addAndGet(10), "x".repeat(1_000_000)))
          .await();
    }
  }

  private ActorRef<PartitionReplica.Command> largeLeader(int partition, int megabytes) {
    var leader = node.leader(partition, TestSettings.topic(Map.of("segment.ms", 1L)));
    appendMegabytes(leader, megabytes);
    return leader;
  }

  private void corrupt(int partition, long offset) throws IOException {
    Path segment = LogFiles.path(log.resolveSibling("t-" + partition), offset, LogFiles.LOG);
    try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'?'}), file.size() - 2);
    }
  }

  private String reportedAfter(int rounds) {
    for (int round = 0; round < rounds; round++) {
      watch.check(ClusterImage.EMPTY, node.nowMs.get());
    }
    return Problem.encode(problems.all());
  }

  @Test
  public void aRequestedScanWaitsForNoRoutineScan() throws IOException {
    largeLeader(1, 40);
    largeLeader(2, 40);
    corrupt(2, 39);
    node.awaitHandle(2).suspectDamage();
    assertTrue(reportedAfter(5).contains("39 to 39 of t-2 are damaged"));
  }

  @Test
  public void aSegmentIsVerifiedSoonAfterItClosesWhileThePassIsFarBehind() throws IOException {
    var leader = largeLeader(1, 20);
    afterTheNextScan();
    appendMegabytes(leader, 3);
    corrupt(1, 21);
    assertTrue(reportedAfter(35).contains("21 to 21 of t-1 are damaged"));
  }

  @Test
  public void aPassResumesAfterARestart() throws IOException {
    largeLeader(1, 40);
    while (node.directory.scanOffset(node.view(1).name()) < 30) {
      reportedAfter(1);
    }
    corrupt(1, 39);
    restartWatch();
    assertTrue(reportedAfter(3).contains("39 to 39 of t-1 are damaged"));
  }

  private List<Problem> afterTheNextScan() {
    for (int round = 0; round < 40; round++) {
      watch.check(ClusterImage.EMPTY, node.nowMs.get());
    }
    return problems.all();
  }

  private void assertReported(Problem.Kind kind, String text) {
    List<Problem> found = afterTheNextScan();
    assertEquals(List.of(kind), found.stream().map(Problem::kind).toList());
    assertTrue(found.toString(), found.get(0).text().contains(text));
  }

  @Test
  public void reportsAShortenedSegmentUntilItIsRestored() throws IOException {
    Path segment = LogFiles.path(log, 1, LogFiles.LOG);
    byte[] intact = Files.readAllBytes(segment);
    Files.write(segment, new byte[0]);
    assertReported(Problem.Kind.UNREADABLE, "1 to 1 of t-0 are damaged");
    Files.write(segment, intact);
    assertEquals(List.of(), afterTheNextScan());
  }

  @Test
  public void reportsAnAbortThatTheTransactionIndexLacks() throws IOException {
    var leader = node.leader(1, LogConfig.DEFAULT);
    long nowMs = node.nowMs.get();
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE)
            .producer(7, (short) 0, 0)
            .transactional(true)
            .append(nowMs, null, new byte[1])
            .build();
    var guard = node.view(1).log().guard(7, (short) 0, 0, false);
    node.append(leader, -1, batch, new AppendOrigin.Client(guard)).await();
    ByteBuffer marker = new ControlRecord(false, 0).toBatch(7, (short) 0, nowMs);
    node.append(leader, -1, marker, new AppendOrigin.Marker(1)).await();
    node.stop(leader, true);
    Files.delete(LogFiles.path(log.resolveSibling("t-1"), 0, LogFiles.TRANSACTION_INDEX));
    node.leader(1, LogConfig.DEFAULT);
    restartWatch();
    assertReported(Problem.Kind.UNREADABLE, "0 to 1 of t-1 are damaged");
  }

  @Test
  public void reportsAWrongChecksumInTheActiveSegment() throws IOException {
    try (var file =
        FileChannel.open(LogFiles.path(log, 3, LogFiles.LOG), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'?'}), file.size() - 2);
    }
    assertReported(Problem.Kind.UNREADABLE, "3 to 3 of t-0 are damaged");
  }

  @Test
  public void deletesCutOffBatchesOnlyIfTheLogHasTheSameOnes() throws IOException {
    Path same = Files.createFile(LogFiles.path(log, 1, ".2.0.log-stray"));
    Path ofOtherEpoch = Files.createFile(LogFiles.path(log, 2, ".3.7.log-stray"));
    assertReported(Problem.Kind.DATA_AT_RISK, "cut offsets 2 to 3 off t-0");
    assertTrue(Files.notExists(same));
    Files.delete(ofOtherEpoch);
    assertEquals(List.of(), afterTheNextScan());
  }

  @Test
  public void deletesCutOffBatchesBelowTheLogStartAfterAWeek() throws IOException {
    Path expired = Files.createFile(LogFiles.path(log, 0, ".1.7.log-stray"));
    Path retained = Files.createFile(LogFiles.path(log, 1, ".2.7.log-stray"));
    var deleted = node.kit.<PartitionReplica.RecordsDeleted>createTestProbe();
    node.awaitHandle(0)
        .replica()
        .tell(new PartitionReplica.DeleteRecords(2, Long.MAX_VALUE, deleted.ref()::tell));
    deleted.receiveMessage();
    afterTheNextScan();
    assertTrue(Files.exists(expired));

    node.nowMs.addAndGet(Duration.ofDays(8).toMillis());
    afterTheNextScan();
    assertTrue(Files.notExists(expired));
    assertTrue(Files.exists(retained));
  }

  @Test
  public void deletesSetAsideRecordsOnlyIfTheLogHasThemIntact() throws IOException {
    Path replaced = setAside(1);
    Path onlyCopy = setAside(2);
    Files.write(LogFiles.path(log, 2, LogFiles.LOG), new byte[70], StandardOpenOption.WRITE);
    node.nowMs.addAndGet(Duration.ofDays(365).toMillis());
    afterTheNextScan();
    String reported = Problem.encode(afterTheNextScan());
    assertTrue(Files.notExists(replaced));
    assertTrue(Files.exists(onlyCopy));
    assertTrue(reported, reported.contains("may be the only copy: " + onlyCopy + "."));
  }

  @Test
  public void deletesTheEmptyDirectoryThatACrashHasLeft() throws IOException {
    Path empty = Files.createDirectory(log.resolveSibling("t-0.5-truncated"));
    node.nowMs.addAndGet(Duration.ofDays(8).toMillis());
    assertEquals(List.of(), afterTheNextScan());
    assertTrue(Files.notExists(empty));
  }

  @Test
  public void deletesTheOldCopyOfACompactedLogOnceItsReplicaHasMoved() throws IOException {
    Path copy = Files.createDirectory(log.resolveSibling("moved-0.5-truncated"));
    Files.copy(LogFiles.path(log, 1, LogFiles.LOG), LogFiles.path(copy, 1, LogFiles.LOG));
    Files.createFile(copy.resolve("compacted"));
    ClusterImage here = Images.withTopic(Images.brokers(2), "moved", Images.partition(1));
    ClusterImage moved = Images.withTopic(Images.brokers(2), "moved", Images.partition(2));
    LogFiles.writeTopicId(copy, here.topic("moved").id());
    for (ClusterImage image : List.of(here, moved)) {
      assertTrue(Files.exists(copy));
      restartWatch();
      watch.check(image, node.nowMs.get());
    }
    assertTrue(Files.notExists(copy));
  }

  @Test
  public void cutOffBatchesOutliveTheirReplica() throws IOException {
    Files.writeString(LogFiles.path(log, 2, ".3.7.log-stray"), "batches");
    node.directory.markDeleted(node.view(0).name(), node.view(0).id().topicId(), 5);
    Path kept = log.resolveSibling("t-0.5-truncated");
    assertEquals("batches", Files.readString(LogFiles.path(kept, 2, LogFiles.LOG)));
  }

  private Path setAside(long offset) throws IOException {
    Path kept = log.resolveSibling("t-0." + node.nowMs.incrementAndGet() + "-truncated");
    LogFiles.writeTopicId(Files.createDirectory(kept), LogFiles.readTopicId(log));
    Files.copy(LogFiles.path(log, offset, LogFiles.LOG), LogFiles.path(kept, offset, LogFiles.LOG));
    return kept;
  }
}
