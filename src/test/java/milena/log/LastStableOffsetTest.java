package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import milena.log.producer.AppendOutcome;
import milena.record.AbortedTransaction;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What consumers with read_committed may read, and which records of it they skip (KIP-98). */
public class LastStableOffsetTest extends JUnitSuite {
  private static final long NOW = TestBatches.NOW;
  private static final int DAY_MS = 86_400_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private PartitionLog log;

  @Before
  public void open() throws Exception {
    open(PartitionLog.OpenOptions.NEW, 1 << 20);
  }

  @After
  public void close() throws Exception {
    log.close();
  }

  private void open(PartitionLog.OpenOptions options, int segmentBytes) throws Exception {
    log =
        PartitionLog.open(
            folder.getRoot().toPath().resolve("t-0"),
            new TopicPartition("t", 0),
            new Uuid(1, 1),
            CompactionTest.config(segmentBytes, false),
            options,
            NOW);
  }

  private void write(long producerId, int sequence) throws Exception {
    appended(TestBatches.append(log, TestBatches.of(producerId, 0, sequence, true, "v"), 0, NOW));
  }

  private void end(long producerId, boolean committed) throws Exception {
    ByteBuffer marker = new ControlRecord(committed, 1).toBatch(producerId, (short) 0, NOW);
    appended(log.append(marker, 0, new AppendOrigin.Marker(1), NOW));
  }

  private void appended(AppendOutcome outcome) throws Exception {
    assertTrue(outcome.toString(), outcome instanceof AppendOutcome.Appended);
    log.writeStaged();
  }

  @Test
  public void endsBeforeTheOldestOpenTransaction() throws Exception {
    appended(TestBatches.append(log, TestBatches.plain(NOW, "before"), 0, NOW));
    write(7, 0);
    write(8, 0);
    end(8, false);
    assertEquals("the later one is over", 1, log.lastStableOffset(4));
    end(7, true);
    assertEquals(5, log.lastStableOffset(5));
    List<AbortedTransaction> aborted = List.of(new AbortedTransaction(8, 2, 3));
    assertEquals(aborted, log.view().abortedTransactions(0, 5));
    assertEquals(List.of(), log.view().abortedTransactions(4, 5));
    assertEquals(List.of(), log.view().abortedTransactions(0, 2));
  }

  @Test
  public void aTransactionIsOpenUntilItsMarkerIsCommitted() throws Exception {
    write(7, 0);
    end(7, true);
    assertEquals(0, log.lastStableOffset(1));
    assertEquals(2, log.lastStableOffset(2));
  }

  @Test
  public void anAbortedTransactionIsListedInEachOfItsSegments() throws Exception {
    log.close();
    open(PartitionLog.OpenOptions.NEW, 1);
    write(7, 0);
    write(7, 1);
    write(7, 2);
    end(7, false);
    assertEquals(List.of(new AbortedTransaction(7, 0, 3)), log.view().abortedTransactions(1, 2));
  }

  @Test
  public void transactionsAreRecoveredAfterACrash() throws Exception {
    write(7, 0);
    end(7, false);
    write(8, 0);
    log.closeWithoutFlush();
    open(new PartitionLog.OpenOptions(0, 0, 0, false, DAY_MS), 1 << 20);
    assertEquals(2, log.lastStableOffset(3));
    assertEquals(1, log.view().abortedTransactions(0, 3).size());
    end(8, false);
    log.close();
    open(PartitionLog.OpenOptions.NEW, 1 << 20);
    assertEquals(4, log.lastStableOffset(4));
    assertEquals(2, log.view().abortedTransactions(0, 4).size());
  }
}
