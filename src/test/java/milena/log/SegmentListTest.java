package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import milena.common.config.TestSettings;
import milena.log.disk.LogFiles;
import milena.record.AppendOrigin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The log has four segments with three batches each. It is killed before any checkpoint. */
public class SegmentListTest extends JUnitSuite {
  private static final long NOW = 1_700_000_000_000L;
  private static final Map<String, Object> PLAIN = Map.of("segment.ms", 1L);
  private static final Map<String, Object> COMPACTED =
      Map.of("segment.ms", 1L, "cleanup.policy", "compact");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Map<String, Object> settings;
  private PartitionLog log;

  @After
  public void close() {
    if (log != null) {
      log.closeWithoutFlush();
    }
  }

  @Test
  public void deletedFirstSegmentsDoNotRaiseTheLogStart() throws IOException {
    write(PLAIN);
    Files.delete(segment(0));
    Files.delete(segment(3));
    assertAfterKill(0, 0);
    assertAfterKill(0, 0);
  }

  @Test
  public void findsADeletedSegmentOfACompactedLog() throws IOException {
    write(COMPACTED);
    Files.delete(segment(6));
    assertAfterKill(0, 6);
    Files.delete(segment(0));
    assertAfterKill(0, 0);
  }

  @Test
  public void findsAShortenedSegmentOfACompactedLog() throws IOException {
    write(COMPACTED);
    byte[] bytes = Files.readAllBytes(segment(3));
    Files.write(segment(3), Arrays.copyOf(bytes, bytes.length / 3));
    assertAfterKill(0, 4);
  }

  @Test
  public void aDeletedTierMarkIsWrittenAgain() throws IOException {
    write(Map.of("segment.ms", 1L, "remote.storage.enable", true, "local.retention.bytes", 0L));
    RetentionPlan plan = log.cleanup().planRetention(NOW, 12, 6);
    log.cleanup().prepare(plan, NOW);
    log.flush(NOW);
    log.cleanup().delete(plan, NOW).erase();
    Files.delete(file(LogFiles.TIER_MARK));
    assertAfterKill(0, -1);
    assertEquals(6, log.localStartOffset());

    log.leaveTier();
    assertAfterKill(6, -1);
  }

  @Test
  public void whatTheBrokerDeletesIsNotMissing() throws IOException {
    write(PLAIN);
    log.raiseLogStart(4);
    log.cleanup().delete(log.cleanup().planRetention(NOW, 12, -1), NOW).erase();
    assertAfterKill(3, -1);

    log.truncateTo(5);
    append(5, 12, 100);
    log.roll(NOW);
    assertAfterKill(3, -1);

    log.truncateFullyAndStartAt(20);
    assertAfterKill(20, -1);
  }

  @Test
  public void compactedSegmentsReplaceTheirSourcesInTheList() throws IOException {
    Path directory = folder.getRoot().toPath();
    try (KeyedLog keyed = new KeyedLog(directory, new Uuid(1, 2))) {
      for (int i = 0; i < 4; i++) {
        keyed.put("a=" + i);
        keyed.log.roll(NOW);
      }
      keyed.log.flush(NOW);
      keyed.compact();
      assertFalse(Files.exists(segment(1)));
      keyed.restart();
      assertEquals(-1, SegmentGapsTest.firstMissing(keyed.log));
      Files.delete(segment(0));
      keyed.restart();
      assertEquals(0, SegmentGapsTest.firstMissing(keyed.log));
    }
  }

  @Test
  public void aLogWithoutAValidListGetsOne() throws IOException {
    write(PLAIN);
    Files.delete(file(LogFiles.SEGMENT_LIST));
    Files.delete(segment(0));
    assertAfterKill(3, -1);
    Files.write(file(LogFiles.SEGMENT_LIST), new byte[20]);
    Files.delete(segment(3));
    assertAfterKill(6, -1);
    Files.delete(segment(6));
    assertAfterKill(6, 6);
  }

  private void write(Map<String, Object> topic) throws IOException {
    settings = topic;
    open(0);
    for (int base = 0; base < 12; base += 3) {
      append(base, base + 3, base);
    }
    log.flush(NOW);
  }

  private void append(int from, int to, long afterMs) throws IOException {
    for (int i = from; i < to; i++) {
      log.append(TestBatches.plain(NOW + afterMs, "x"), 5, AppendOrigin.CLIENT, NOW);
    }
    log.writeStaged();
  }

  private void assertAfterKill(long logStart, long missing) throws IOException {
    log.closeWithoutFlush();
    open(log.recoveryPoint());
    assertEquals(logStart, log.logStartOffset());
    assertEquals(missing, SegmentGapsTest.firstMissing(log));
  }

  private void open(long recoveryPoint) throws IOException {
    log =
        PartitionLog.open(
            folder.getRoot().toPath(),
            new TopicPartition("orders", 0),
            new Uuid(1, 2),
            TestSettings.topic(settings),
            new PartitionLog.OpenOptions(recoveryPoint, 0, 0, false, 86_400_000),
            NOW);
  }

  private Path file(String name) {
    return folder.getRoot().toPath().resolve(name);
  }

  private Path segment(long base) {
    return file(LogFiles.name(base, LogFiles.LOG));
  }
}
