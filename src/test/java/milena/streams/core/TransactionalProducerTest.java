package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;

import java.util.List;
import java.util.Map;
import milena.common.ProducerIdAndEpoch;
import milena.streams.core.TransactionalProducer.AddOffsets;
import milena.streams.core.TransactionalProducer.Ask;
import milena.streams.core.TransactionalProducer.Failed;
import milena.streams.core.TransactionalProducer.Flush;
import milena.streams.core.TransactionalProducer.ForgetCoordinator;
import milena.streams.core.TransactionalProducer.Identity;
import milena.streams.core.TransactionalProducer.Ready;
import milena.streams.core.TransactionalProducer.Step;
import milena.streams.core.TransactionalProducer.Wait;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A transactional producer with a simulated coordinator. */
public class TransactionalProducerTest extends JUnitSuite {
  private static final List<Step> AGAIN = List.of(new Wait(100));
  private static final List<Step> AGAIN_ELSEWHERE = List.of(new ForgetCoordinator(), new Wait(100));

  private final TransactionalProducer producer =
      new TransactionalProducer(new Identity("billing", 60_000, 100, 5_000));

  private static InitProducerIdResponseData identified(Errors error, int epoch) {
    return new InitProducerIdResponseData()
        .setErrorCode(error.code())
        .setProducerId(7)
        .setProducerEpoch((short) epoch);
  }

  private static EndTxnResponseData ended(Errors error, int epoch) {
    return new EndTxnResponseData()
        .setErrorCode(error.code())
        .setProducerId(error == Errors.NONE ? 7 : -1)
        .setProducerEpoch((short) epoch);
  }

  private static List<Step> ready(int epoch) {
    return List.of(new Ready(new ProducerIdAndEpoch(7, (short) epoch)));
  }

  private static List<Step> end(boolean commits, int epoch) {
    return List.of(
        new Ask(
            new EndTxnRequestData()
                .setTransactionalId("billing")
                .setProducerId(7)
                .setProducerEpoch((short) epoch)
                .setCommitted(commits),
            TransactionalProducer.END_VERSION));
  }

  private enum Reached {
    INITIALIZING,
    READY,
    OPEN,
    FLUSHING,
    ADDING_OFFSETS,
    COMMITTING
  }

  /** A new producer in this state, with epoch 3. */
  private static TransactionalProducer in(Reached state) {
    TransactionalProducer some =
        new TransactionalProducer(new Identity("billing", 60_000, 100, 5_000));
    some.start(0);
    if (state.compareTo(Reached.READY) >= 0) {
      some.responded(identified(Errors.NONE, 3), 0);
    }
    if (state.compareTo(Reached.OPEN) >= 0) {
      some.begin();
    }
    if (state.compareTo(Reached.FLUSHING) >= 0) {
      some.commit();
    }
    if (state.compareTo(Reached.ADDING_OFFSETS) >= 0) {
      some.flushed();
    }
    if (state.compareTo(Reached.COMMITTING) >= 0) {
      some.offsetsAdded(0);
    }
    return some;
  }

  private static Throwable failure(List<Step> steps) {
    assertEquals(steps.toString(), 1, steps.size());
    return ((Failed) steps.get(0)).cause();
  }

  @Test
  public void eachTransactionHasItsOwnEpoch() {
    InitProducerIdRequestData init =
        new InitProducerIdRequestData()
            .setTransactionalId("billing")
            .setTransactionTimeoutMs(60_000);
    assertEquals(List.of(new Ask(init, TransactionalProducer.INIT_VERSION)), producer.start(0));
    assertEquals(ready(0), producer.responded(identified(Errors.NONE, 0), 1));
    for (int epoch = 0; epoch < 3; epoch++) {
      producer.begin();
      assertEquals(List.of(new Flush()), producer.commit());
      assertFalse("the records must be acknowledged first", producer.takesRecords());
      assertEquals(List.of(new AddOffsets()), producer.flushed());
      assertEquals(end(true, epoch), producer.offsetsAdded(2));
      assertEquals(ready(epoch + 1), producer.responded(ended(Errors.NONE, epoch + 1), 3));
    }
  }

  @Test
  public void nothingIsSentWithoutATransaction() {
    for (Reached state : List.of(Reached.INITIALIZING, Reached.READY)) {
      assertEquals(List.of(), in(state).commit());
      assertEquals(List.of(), in(state).flushed());
      assertEquals(List.of(), in(state).offsetsAdded(0));
    }
  }

