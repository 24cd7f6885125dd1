package milena.backup.cli;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.backup.cli.PartitionCopy.Extent;
import milena.metadata.Images;
import milena.metadata.TopicImage;
import milena.record.RecordBatch;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.pcollections.TreePVector;
import org.scalatestplus.junit.JUnitSuite;

public class PartitionCopyTest extends JUnitSuite {
  private static final TopicImage TOPIC =
      new TopicImage(Images.topicId("t"), "t", TreePVector.singleton(Images.partition(1)));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** A restored replica that rolled at a gap between batches would report a lost segment. */
  @Test
  public void batchesCoverTheOffsetsWithoutRecords() throws IOException {
    Path directory = folder.newFolder("t-0").toPath();
    copy(directory, new Extent(0, 1_000_000_001, 1), record(0, 0), record(1_000_000_000, 1));
    copy(directory, new Extent(0, 1_000_000_006, 1), record(1_000_000_005, 1));

    ByteBuffer log =
        ByteBuffer.wrap(Files.readAllBytes(directory.resolve("00000000000000000000.log")));
    List<String> batches = new ArrayList<>();
    for (int at = 0; at < log.limit(); at += RecordBatch.at(log, at).sizeInBytes()) {
      RecordBatch batch = RecordBatch.at(log, at);
      batches.add(batch.baseOffset() + "-" + batch.lastOffset() + ": " + batch.recordCount());
    }
    assertEquals(
        List.of(
            "0-999999999: 1",
            "1000000000-1000000000: 1",
            "1000000001-1000000004: 0",
            "1000000005-1000000005: 1"),
        batches);
  }

  @SafeVarargs
  private static void copy(Path directory, Extent extent, ConsumerRecord<byte[], byte[]>... records)
      throws IOException {
    BackupKey plain = new BackupKey(Optional.empty(), Map.of());
    try (PartitionCopy copy =
        PartitionCopy.open(directory, new TopicPartition("t", 0), TOPIC, plain, true, extent, 1)) {
      for (ConsumerRecord<byte[], byte[]> record : records) {
        copy.add(record);
      }
      copy.finish();
    }
  }

  private static ConsumerRecord<byte[], byte[]> record(long offset, int epoch) {
    return new ConsumerRecord<>(
        "t",
        0,
        offset,
        1,
        TimestampType.CREATE_TIME,
        0,
        1,
        null,
        new byte[1],
        new RecordHeaders(),
        Optional.of(epoch));
  }
}
