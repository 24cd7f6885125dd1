package milena.tiering.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;

import milena.log.segment.LeaderEpochs;
import milena.tiering.core.TierSizes.Amount;
import org.junit.Test;

/** Tests which segments a leader uploads, and which remote segments a new leader accepts. */
public class TierUploadsTest extends TierStateFixture {
  // Copying.

  @Test
  public void listsFirstAndCopiesOnlyBelowTheLastStableOffset() {
    PaperLeader leader = leader(1, 0, 100, 200, 250);
    leader.stable = 150;
    assertEquals("list, note 0, list, copy 0-100", leader.run());
    leader.stable = 250;
    assertEquals("copy 100-200", leader.run());
    assertEquals(200, leader.settledEnd());
  }

  @Test
  public void aPartitionWithoutClosedSegmentsOnlyLists() {
    assertEquals("list", leader(1, 0, 50).run());
  }

  @Test
  public void hasOneTaskAtATime() {
    PaperLeader leader = leader(1, 0, 100, 200, 250);
    leader.runUpTo("copy");
    assertNull(leader.begin());
  }

  @Test
  public void repeatsACopyWhoseResponseWasLostUnderTheSameName() {
    PaperLeader leader = leader(1, 0, 100, 150);
    leader.carryOut(leader.runUpTo("copy"));
    leader.end(new TierResult.Failed(false));
    assertEquals(0, leader.settledEnd());
    assertEquals("copy 0-100", leader.runAfter(500));
    assertEquals("0-100@1", store.toString());
  }

  @Test
  public void aClockThatIsSetBackLengthensNoPause() {
    PaperLeader leader = leader(1, 0, 100, 150);
    leader.runUpTo("copy");
    leader.end(new TierResult.Failed(false));
    assertEquals("copy 0-100", leader.runAfter(-3_600_000));
  }

  @Test
  public void pausesLongerAfterEachFailure() {
    PaperLeader leader = leader(1, 0, 100, 150);
    leader.failing = any -> true;
    assertEquals("list fails", leader.run());
    for (long pauseMs : new long[] {500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000}) {
      assertEquals(store.nowMs + pauseMs, leader.state.wakeAtMs(store.nowMs));
      assertEquals("", leader.runAfter(pauseMs - 1));
      assertEquals("list fails", leader.runAfter(1));
    }
    assertFalse(leader.state.chain().isListed());
    assertEquals(new Amount(1, 1000), leader.state.sizes(leader.log()).toCopy());
  }

  @Test
  public void copiesAfterTheCopyLag() {
    PaperLeader leader = leader(1, 0, 100, 200, 250).set("remote.copy.lag.ms", 5_000);
    assertEquals("list", leader.run());
    assertEquals("note 0, list, copy 0-100", leader.runAfter(4_099));
    assertEquals("copy 100-200", leader.set("remote.copy.lag.bytes", 500).run());
  }

  @Test
  public void skipsSegmentsBelowTheLogStartAndCopiesOneAroundIt() {
    PaperLeader leader = leader(1, 0, 100, 200, 250);
    leader.logStart = 120;
    assertEquals("list, note 120, list, copy 100-200", leader.run());
  }

  @Test
  public void aDamagedSegmentHoldsUpLaterOnesButNoDeletion() {
    PaperLeader leader = copiedUpTo(100);
    leader.bounds = new long[] {0, 100, 200, 300, 350};
    leader.runUpTo("copy 100");
    leader.end(new TierResult.Failed(true));
    assertEquals("note 100, delete 0-100, forget 0", leader.set("retention.ms", 1).run());
    assertEquals("", leader.runAfter(60_000));
  }

  @Test
  public void goesOnAtOnceWhenTheLogStartPassesADamagedSegment() {
    PaperLeader leader = leader(1, 0, 100, 200, 250);
    leader.runUpTo("copy 0");
    leader.end(new TierResult.Failed(true));
    leader.logStart = 100;
    assertEquals("note 100, forget 0, copy 100-200", leader.run());
  }

