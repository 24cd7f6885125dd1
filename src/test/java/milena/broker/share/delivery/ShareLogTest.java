package milena.broker.share.delivery;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.partition.FilePartition;
import milena.broker.reading.TieredReplica;
import milena.common.TopicIdPartition;
import milena.share.deadletter.DeadLetterBatch;
import milena.share.deadletter.DeadLetterWrite;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Dead letters for records at the edges of the log. */
public class ShareLogTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final FilePartition partition =
      new FilePartition(new TopicIdPartition(new Uuid(1, 1), 0), "jobs");
  private final ShareLog log = new ShareLog(partition, Time.SYSTEM);

  @After
  public void nothingStaysOpen() throws Exception {
    assertEquals(0, partition.openSlices.get());
    partition.close();
  }

  /** The sizes of the letters' values. */
  private List<Integer> letters(long first, long last) throws IOException {
    return letters(log, first, last);
  }

  private static List<Integer> letters(ShareLog log, long first, long last) throws IOException {
    var dead = List.of(new DeadRecords(first, last, 1, true));
    DeadLetterBatch batch =
        log.deadLetters(
            new DeadLetterWrite(dead, DeadLetterWrite.Form.MANY, 7, (short) 0, 0),
            new DeadLetterBatch.Format("workers", log.partition(), true, false, 10_000));
    List<Integer> sizes = new ArrayList<>();
    MemoryRecords.readableRecords(batch.build())
        .records()
        .forEach(each -> sizes.add(each.valueSize()));
    return sizes;
  }

  @Test
  public void recordsThatLeftTheLogGetLettersWithoutContent() throws IOException {
    partition.append("a").append("bb").append("ccc").startsAt(1);
    assertEquals(List.of(-1, 2, 3, -1), letters(0, 3));
  }

  @Test
  public void lettersWaitForTheirRecordsFromTheStore() throws IOException {
    try (TieredReplica tiered =
        new TieredReplica(folder.getRoot().toPath(), new Uuid(1, 1), 2, 10)) {
      ShareLog stored = new ShareLog(tiered.write(5).move().start().handle, Time.SYSTEM);
      Assert.assertThrows(IOException.class, () -> letters(stored, 1, 4));
      assertEquals(List.of(10, 10, 10, 10), tiered.await(any -> letters(stored, 1, 4)));
    }
  }

  @Test
  public void aNewLeaderWaitsUntilItKnowsThatTheRecordsAreCommitted() throws IOException {
    partition.append("a").write("bb", 1).publish(1, 1);
    Assert.assertThrows(IOException.class, () -> letters(0, 1));
    partition.publish(2, 2);
    assertEquals(List.of(1, 2), letters(0, 1));
  }
}
