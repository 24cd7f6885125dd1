package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;

import java.nio.ByteBuffer;
import milena.common.config.LogConfig;
import milena.log.producer.AppendOutcome;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Which transactional batches and markers a leader's log takes (KIP-98, KIP-890). */
public class TransactionChecksTest extends JUnitSuite {
  private static final long NOW = TestBatches.NOW;
  private static final long PRODUCER = 7;
  private static final String APPENDED = "NONE";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private PartitionLog log;

  @Before
  public void open() throws Exception {
    log =
        PartitionLog.open(
            folder.getRoot().toPath().resolve("t-0"),
            new TopicPartition("t", 0),
            new Uuid(1, 1),
            LogConfig.DEFAULT,
            PartitionLog.OpenOptions.NEW,
            NOW);
  }

  @After
  public void close() throws Exception {
    log.close();
  }

  /** A guard for a client of transaction version 1 or 2. */
  private VerificationGuard guard(int version, int epoch, int sequence) {
    return log.view().guard(PRODUCER, (short) epoch, sequence, version == 2);
  }

  private String append(VerificationGuard guard, int epoch, int sequence) throws Exception {
    ByteBuffer batch = TestBatches.of(PRODUCER, epoch, sequence, true, "v");
    return told(log.append(batch, 0, new AppendOrigin.Client(guard), NOW));
  }

  private String mark(int version, int epoch, int coordinatorEpoch) throws Exception {
    ByteBuffer marker =
        new ControlRecord(false, coordinatorEpoch).toBatch(PRODUCER, (short) epoch, NOW);
    return told(log.append(marker, 0, new AppendOrigin.Marker(version), NOW));
  }

  private static String told(AppendOutcome outcome) {
    return outcome instanceof AppendOutcome.Rejected rejected ? rejected.error().name() : APPENDED;
  }

  @Test
  public void onlyTheFirstBatchOfATransactionIsVerified() throws Exception {
    assertEquals("INVALID_TXN_STATE", append(null, 0, 0));
    VerificationGuard guard = guard(1, 0, 0);
    assertEquals(APPENDED, append(guard, 0, 0));
    assertNull(guard(1, 0, 1));
    assertEquals(APPENDED, append(null, 0, 1));
    assertEquals("the next epoch has another transaction", false, guard(1, 1, 0) == null);
    assertEquals(APPENDED, mark(1, 0, 1));
    assertEquals("INVALID_TXN_STATE", append(guard, 0, 2));
    assertEquals("a repetition is no new transaction", APPENDED, append(null, 0, 1));
  }

  @Test
  public void aResponseFromBeforeTheMarkerOpensNoTransaction() throws Exception {
    VerificationGuard old = guard(1, 0, 0);
    assertEquals(APPENDED, mark(1, 0, 1));
    assertEquals("INVALID_TXN_STATE", append(old, 0, 0));
    VerificationGuard fresh = guard(1, 0, 0);
    assertEquals("INVALID_TXN_STATE", append(old, 0, 0));
    assertEquals(0, log.lastStableOffset(0));
    assertEquals(APPENDED, append(fresh, 0, 0));
  }

  @Test
  public void aLaterBatchWaitsForTheOneThatFailedToVerify() throws Exception {
    guard(1, 0, 0);
    VerificationGuard second = guard(1, 0, 1);
    assertEquals("OUT_OF_ORDER_SEQUENCE_NUMBER", append(second, 0, 1));
    assertEquals(APPENDED, append(guard(1, 0, 0), 0, 0));
    assertEquals(APPENDED, append(second, 0, 1));
  }

  @Test
  public void aNewEpochResetsItsGuard() throws Exception {
    VerificationGuard old = guard(2, 0, 0);
    VerificationGuard next = guard(2, 1, 0);
    assertEquals("INVALID_TXN_STATE", append(old, 0, 0));
    assertEquals(APPENDED, append(next, 1, 0));
    assertNull("the log refuses old epochs by itself", guard(2, 0, 0));
    assertEquals("INVALID_PRODUCER_EPOCH", append(null, 0, 0));
  }

