package milena.schemas.runtime;

import static org.junit.Assert.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** One sender's slow work leaves threads for the others. */
public class SenderThreadsTest extends JUnitSuite {
  @Test
  public void aSenderWaitsForItsOwnTasksOnly() {
    Deque<Runnable> started = new ArrayDeque<>();
    SenderThreads senders = new SenderThreads(started::add);
    List<String> done = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      senders.of("slow").execute(() -> done.add("slow"));
    }
    senders.of("quick").execute(() -> done.add("quick"));
    assertEquals(4, started.size());

    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertEquals(9, done.size());
    assertEquals(3, done.indexOf("quick"));
  }
}
