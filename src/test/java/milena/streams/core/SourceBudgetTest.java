package milena.streams.core;

import static milena.streams.core.SourceBudget.WAIT;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import milena.streams.core.SourceBudget.Account;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SourceBudgetTest extends JUnitSuite {
  private final Queue<Runnable> callbacks = new ArrayDeque<>();
  private final SourceBudget budget = new SourceBudget(100, 60, callbacks::add);
  private final List<String> events = new ArrayList<>();
  private final Account a = open("a");
  private final Account b = open("b");
  private final Account c = open("c");

  private Account open(String name) {
    return budget.open(() -> events.add("turn " + name), () -> events.add("evict " + name));
  }

  private List<String> events() {
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
    return events;
  }

  @Test
  public void aLargeBatchIsNotOvertakenAndGetsTheWholeBudget() {
    assertTrue(a.settle(a.reserve(60), 60));
    assertEquals(WAIT, b.reserve(500));
    assertEquals(WAIT, c.reserve(10));
    a.hold(0);
    assertTrue(b.settle(b.reserve(500), 500));
    assertEquals(List.of("turn b"), events());
    b.hold(0);
    assertEquals(List.of("turn b", "turn c"), events());
  }

  @Test
  public void idlePartitionsReserveNothingAndLoseResponsesThatDoNotFit() {
    List.of(a, b, c).forEach(each -> each.setBehind(false));
    List.of(a, b, c).forEach(each -> assertEquals(0, each.reserve(60)));
    assertTrue(a.settle(0, 60));
    assertFalse(b.settle(0, 60));
    assertTrue(c.settle(0, 40));
  }

  @Test
  public void aTurnThatIsNotUsedAndAClosedPartitionFreeTheirBytes() {
    assertTrue(a.settle(a.reserve(60), 60));
    assertEquals(WAIT, b.reserve(60));
    assertEquals(WAIT, c.reserve(60));
    a.close();
    assertEquals(List.of("turn b", "turn c"), events());
    assertEquals(100, b.reserve(100));
  }

  @Test
  public void onlyStalledPartitionsAreEvictedAndOnlyIfAnotherWaits() {
    assertTrue(a.settle(a.reserve(50), 50));
    assertTrue(b.settle(b.reserve(50), 50));
    budget.evictStalled();
    budget.evictStalled();
    assertEquals(List.of(), events());
    a.hold(40);
    assertEquals(WAIT, c.reserve(100));
    budget.evictStalled();
    assertEquals(List.of("evict b"), events());
  }
}