  @Test
  public void withEpochsOfTheirOwnTransactionsBeginAtZero() throws Exception {
    assertEquals("OUT_OF_ORDER_SEQUENCE_NUMBER", append(guard(2, 0, 3), 0, 3));
    assertEquals(APPENDED, append(guard(2, 0, 0), 0, 0));
  }

  /** The client has the next epoch before the marker is here. */
  @Test
  public void aMarkerLeavesTheNextTransactionsGuard() throws Exception {
    append(guard(2, 0, 0), 0, 0);
    VerificationGuard next = guard(2, 1, 0);
    assertEquals(APPENDED, mark(2, 1, 1));
    assertEquals(APPENDED, append(next, 1, 0));
    assertEquals("after the marker, sequence numbers start over", APPENDED, append(null, 1, 1));
  }

  @Test
  public void aLateMarkerDoesNotEndTheNextTransaction() throws Exception {
    append(guard(2, 0, 0), 0, 0);
    assertEquals(APPENDED, mark(2, 1, 1));
    assertEquals("a repetition", APPENDED, mark(2, 1, 1));
    append(guard(2, 1, 0), 1, 0);
    assertEquals("INVALID_PRODUCER_EPOCH", mark(2, 1, 1));
    assertEquals("the second is open", 3, log.lastStableOffset(4));
    assertEquals("an operator may end it", APPENDED, mark(0, 1, 1));
    assertEquals(5, log.lastStableOffset(5));
  }

  @Test
  public void theLargestEpochEndsItsTransactions() throws Exception {
    append(guard(2, Short.MAX_VALUE, 0), Short.MAX_VALUE, 0);
    assertEquals(APPENDED, mark(2, Short.MAX_VALUE, 1));
    assertEquals(2, log.lastStableOffset(2));
  }

  @Test
  public void aDeposedCoordinatorIsFenced() throws Exception {
    append(guard(1, 0, 0), 0, 0);
    assertEquals(APPENDED, mark(1, 0, 5));
    assertEquals("TRANSACTION_COORDINATOR_FENCED", mark(1, 0, 4));
    assertEquals("INVALID_PRODUCER_EPOCH", mark(1, -1, 5));
  }

  @Test
  public void aMarkerFencesAProducerThatTheLogDoesNotKnow() throws Exception {
    assertEquals(APPENDED, mark(1, 4, 1));
    assertEquals("INVALID_PRODUCER_EPOCH", append(guard(1, 3, 0), 3, 0));
    assertEquals(APPENDED, append(guard(1, 5, 0), 5, 0));
  }

  /** The new leader has copied the transaction. */
  @Test
  public void aNewLeaderContinuesAnOpenTransaction() throws Exception {
    copy(TestBatches.of(PRODUCER, 3, 0, true, "v"));
    assertNull(guard(2, 3, 1));
    assertEquals(APPENDED, append(null, 3, 1));
    assertEquals(APPENDED, mark(2, 4, 1));
  }

  /** Retention has deleted the transaction's records, so the new leader copied only its end. */
  @Test
  public void aProducerContinuesAfterALoneMarker() throws Exception {
    copy(new ControlRecord(true, 1).toBatch(PRODUCER, (short) 3, NOW));
    assertEquals(APPENDED, append(guard(1, 3, 17), 3, 17));
    assertEquals("OUT_OF_ORDER_SEQUENCE_NUMBER", append(null, 3, 19));
  }

  private void copy(ByteBuffer batch) throws Exception {
    RecordBatch.at(batch, 0).assign(0, 0);
    assertEquals(APPENDED, told(log.appendAsFollower(batch, 0, NOW)));
  }

  @Test
  public void aGuardOfNoBatchExpires() throws Exception {
    VerificationGuard guard = guard(1, 0, 0);
    log.expireProducers(NOW, 1_000);
    log.expireProducers(NOW + 999, 1_000);
    assertEquals(guard, guard(1, 0, 0));
    log.expireProducers(NOW + 1_000, 1_000);
    assertEquals("INVALID_TXN_STATE", append(guard, 0, 0));
    assertNotNull(guard(1, 0, 0));
  }
}
