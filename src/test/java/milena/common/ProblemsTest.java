package milena.common;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.common.Problem.Kind;
import milena.testing.LogLines;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ProblemsTest extends JUnitSuite {
  private static final Problem FULL = new Problem(Kind.DISK_FAILED, 2, "The disk is full.");
  private static final Problem DOWN = Problem.down(3, true);

  private final LogLines log = new LogLines(Problems.class);
  private final Problems problems = new Problems(1);

  @After
  public void closeLog() {
    log.close();
  }

  @Test
  public void logsOnceWhenAProblemBeginsAndOnceWhenItEnds() {
    problems.report("3", DOWN);
    problems.report("3", DOWN);
    assertEquals(List.of(DOWN), problems.all());
    problems.end("3", "It is back.");
    problems.end("3", "It is back.");
    assertEquals(List.of(), problems.all());
    assertEquals(List.of(DOWN.text(), "It is back."), log.all());
  }

  @Test
  public void showsWhatSeveralNodesSayOnceAndTheGravestFirst() {
    problems.report("3", DOWN);
    problems.hear(2, List.of(DOWN, FULL));
    assertEquals(List.of(FULL, DOWN), problems.all());
  }

  @Test
  public void remembersTheFailedDiskOfASilentNode() {
    problems.hear(2, List.of(DOWN, FULL));
    problems.silent(2);
    assertEquals(List.of(FULL), problems.all());
  }

  @Test
  public void logsOnceThatOthersCantConnectToThisNode() {
    Problem mine = new Problem(Kind.NO_LINK, 1, "The certificate of node 1 is wrong.");
    Problem others = new Problem(Kind.NO_LINK, 2, "The password of node 2 is wrong.");
    problems.hear(2, List.of(mine, others));
    problems.hear(2, List.of(mine, others));
    assertEquals(List.of(mine.text()), log.all());
  }

  @Test
  public void isBounded() {
    for (int node = 0; node < 2 * Problems.MAX; node++) {
      problems.report("node " + node, Problem.down(node, true));
    }
    assertEquals(Problems.MAX, problems.all().size());
    assertEquals(Problems.MAX, log.all().size());
  }

  @Test
  public void aFloodOfWarningsLeavesRoomForAnError() {
    Problem loss = new Problem(Kind.DATA_LOSS, 1, "lost");
    for (int i = 0; i < 2 * Problems.MAX; i++) {
      problems.report("client " + i, new Problem(Kind.CLIENT, 1, "client " + i));
      if (i == Problems.MAX) {
        problems.report("loss", loss);
      }
    }
    assertEquals(loss, problems.all().get(0));
    assertEquals(Problems.MAX, problems.all().size());
  }

  @Test
  public void aClientsTextCantForgeAProblem() {
    List<Problem> sent = List.of(new Problem(Kind.CLIENT, 1, "ann\nNODE_DOWN 2 forged"), DOWN);
    assertEquals(sent, Problem.decode(Problem.encode(sent)));
  }

  @Test
  public void readsTheKindsOfLaterReleases() {
    assertEquals(List.of(new Problem(Kind.OTHER, 4, "a b")), Problem.decode("4\nNEWER 4 a b"));
  }
}
