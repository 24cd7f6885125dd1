package milena.broker.partition;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import milena.common.config.LogConfig;
import milena.log.LogSlice;
import milena.log.PartitionLog;
import milena.log.TieredLog;
import milena.record.AppendOrigin;
import milena.record.RecordBatches;
import org.apache.kafka.common.TopicPartition;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class LogCopyTest extends JUnitSuite {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final int STEPS_MAX = 20;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private PartitionLog source;
  private LogCopy copy;

  @Before
  public void open() throws IOException {
    source = log();
    copy = new LogCopy(log());
  }

  @After
  public void close() throws IOException {
    source.close();
    copy.log().close();
  }

  private PartitionLog log() throws IOException {
    return PartitionLog.open(
        folder.newFolder().toPath().resolve("t-0"),
        new TopicPartition("t", 0),
        Replicas.TOPIC,
        LogConfig.DEFAULT,
        PartitionLog.OpenOptions.NEW,
        NOW_MS);
  }

  @Test
  public void copiesPresentAndNewRecords() throws IOException {
    append(0, "a", "b");
    catchUp();
    append(0, "c");
    append(3, "d");
    assertSame();
  }

  @Test
  public void copiesALimitedAmountInOneStep() throws IOException {
    byte[] large = new byte[LogCopy.STEP_BYTES / 4];
    Arrays.fill(large, (byte) 'x');
    for (int i = 0; i < 8; i++) {
      append(0, new String(large));
    }
    assertFalse(copy.step(source.view(), NOW_MS));
    assertTrue(copy.log().logEndOffset() < 8);
    assertSame();
  }

  @Test
  public void isTruncatedWhereTheSourceWas() throws IOException {
    append(0, "a");
    append(1, "b");
    append(1, "c");
    catchUp();
    source.truncateTo(1);
    append(2, "B");
    append(2, "C");
    append(2, "D");
    assertSame();
  }

  @Test
  public void startsWhereTheSourceStarts() throws IOException {
    append(0, "a");
    catchUp();
    source.truncateFullyAndStartAt(40);
    append(5, "b");
    assertSame();
  }

  @Test
  public void startsWithTheBatchThatHasTheSourcesLogStart() throws IOException {
    append(0, "a");
    catchUp();
    append(0, "b", "c", "d");
    source.raiseLogStart(3);
    assertSame();
    append(1, "e", "f");
    source.raiseLogStart(5);
    assertSame();
  }

  @Test
  public void ignoresCopiedRecordsBelowTheSourcesLogStart() throws IOException {
    append(0, "a", "b");
    catchUp();
    source.truncateTo(0);
    append(1, "A", "B", "C");
    source.raiseLogStart(2);
    assertSame();
  }

  @Test
  public void beginsBehindTheStoreWhereTheSourceDoes() throws IOException {
    try (TieredLog tiered = new TieredLog(folder.newFolder().toPath())) {
      source.close();
      source = tiered.fill(30, 1).fill(250, 2).retain(200).log;
      catchUp();
      assertEquals("0 200 250", TieredLog.extent(copy.log().view()));
      assertEquals(source.view().epochs(), copy.log().view().epochs());
      assertEquals(25, copy.log().view().activeProducers().size());

      source.truncateFullyAndStartAt(0);
      tiered.fill(30, 1).fill(250, 2);
      catchUp();
      assertEquals("0 0 250", TieredLog.extent(copy.log().view()));
    }
  }

  private void append(int epoch, String... values) throws IOException {
    source.append(Replicas.batch(NOW_MS, values), epoch, AppendOrigin.CLIENT, NOW_MS);
    source.writeStaged();
  }

  private void catchUp() throws IOException {
    int steps = 0;
    while (!copy.step(source.view(), NOW_MS)) {
      assertTrue("The copy makes no progress", ++steps < STEPS_MAX);
    }
  }

  private void assertSame() throws IOException {
    catchUp();
    assertEquals(source.logStartOffset(), copy.log().logStartOffset());
    assertEquals(source.logEndOffset(), copy.log().logEndOffset());
    assertEquals(source.latestEpoch(), copy.log().latestEpoch());
    assertEquals(batchesOf(source), batchesOf(copy.log()));
  }

  private static String batchesOf(PartitionLog log) throws IOException {
    StringBuilder told = new StringBuilder();
    long from = log.logStartOffset();
    try (LogSlice slice = log.view().read(from, log.logEndOffset(), Integer.MAX_VALUE, true)) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      while (bytes.hasRemaining()) {
        slice.channel().read(bytes, slice.position() + bytes.position());
      }
      var batches = new RecordBatches();
      batches.wrap(bytes.flip());
      while (batches.next()) {
        told.append(batches.batch().baseOffset()).append(':').append(batches.batch().lastOffset());
        told.append(batches.batch().partitionLeaderEpoch()).append(' ');
      }
    }
    return told.toString();
  }
}
