package milena.backup.restore;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import milena.common.config.LogConfig;
import milena.log.LogCheck;
import milena.log.PartitionLog;
import milena.log.disk.LogFiles;
import milena.record.BatchBuilder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.FileRecords;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class SkippedOffsetsTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aRestoredLogHasNoGapBetweenBatchesAndKeepsItsRecords() throws IOException {
    Path partition = folder.newFolder("t-0").toPath();
    try (PartitionLog log = open(partition)) {
      for (int offset : new int[] {0, 2, 3, 9}) {
        ByteBuffer batch =
            new BatchBuilder(Compression.NONE)
                .baseOffset(offset)
                .leaderEpoch(offset)
                .append(NOW, null, new byte[5_000]) // each gets an index entry
                .build();
        log.appendAsFollower(batch, 9, NOW);
      }
    }

    SkippedOffsets.fill(partition);

    List<String> batches = new ArrayList<>();
    try (FileRecords file =
        FileRecords.open(LogFiles.path(partition, 0, LogFiles.LOG).toFile(), false)) {
      file.batches()
          .forEach(
              each ->
                  batches.add(
                      "%d-%d: %d"
                          .formatted(each.baseOffset(), each.lastOffset(), each.countOrNull())));
    }
    assertEquals(List.of("0-0: 1", "1-1: 0", "2-2: 1", "3-3: 1", "4-8: 0", "9-9: 1"), batches);
    try (PartitionLog log = open(partition)) {
      assertEquals(10, LogCheck.of(log.view(), 3, 1 << 20).nextOffset());
      assertEquals(List.of(), LogCheck.of(log.view(), 0, 1 << 20).flaw().stream().toList());
      assertEquals(3, log.view().epochOfOffset(8));
    }
  }

  private static PartitionLog open(Path partition) throws IOException {
    return PartitionLog.open(
        partition,
        new TopicPartition("t", 0),
        new Uuid(1, 2),
        LogConfig.DEFAULT,
        PartitionLog.OpenOptions.NEW,
        NOW);
  }
}
