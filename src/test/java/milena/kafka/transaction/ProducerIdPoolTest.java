package milena.kafka.transaction;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestKitJunitResource;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.Controller;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ProducerIdPoolTest extends JUnitSuite {
  @ClassRule public static final TestKitJunitResource kit = new TestKitJunitResource();

  private final TestProbe<Controller.Command> controller = kit.createTestProbe();
  private final ProducerIdPool ids =
      new ProducerIdPool(
          controller.getRef(), kit.system().scheduler(), 1, () -> 42, () -> ClusterImage.EMPTY);

  @Test
  public void idsComeInOrderFromTheBlock() throws Exception {
    CompletableFuture<Long> first = take();
    CompletableFuture<Long> second = take();
    assertFalse(first.isDone());
    Controller.AllocateProducerIds requested = requested();
    assertEquals(1, requested.brokerId());
    assertEquals(42, requested.brokerEpoch());
    grant(requested, 5000, 1000);
    assertEquals(Long.valueOf(5000), first.get(30, TimeUnit.SECONDS));
    assertEquals(Long.valueOf(5001), second.get(30, TimeUnit.SECONDS));
    assertEquals(Long.valueOf(5002), take().get(30, TimeUnit.SECONDS));
  }

  @Test
  public void discardedIdsAreNotHandedOut() throws Exception {
    CompletableFuture<Long> first = take();
    ids.discardBelow(5000);
    grant(requested(), 0, 1000);
    grant(requested(), 5000, 1000);
    assertEquals(Long.valueOf(5000), first.get(30, TimeUnit.SECONDS));
    ids.discardBelow(5500);
    assertEquals(Long.valueOf(5500), take().get(30, TimeUnit.SECONDS));
  }

  @Test
  public void requestsTheNextBlockEarly() throws Exception {
    CompletableFuture<Long> first = take();
    grant(requested(), 0, 1000);
    first.get(30, TimeUnit.SECONDS);
    List<Long> given = new ArrayList<>();
    while (given.size() < 900) {
      given.add(take().get(30, TimeUnit.SECONDS));
    }
    grant(requested(), 7000, 1000);
    while (given.size() < 1500) {
      given.add(take().get(30, TimeUnit.SECONDS));
    }
    assertEquals(1500, given.stream().distinct().count());
    assertTrue(given.contains(999L));
    assertTrue(given.contains(7000L));
  }

  @Test
  public void aRejectionIsTransientAndTheNextCallAsksAgain() throws Exception {
    CompletableFuture<Long> rejected = take();
    Controller.AllocateProducerIds requested = requested();
    requested.reject(Outcome.of(Errors.NOT_CONTROLLER));
    assertTrue(
        rejected.handle((id, failure) -> failure).get(30, TimeUnit.SECONDS)
            instanceof CoordinatorLoadInProgressException);
    CompletableFuture<Long> again = take();
    grant(requested(), 10, 1000);
    assertEquals(Long.valueOf(10), again.get(30, TimeUnit.SECONDS));
  }

  @Test
  public void moreWaitersThanABlockHoldsAreServedByTheNext() throws Exception {
    List<CompletableFuture<Long>> all = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      all.add(take());
    }
    grant(requested(), 0, 3);
    grant(requested(), 100, 3);
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
    assertEquals(
        List.of(0L, 1L, 2L, 100L, 101L), all.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Long> take() {
    return ids.take().toCompletableFuture();
  }

  private Controller.AllocateProducerIds requested() {
    return controller.expectMessageClass(Controller.AllocateProducerIds.class);
  }

  private static void grant(Controller.AllocateProducerIds requested, long first, int count) {
    requested.replyTo().tell(new Controller.ProducerIdBlock(Outcome.SUCCESS, first, count));
  }
}
