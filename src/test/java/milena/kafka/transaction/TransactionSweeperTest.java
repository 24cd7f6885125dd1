package milena.kafka.transaction;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.common.ProducerIdAndEpoch;
import milena.common.config.BrokerConfig;
import milena.testing.CombinedNode;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TransactionSweeperTest extends JUnitSuite {
  private final ActorTestKit kit = ActorTestKit.create("sweeper");
  private final TestProbe<Object> probe = kit.createTestProbe();
  private final StoredTransactions coordinators = new StoredTransactions();

  @Before
  public void start() {
    BrokerConfig config =
        CombinedNode.config(
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=10",
            "transaction.remove.expired.transaction.cleanup.interval.ms=10");
    kit.spawn(
        TransactionSweeper.create(
            coordinators.access(), config.transactions(), () -> coordinators.nowMs));
  }

  @After
  public void stop() {
    kit.shutdownTestKit();
  }

  @Test
  public void transactionsPastTheirTimeOutAreAborted() {
    ProducerIdAndEpoch producer = open("slow");
    coordinators.nowMs += StoredTransactions.TIMEOUT_MS;
    open("quick");
    coordinators.nowMs++;
    await(TransactionState.PREPARE_ABORT, "slow");
    assertEquals(producer.producerEpoch() + 1, coordinators.producer("slow").producerEpoch());
    assertEquals(TransactionState.ONGOING, coordinators.get("quick").state());
  }

  @Test
  public void idsThatNobodyUsesAreForgotten() {
    for (int i = 0; i < 2_500; i++) {
      coordinators.init("idle-" + i);
    }
    coordinators.nowMs += TimeUnit.DAYS.toMillis(7) - 1;
    coordinators.init("used");
    coordinators.nowMs++;
    probe.awaitAssert(
        () -> {
          assertEquals(1, coordinators.list().size());
          return null;
        });
    assertNull(coordinators.get("idle-0"));
    assertEquals(TransactionState.EMPTY, coordinators.get("used").state());
  }

  private ProducerIdAndEpoch open(String id) {
    ProducerIdAndEpoch producer = coordinators.init(id);
    coordinators.ask(
        id, new AddPartitions(producer, Set.of(new TopicPartition("t", 0)), (short) 2));
    return producer;
  }

  private void await(TransactionState state, String id) {
    probe.awaitAssert(
        () -> {
          assertEquals(state, coordinators.get(id).state());
          return null;
        });
  }
}