  @Test
  public void transientErrorsAreRetried() {
    Map<Errors, List<Step>> expected =
        Map.of(
            Errors.CONCURRENT_TRANSACTIONS, AGAIN,
            Errors.COORDINATOR_LOAD_IN_PROGRESS, AGAIN,
            Errors.COORDINATOR_NOT_AVAILABLE, AGAIN_ELSEWHERE,
            Errors.NOT_COORDINATOR, AGAIN_ELSEWHERE);
    expected.forEach(
        (error, steps) -> {
          TransactionalProducer starting = in(Reached.INITIALIZING);
          assertEquals(steps, starting.responded(identified(error, -1), 4_999));
          assertEquals(1, starting.waited().size());
          assertEquals(ready(0), starting.responded(identified(Errors.NONE, 0), 4_999));
          TransactionalProducer committing = in(Reached.COMMITTING);
          assertEquals(steps, committing.responded(ended(error, -1), 4_999));
          assertEquals("the same commit again", end(true, 3), committing.waited());
          assertEquals(ready(4), committing.responded(ended(Errors.NONE, 4), 4_999));
        });
  }

  @Test
  public void retriesEndAfterMaxBlock() {
    TransactionalProducer committing = in(Reached.COMMITTING);
    assertEquals(AGAIN_ELSEWHERE, committing.pending(new TimeoutException("lost"), 4_999));
    assertEquals(
        TimeoutException.class,
        failure(committing.pending(new TimeoutException("lost"), 5_000)).getClass());
    assertEquals("it is over", List.of(), committing.responded(ended(Errors.NONE, 4), 5_001));
  }

  @Test
  public void fatalErrorsEndTheProducer() {
    Map<Errors, Class<?>> expected =
        Map.of(
            Errors.PRODUCER_FENCED, ProducerFencedException.class,
            Errors.INVALID_PRODUCER_EPOCH, ProducerFencedException.class,
            Errors.INVALID_PRODUCER_ID_MAPPING, InvalidPidMappingException.class,
            Errors.INVALID_TXN_STATE, InvalidTxnStateException.class,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                TransactionalIdAuthorizationException.class);
    expected.forEach(
        (error, type) ->
            assertEquals(
                type, failure(in(Reached.COMMITTING).responded(ended(error, -1), 0)).getClass()));
  }

  @Test
  public void aFailureAbortsAnOpenTransaction() {
    RuntimeException broken = new IllegalStateException("broken");
    for (Reached state : List.of(Reached.INITIALIZING, Reached.READY)) {
      assertSame("nothing to abort", broken, failure(in(state).fail(broken, 0)));
    }
    for (Reached state : List.of(Reached.OPEN, Reached.FLUSHING, Reached.ADDING_OFFSETS)) {
      TransactionalProducer failing = in(state);
      assertEquals(end(false, 3), failing.fail(broken, 0));
      assertEquals("late acknowledgements change nothing", List.of(), failing.flushed());
      assertEquals(List.of(), failing.offsetsAdded(0));
      assertEquals(AGAIN, failing.responded(ended(Errors.CONCURRENT_TRANSACTIONS, -1), 10));
      assertSame(broken, failure(failing.responded(ended(Errors.NONE, 4), 20)));
    }
  }

  @Test
  public void aCommitInProgressIsFinishedBeforeAFailure() {
    RuntimeException broken = new IllegalStateException("broken");
    TransactionalProducer committing = in(Reached.COMMITTING);
    assertEquals(List.of(), committing.fail(broken, 0));
    assertSame(broken, failure(committing.responded(ended(Errors.NONE, 4), 1)));
  }

  @Test
  public void aFencedProducerSaysSo() {
    ProducerFencedException fenced = new ProducerFencedException("fenced");
    assertSame("an abort would be refused", fenced, failure(in(Reached.OPEN).fail(fenced, 0)));
    TransactionalProducer failing = in(Reached.FLUSHING);
    failing.fail(Errors.INVALID_PRODUCER_EPOCH.exception(), 0);
    assertEquals(
        "only the coordinator knows that it isn't a timeout",
        ProducerFencedException.class,
        failure(failing.responded(ended(Errors.PRODUCER_FENCED, -1), 1)).getClass());
  }
}
