package milena.node.network;

import static org.junit.Assert.assertEquals;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import milena.common.Problem;
import milena.common.Problems;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RefusedLinksTest extends JUnitSuite {
  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  @After
  public void stop() {
    loop.shutdownNow();
  }

  @Test
  public void aStrangerAtTheControllerPortIsOnlyAFailingClient() {
    Problems problems = new Problems(1);
    RefusedLinks links = new RefusedLinks(problems);
    for (int i = 0; i < 3; i++) {
      links.keptOut(InetAddress.getLoopbackAddress(), "its login failed", loop);
    }
    assertEquals(List.of(Problem.Kind.CLIENT), problems.all().stream().map(Problem::kind).toList());
  }
}