  @Test
  public void failingDeletionsHoldUpNoCopy() {
    PaperLeader leader = copiedUpTo(100);
    leader.bounds = new long[] {0, 100, 200, 250};
    leader.logStart = 100;
    leader.failing = task -> task.startsWith("delete");
    assertEquals("note 100, delete 0-100 fails, copy 100-200", leader.run());
    assertEquals(new Amount(1, 1000), leader.state.sizes(leader.log()).toDelete());
  }

  // A new leader's chain.

  @Test
  public void aLeaderWithOtherSegmentsGoesOnInTheMiddleOfOne() {
    copiedUpTo(200);
    PaperLeader next = leader(2, 0, 130, 260, 300);
    assertEquals("list, note 0, list, forget 0, copy 130-260", next.run());
    assertEquals("0-100@1 100-200@1 200-260@2", next.links());
  }

  @Test
  public void afterAnUncleanElectionASegmentCountsUpToWhereTheLogsDiffer() {
    copiedUpTo(300);
    PaperLeader unclean = leader(2, 100, 150);
    assertEquals("list, read 100-200, note 0, list, forget 0", unclean.run());
    assertEquals("0-100@1 100-150@1", unclean.links());
    unclean.bounds = new long[] {100, 220, 230};
    assertEquals("copy 100-220", unclean.run());
    assertEquals("0-100@1 100-150@1 150-220@2", unclean.links());
  }

  @Test
  public void aSegmentOfAnotherHistoryDoesNotCount() {
    store.put(0, 100, 1, FIRST);
    store.put(100, 200, 3, FIRST.with(3, 100));
    PaperLeader leader = new PaperLeader(store, 4, 0, FIRST.with(2, 100), 0, 100, 200, 250);
    assertEquals("list, read 100-200, note 0, list, copy 100-200", leader.run());
    assertEquals("0-100@1 100-200@4", leader.links());
  }

  @Test
  public void aSegmentWhoseTrailerCannotBeReadCountsOnlyOnceItCan() {
    copiedUpTo(200);
    PaperLeader unclean = leader(2, 140, 150);
    unclean.failing = task -> task.startsWith("read");
    assertEquals(
        "list, read 100-200 fails, note 0, list, read 100-200 fails, forget 0", unclean.run());
    assertEquals("0-100@1", unclean.links());
    unclean.failing = any -> false;
    unclean.runAfter(ListSchedule.SOON_MS);
    assertEquals("0-100@1 100-150@1", unclean.links());
    assertFalse(unclean.state.hasGap());
  }

  @Test
  public void segmentsBelowTheKnownEpochsCountAndTheLaterLeadersWin() {
    store.put(0, 200, 1, FIRST);
    store.put(120, 180, 2, FIRST.with(2, 150));
    store.put(180, 300, 2, FIRST.with(2, 150));
    PaperLeader leader = new PaperLeader(store, 3, 0, LeaderEpochs.EMPTY.with(2, 250), 250, 320);
    assertEquals("list, read 180-300, note 0, list", leader.run());
    assertEquals("0-120@1 120-180@2 180-300@2", leader.links());
  }

  @Test
  public void aBridgeWithoutBytesIsPartOfTheChain() {
    long end = 1_000_000_100;
    store.put(0, 100, 1, FIRST);
    store.segments.put(ObjectName.segment(100, end, 900, 0, 0, false, 1001), LeaderEpochs.EMPTY);
    PaperLeader restored = new PaperLeader(store, 1001, 0, LeaderEpochs.EMPTY, end, end);
    restored.set("retention.bytes", 1000).run();
    assertEquals(end, restored.settledEnd());
    assertEquals(0, restored.logStart);
  }

  @Test
  public void aSegmentThatALaggingListLacksIsCopiedAgain() {
    copiedUpTo(300);
    store.listed = segment -> segment.baseOffset() != 100 || segment.leaderEpoch() != 1;
    PaperLeader next = leader(2, 100, 200, 300, 350);
    assertEquals("list, note 0, list, forget 0, copy 100-200", next.run());
    assertEquals(300, next.settledEnd());
  }
}
