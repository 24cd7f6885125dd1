package milena.broker.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.Problems;
import milena.group.history.PastRebalance;
import milena.group.message.ChangeCause;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.MemberName;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What is remembered of rebalances, and when health warns about them. */
public class RebalanceHistoriesTest extends JUnitSuite {
  private final RebalanceHistories histories = new RebalanceHistories();
  private final Problems problems = new Problems(1);
  private long nowMs = 1_000_000;

  /** All members have the same client id and host, as the instances of a service may. */
  private void change(String group, ChangeCause cause, String member, boolean isEmpty) {
    var change = new MemberChange(cause, new MemberName(member, null, "app", "/10.0.0.1"), null);
    histories.change(group, history -> history.add(change, isEmpty, nowMs, nowMs));
  }

  private void rebalance(ChangeCause cause, String member, boolean isEmpty) {
    change("g", cause, member, isEmpty);
    nowMs += 1_000;
    histories.change("g", history -> history.end(nowMs));
  }

  private void rebalance(ChangeCause cause, String member) {
    rebalance(cause, member, false);
  }

  private boolean warns() {
    histories.report(problems, nowMs);
    return !problems.all().isEmpty();
  }

  @Test
  public void aScaleOutAndThreeRollingDeploymentsCauseNoWarning() {
    for (int version = 0; version <= 3; version++) {
      for (int i = 0; i < 20; i++) {
        if (version > 0) {
          ChangeCause end = version == 2 ? ChangeCause.SESSION_TIMEOUT : ChangeCause.LEFT;
          rebalance(end, (version - 1) + "-" + i);
        }
        rebalance(ChangeCause.JOINED, version + "-" + i);
        rebalance(ChangeCause.REJOINED, "0-19"); // the second step of a cooperative rebalance
        assertFalse(warns());
      }
    }
  }

  @Test
  public void aJobThatRunsAgainAndAgainCausesNoWarning() {
    for (int run = 0; run < 20; run++) {
      rebalance(ChangeCause.JOINED, "run" + run);
      rebalance(ChangeCause.LEFT, "run" + run, true);
      assertFalse(warns());
    }
  }

  @Test
  public void aMemberThatKeepsFailingCausesAWarningUntilItStops() {
    for (long cycleMs : new long[] {1_000, 300_000}) {
      for (int i = 1; i <= 6; i++) {
        rebalance(ChangeCause.JOINED, "m" + i);
        nowMs += cycleMs;
        assertEquals(i > 4, warns());
        rebalance(ChangeCause.POLL_TIMEOUT, "m" + i, true);
      }
      String text = problems.all().get(0).text();
      assertTrue(text, text.matches("Group g keeps .*client app.*max.poll.interval.ms.*"));
      nowMs += Math.max(60_000, 3 * cycleMs);
      assertFalse(warns());
    }
  }

  @Test
  public void aSlowMemberOfANewerProtocolIsKnownByItsReturn() {
    for (int i = 0; i < 5; i++) {
      rebalance(ChangeCause.JOINED, "same");
      rebalance(ChangeCause.LEFT, "same", true);
    }
    assertTrue(warns());
    assertEquals("max.poll.interval.ms", histories.of("g").get(1).causes().get(0).setting());
  }

  @Test
  public void aMemberThatKeepsRequestingRebalancesCausesAWarning() {
    for (int i = 0; i < 7; i++) {
      assertFalse(warns());
      rebalance(ChangeCause.RESUBSCRIBED, "m");
    }
    assertTrue(warns());
  }

  @Test
  public void aGroupKeepsTenRebalancesWithTheirFirstAndLatestCauses() {
    for (int i = 0; i < 20; i++) {
      rebalance(ChangeCause.JOINED, "old" + i);
    }
    for (int i = 0; i < 100; i++) {
      change("g", ChangeCause.JOINED, "m" + i, false);
    }
    List<PastRebalance> all = histories.of("g");
    assertEquals(10, all.size());
    assertNull(all.get(0).durationMs());
    assertEquals(Long.valueOf(1_000), all.get(1).durationMs());
    assertEquals(
        List.of("m0", "m96", "m97", "m98", "m99"),
        all.get(0).causes().stream().map(PastRebalance.Cause::member).toList());
    assertEquals(95, all.get(0).omittedCauses());
  }

  @Test
  public void aMemberThatUnsubscribesBeforeItLeavesHasOnlyLeft() {
    rebalance(ChangeCause.RESUBSCRIBED, "closing");
    change("g", ChangeCause.RESUBSCRIBED, "closing", false);
    change("g", ChangeCause.RESUBSCRIBED, "other", false);
    rebalance(ChangeCause.LEFT, "closing");
    rebalance(ChangeCause.LEFT, "other");
    assertEquals(
        List.of(
            List.of("other left"),
            List.of("closing left", "other resubscribed"),
            List.of("closing resubscribed")),
        histories.of("g").stream()
            .map(
                each ->
                    each.causes().stream()
                        .map(cause -> cause.member() + " " + cause.type())
                        .toList())
            .toList());
  }

  @Test
  public void theOldestHistoriesMakeRoom() {
    for (int i = 0; i < 10_000; i++) {
      change("g" + i, ChangeCause.JOINED, "m".repeat(30_000), false);
    }
    assertEquals(List.of(), histories.of("g0"));
    assertEquals(255, histories.of("g9000").get(0).causes().get(0).member().length());
  }
}
