package milena.chaos;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.record.BatchBuilder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The final comparison of a chaos run notices a replica that has not recovered. */
public class ReplicaFilesTest extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aReplicaMustHaveAllRequiredOffsets() throws IOException {
    assertEquals(0, findings(0, 2, 4).size());
    assertEquals("a hole", 1, findings(0, 4).size());
    assertEquals("an early end", 1, findings(0, 2).size());
    assertEquals("a late start", 1, findings(2, 4).size());
    assertEquals("no segment", 1, findings().size());
  }

  /** Compares a complete replica with one that has these segments of two records each. */
  private List<Finding> findings(long... baseOffsets) throws IOException {
    History history = new History();
    Map<Integer, Path> nodes = new TreeMap<>(Map.of(1, node(0, 2, 4), 2, node(baseOffsets)));
    ReplicaFiles.compare(PARTITION, new ReplicaFiles.Required(0, 6), nodes, history);
    return history.finish();
  }

  private Path node(long... baseOffsets) throws IOException {
    Path data = folder.newFolder().toPath();
    Path log = Files.createDirectory(data.resolve(PARTITION.toString()));
    for (long base : baseOffsets) {
      ByteBuffer batch =
          new BatchBuilder(Compression.NONE)
              .append(1, null, new byte[1])
              .append(1, null, new byte[1])
              .build();
      ByteBuffer bytes = ByteBuffer.allocate(batch.remaining()).put(batch).putLong(0, base);
      Files.write(log.resolve("%020d.log".formatted(base)), bytes.array());
    }
    return data;
  }
}
