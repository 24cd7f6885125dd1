package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.disk.CommittedEpoch;
import milena.log.disk.LogFiles;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A replica with the offsets 0 to 249 in three segments finds its marker files missing or wrong.
 */
public class FoundLogTest extends JUnitSuite {
  private static final List<String> MARKERS =
      List.of(LogFiles.TIER_MARK, LogFiles.SEGMENT_LIST, LogFiles.LEADER_EPOCHS);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private Path directory;

  @Test
  public void noSetOfMissingMarkersGivesUpRemoteRecords() throws IOException {
    for (int set = 0; set < 1 << MARKERS.size(); set++) {
      write(200);
      deleteMarkers(set);
      try (PartitionLog log = open(TieredLog.config(Map.of()), 0)) {
        assertEquals("0 200 250", TieredLog.extent(log.view()));
        assertEquals(Optional.empty(), log.verdict().incomplete());
      }
    }
  }

  @Test
  public void noSetOfMissingMarkersHidesALostFirstSegment() throws IOException {
    for (int set = 0; set < 1 << MARKERS.size(); set++) {
      write(0);
      deleteMarkers(set);
      Files.delete(LogFiles.path(directory, 0, LogFiles.LOG));
      try (PartitionLog log = open(LogConfig.DEFAULT, 0)) {
        assertEquals(0, log.logStartOffset());
        assertEquals(List.of(new OffsetRange(0, 100)), log.verdict().missing());
        assertTrue(log.verdict().incomplete().isPresent());
      }
    }
  }

  @Test
  public void theConfirmedStartOfRelease07NeitherCountsNorStays() throws IOException {
    write(0);
    Path list = directory.resolve(LogFiles.SEGMENT_LIST);
    String current = Files.readString(list);
    Files.writeString(list, current.replace("0\n3\n0\n", "0\n4\n0\n-1 0 0\n"));
    assertTrue(Files.readString(list).contains("-1 0 0"));
    try (PartitionLog log = open(LogConfig.DEFAULT, 20)) {
      assertEquals(20, log.logStartOffset());
      assertEquals(Optional.empty(), log.verdict().incomplete());
      assertEquals(current, Files.readString(list));
    }
  }

  @Test
  public void aLogIsIncompleteIfItsHighWatermarkWasTakenFromOtherRecords() throws IOException {
    assertFalse(isIncomplete(3));
    assertFalse(isIncomplete(-1));
    assertTrue(isIncomplete(2));
    assertTrue(isIncomplete(4));
  }

  @Test
  public void aLogThatLacksTheLeaderEpochBeforeItsHighWatermarkIsComplete() throws IOException {
    write(200);
    Files.delete(directory.resolve(LogFiles.TIER_MARK));
    Files.delete(directory.resolve(LogFiles.LEADER_EPOCHS));
    ReplicaFacts facts = new ReplicaFacts(200, 3, 5, true, false);
    try (PartitionLog log = open(TieredLog.config(Map.of()), 0, facts)) {
      assertEquals(Optional.empty(), log.verdict().incomplete());
    }
  }

  @Test
  public void aCommittedEpochCountsOnlyForItsTopicAndHighWatermark() {
    long encoded = CommittedEpoch.encode(0, TieredLog.TOPIC, 200);
    assertEquals(0, CommittedEpoch.decode(encoded, TieredLog.TOPIC, 200));
    assertEquals(-1, CommittedEpoch.decode(encoded, TieredLog.TOPIC, 201));
    assertEquals(-1, CommittedEpoch.decode(encoded, new Uuid(12, 345), 200));
  }

  private boolean isIncomplete(int epoch) throws IOException {
    write(0);
    try (PartitionLog log =
        open(LogConfig.DEFAULT, 0, new ReplicaFacts(200, epoch, 5, true, false))) {
      return log.verdict().incomplete().isPresent();
    }
  }

  private void write(long localStart) throws IOException {
    directory = folder.newFolder().toPath();
    try (TieredLog written = new TieredLog(directory)) {
      written.fill(250, 3).retain(localStart).log.flush(NOW);
    }
  }

  private void deleteMarkers(int set) throws IOException {
    for (int i = 0; i < MARKERS.size(); i++) {
      if ((set >> i & 1) != 0) {
        Files.deleteIfExists(directory.resolve(MARKERS.get(i)));
      }
    }
  }

  private PartitionLog open(LogConfig config, long checkpointedStart) throws IOException {
    return open(config, checkpointedStart, new ReplicaFacts(0, -1, 3, true, false));
  }

  private PartitionLog open(LogConfig config, long checkpointedStart, ReplicaFacts facts)
      throws IOException {
    return PartitionLog.open(
        directory,
        new TopicPartition("t", 0),
        TieredLog.TOPIC,
        config,
        new PartitionLog.OpenOptions(0, checkpointedStart, 0, false, Integer.MAX_VALUE),
        Optional.of(facts),
        NOW);
  }
}
