package milena.broker.dispatch;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LoopHostTest extends JUnitSuite {
  private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private boolean hasEnded;
  private long now = Long.MAX_VALUE - 1; // nanoTime may overflow

  private final LoopHost host =
      new LoopHost(
          pass -> {
            if (hasEnded) {
              throw new RejectedExecutionException();
            }
            loop.add(pass);
          },
          () -> now);

  @Test
  public void runsTasksInOrderInOnePass() {
    assertTrue(take("a"));
    assertTrue(take("b"));
    assertEquals(1, loop.size());
    assertEquals(List.of(), ran);
    iterate();
    assertEquals(List.of("a", "b"), ran);
    assertTrue(take("c"));
    iterate();
    assertEquals(List.of("a", "b", "c"), ran);
  }

  @Test
  public void newTasksOfATaskWaitForTheNextPass() {
    host.take(() -> assertTrue(take("child")), pool::add);
    take("other");
    iterate();
    assertEquals(List.of("other"), ran);
    assertEquals(1, loop.size());
    iterate();
    assertEquals(List.of("other", "child"), ran);
    assertTrue(loop.isEmpty());
  }

  @Test
  public void pausesForASecondAfterALongTask() {
    host.take(() -> now += LoopHost.LONG_NANOS + 1, pool::add);
    take("behind");
    iterate();
    assertEquals(List.of(), ran);
    assertEquals(1, pool.size());
    assertTrue(loop.isEmpty());
    pool.remove().run();
    assertEquals(List.of("behind"), ran);

    now += LoopHost.PAUSE_NANOS - 1;
    assertFalse(take("too early"));
    now++;
    assertTrue(take("later"));
    iterate();
    assertEquals(List.of("behind", "later"), ran);
  }

  @Test
  public void aBusyLoopHandsItsWaitingTasksToThePoolWithoutPausing() {
    for (int i = 0; i < 5; i++) {
      host.take(() -> now += LoopHost.BUSY_NANOS, pool::add);
    }
    iterate();
    assertEquals(3, pool.size());

    assertTrue(take("next"));
    iterate();
    assertEquals(List.of("next"), ran);
  }

  @Test
  public void anActorThatIsNeverIdleLeavesTheLoop() {
    host.take(this::workAndContinue, pool::add);
    for (int pass = 0; pass < 3; pass++) {
      iterate();
    }
    assertTrue(loop.isEmpty());
    assertEquals(1, pool.size());
  }

  private void workAndContinue() {
    now += LoopHost.BUSY_NANOS / 2;
    host.take(this::workAndContinue, pool::add);
  }

  @Test
  public void aStoppedLoopTakesNoTasks() {
    hasEnded = true;
    assertFalse(take("a"));
  }

  @Test
  public void tasksOfAStoppedLoopRunOnTheirFallback() {
    host.take(() -> assertTrue(take("child")), pool::add);
    hasEnded = true;
    iterate();
    pool.remove().run();
    assertEquals(List.of("child"), ran);
    assertTrue(pool.isEmpty());
    assertFalse(take("a"));
  }

  @Test
  public void rethrowsAnErrorOnTheDispatchersThread() {
    host.take(
        () -> {
          throw new LinkageError("as of an actor");
        },
        pool::add);
    take("next");
    iterate();
    assertEquals(List.of("next"), ran);
    Assert.assertThrows(LinkageError.class, () -> pool.remove().run());
  }

  private boolean take(String name) {
    return host.take(() -> ran.add(name), pool::add);
  }

  private void iterate() {
    loop.remove().run();
  }
}
