package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.ManualTime;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

public class SlowCommitTest extends ControllerFixture {
  public SlowCommitTest() {
    super(ManualTime.config());
  }

  /** Akka handles the messages that arrive during a commit in nested calls. */
  @Test
  public void timersDuringASlowCommitDoNotOverflowTheStack() {
    withBroker();
    CompletableFuture<Runnable> held = log.holdNextWrite();
    CompletableFuture<Errors> created =
        CompletableFuture.supplyAsync(() -> create("orders", 1, false));
    Runnable complete = held.join();

    ManualTime.get(kit.system()).timePasses(SESSION.multipliedBy(250));
    complete.run();

    assertEquals(Errors.NONE, created.join());
    assertEquals(Errors.NONE, create("bills", 1, false));
  }
}
