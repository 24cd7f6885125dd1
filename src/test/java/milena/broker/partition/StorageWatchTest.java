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
import java.util.List;
import java.util.Map;
import milena.broker.integrity.StorageWatch;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.TestSettings;
import milena.log.disk.LogFiles;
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
    watch = new StorageWatch(node.registry, List.of(node.directory), problems);
    assertEquals(List.of(), afterTheNextScan());
  }

  @After
  public void end() throws IOException {
    node.close();
  }

  private List<Problem> afterTheNextScan() {
    for (int round = 0; round < 40; round++) {
      watch.look();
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
}
