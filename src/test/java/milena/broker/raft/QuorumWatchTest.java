package milena.broker.raft;

import static milena.broker.raft.QuorumWatch.REPORT_AFTER_MS;
import static milena.broker.raft.QuorumWatch.RESTART_AFTER_MS;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.util.List;
import milena.broker.raft.QuorumState.Progress;
import milena.common.Problem;
import milena.common.Problems;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class QuorumWatchTest extends JUnitSuite {
  private final Problems problems = new Problems(1);
  private final QuorumWatch watch = new QuorumWatch(problems, Path.of("data"));

  @Test
  public void onlyARunningVoterThatStaysBehindIsReported() {
    for (long second = 1; second <= 1 + REPORT_AFTER_MS / 1000; second++) {
      assertEquals(List.of(), problems.own());
      List<Progress> voters =
          List.of(voter(1, second), voter(2, second - 1), voter(3, 0), voter(4, 0));
      QuorumState quorum = new QuorumState(1, 1, second, voters, List.of());
      watch.check(quorum, 0, id -> id != 4, second * 1000);
    }
    assertEquals(List.of(Problem.laggingVoter(3)), problems.own());

    watch.check(QuorumState.UNKNOWN, 0, id -> true, 2 * REPORT_AFTER_MS);
    assertEquals(List.of(), problems.own());
  }

  @Test
  public void aStalledVoterNeedsARestartOnlyIfTheOthersContinue() {
    watch.check(QuorumState.UNKNOWN, RESTART_AFTER_MS, id -> true, 0);
    assertEquals(Problem.Kind.DISK_FAILED, problems.own().get(0).kind());
    assertFalse(watch.isLeftBehind());

    problems.hear(2, List.of(Problem.laggingVoter(1)));
    assertTrue(watch.isLeftBehind());

    watch.check(QuorumState.UNKNOWN, 0, id -> true, 1);
    assertFalse(watch.isLeftBehind());
    assertEquals(List.of(), problems.own());
  }

  private static Progress voter(int id, long lastEntry) {
    return new Progress(id, lastEntry, 0, -1);
  }
}
