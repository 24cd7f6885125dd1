package milena.tiering.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Set;
import milena.common.OffsetRange;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.TierSizes.Amount;
import org.junit.Test;

/** Tests retention and deletion. A range such as 0-100 names a base offset and the next one. */
public class TierStateTest extends TierStateFixture {
  // What may leave the disks.

  @Test
  public void tellsTheTieredEndWhenListsShowIt() {
    PaperLeader leader = new PaperLeader(store, 1, SETTLE_MS, FIRST, 0, 100, 150);
    assertEquals("list, note 0, copy 0-100", leader.run());
    leader.bounds = new long[] {0, 100, 200, 250};
    assertEquals("copy 100-200", leader.runAfter(SETTLE_MS - 1));
    assertEquals(-1, leader.settledEnd());

    store.listed = segment -> segment.baseOffset() == 0;
    assertEquals("list", leader.runAfter(1));
    assertEquals(100, leader.settledEnd());
    assertEquals("", leader.runAfter(SETTLE_MS - 1));
    assertEquals(200, leader.settledEnd());
  }

  @Test
  public void anEmptyStoreIsAGapUntilTheRightOneIsBack() {
    copiedUpTo(200);
    store.listed = any -> false;
    store.notes.clear();
    PaperLeader leader = leader(2, 100, 200, 300, 350).set("retention.bytes", 2500);
    assertEquals("list", leader.run());
    assertEquals("list", leader.runAfter(ListSchedule.SOON_MS));
    assertTrue(leader.state.hasGap());
    assertEquals(0, leader.logStart);
    assertEquals(-1, leader.settledEnd());

    store.listed = any -> true;
    leader.runAfter(ListSchedule.SOON_MS);
    assertEquals("100-200@1 200-300@2", store.toString());
    assertEquals(300, leader.settledEnd());
  }

  @Test
  public void theHourlyListingFindsALostSegmentAndDeletingPastItClosesTheGap() {
    PaperLeader leader = copiedUpTo(300);
    leader.bounds = new long[] {300, 350};
    store.segments.keySet().removeIf(segment -> segment.baseOffset() == 100);
    assertEquals("list", leader.runAfter(ListSchedule.INTERVAL_MS));
    assertTrue(leader.state.hasGap());
    assertEquals("what follows the gap can be read", "0-100@1 200-300@1", leader.links());

    leader.logStart = 200;
    assertEquals("note 200, delete 0-100, forget 0", leader.run());
    assertEquals(300, leader.settledEnd());
  }

  private PaperLeader withGapFrom100To200() {
    copiedUpTo(300);
    store.segments.keySet().removeIf(segment -> segment.baseOffset() == 100);
    return leader(2, 300, 400, 450);
  }

  @Test
  public void aGapStopsNeitherUploadsNorLocalRetention() {
    PaperLeader leader = withGapFrom100To200().set("local.retention.ms", 1);
    assertEquals("list, note 0, list, forget 0, copy 300-400", leader.run());
    assertEquals(List.of(new OffsetRange(100, 200)), leader.state.chain().gaps());
    assertEquals(400, leader.state.chain().verifiedEnd());
  }

  @Test
  public void aGapExpiresWithTheSegmentAfterIt() {
    PaperLeader leader = withGapFrom100To200().set("retention.ms", 750);
    leader.run();
    assertEquals("200-300 is too young", 100, leader.logStart);
    leader.runAfter(100);
    assertEquals(300, leader.logStart);
    assertFalse(leader.state.hasGap());
  }

  @Test
  public void uploadsContinueAMinuteAfterAllObjectsWereLost() {
    PaperLeader leader = leader(2, 100, 200, 250);
    assertEquals("list", leader.run());
    leader.runAfter(TierState.DISBELIEF_MS);
    assertEquals("100-200@2", store.toString());
  }

  @Test
  public void aLostObjectThatIsPutBackReplacesItsBridge() {
    PaperLeader leader = withGapFrom100To200();
    store.segments.put(
        ObjectName.segment(100, 200, 0, 0, FIRST.checksum(100, 200), false, 2), FIRST);
    leader.run();
    assertFalse(leader.state.hasGap());
    store.put(100, 200, 1, FIRST);
    leader.runAfter(ListSchedule.INTERVAL_MS);
    assertEquals("0-100@1 100-200@1 200-300@1 300-400@2", leader.links());
  }

  @Test
  public void uploadsHaveStalledWhenADueSegmentWaitsForTwoMinutes() {
    PaperLeader leader = leader(1, 0, 100, 150);
    UploadStall stall = new UploadStall();
    assertNull(stall.follow(SegmentChain.UNLISTED, leader.log(), false, 1_000));
    long laterMs = 1_000 + UploadStall.LIMIT_MS;
    assertNull(stall.follow(SegmentChain.UNLISTED, leader.log(), true, laterMs));
    assertEquals(0, stall.follow(SegmentChain.UNLISTED, leader.log(), false, laterMs).baseOffset());
    leader.run();
    assertNull(stall.follow(leader.state.chain(), leader.log(), false, laterMs));
  }

  @Test
  public void oneEmptyListCausesNoCopy() {
    PaperLeader leader = copiedUpTo(200);
    store.listed = any -> false;
    assertEquals("list", leader.runAfter(ListSchedule.INTERVAL_MS));
    assertEquals(0, leader.settledEnd());
    store.listed = any -> true;
    assertEquals("list", leader.runAfter(ListSchedule.SOON_MS));
    assertEquals(200, leader.settledEnd());
  }

  // Retention and deletion.

  @Test
  public void aNewLeaderCountsEachByteOnce() {
    copiedUpTo(400);
    store.put(200, 300, 0, FIRST);
    PaperLeader next = leader(2, 200, 300, 400, 400).set("retention.bytes", 3000);
    assertEquals("list, note 100, list, delete 0-100, forget 0", next.run());
    assertEquals(100, next.state.sizes(next.log()).retentionPercent());
  }

  @Test
  public void whatIsBothInTheStoreAndInTheActiveSegmentCountsOnce() {
    copiedUpTo(400);
    PaperLeader next = leader(2, 250, 450).set("retention.bytes", 3000);
    next.run();
    assertEquals(100, next.logStart);
  }

  @Test
  public void nothingExpiresBeforeItIsCopied() {
    PaperLeader leader = copiedUpTo(100);
    leader.bounds = new long[] {0, 100, 200, 250};
    leader.failing = task -> task.startsWith("copy");
    leader.set("retention.ms", 1).set("retention.bytes", 0).run();
    assertEquals(100, leader.logStart);
  }

  @Test
  public void withoutCopiesOldSegmentsExpireInBothPlaces() {
    PaperLeader leader = copiedUpTo(100).set("remote.log.copy.disable", true);
    leader.bounds = new long[] {0, 100, 200, 300, 350};
    assertEquals("", leader.run());
    assertEquals("0-100@1", leader.links());
    assertEquals("note 200, delete 0-100, forget 0", leader.set("retention.ms", 750).run());
  }

  @Test
  public void nothingExpiresWithAnEmptyCleanupPolicy() {
    assertEquals("", copiedUpTo(200).set("cleanup.policy", "").set("retention.ms", 1).run());
  }

  @Test
  public void deletesOnlyWhenTheLogStartIsSavedNotedAndReplicated() {
    PaperLeader leader = copiedUpTo(200);
    store.put(0, 90, 0, FIRST);
    leader.runAfter(ListSchedule.INTERVAL_MS);
    leader.logStart = 120;
    leader.savedStart = 0;
    leader.lowWatermark = 0;
    assertEquals("", leader.run());
    leader.savedStart = 120;
    assertEquals("note 120, forget 0", leader.run());
    leader.lowWatermark = 120;
    assertEquals("a duplicate, too", "delete 0-90, delete 0-100", leader.run());
    assertEquals(Set.of(new StartNote(120, 1)), store.notes);
  }

  @Test
  public void anIsolatedLeaderNeitherExpiresNorEmpties() {
    PaperLeader leader = copiedUpTo(200).set("retention.ms", 1).set("retention.bytes", 0);
    leader.isIsolated = true;
    assertEquals("", leader.runAfter(TierState.TIMEOUT_MS));
    assertEquals(0, leader.logStart);
    assertEquals("list", leader.set("remote.storage.enable", false).run());
  }

  @Test
  public void aLogStartIsNotedOnlyWhenTheIsrHasIt() {
    PaperLeader leader = copiedUpTo(200);
    leader.logStart = 100;
    leader.inSyncStart = 0;
    assertEquals("", leader.runAfter(2 * TierState.TIMEOUT_MS));
    leader.inSyncStart = 100;
    assertEquals("note 100, delete 0-100, forget 0", leader.run());
  }

  @Test
  public void aLeaderOfAnotherHistoryKeepsTheNoteOfTheOldSegments() {
    PaperLeader first = copiedUpTo(300);
    first.logStart = 100;
    first.run();
    PaperLeader empty = new PaperLeader(store, 2, 0, LeaderEpochs.EMPTY, 0, 0);
    empty.run();
    assertEquals(Set.of(new StartNote(100, 1), new StartNote(0, 2)), store.notes);
  }

  @Test
  public void aFollowerThatNeverRespondsHoldsUpDeletionsOnlyForAWhile() {
    PaperLeader leader = copiedUpTo(200);
    leader.logStart = 100;
    leader.lowWatermark = -1;
    leader.run();
    assertEquals("", leader.runAfter(TierState.TIMEOUT_MS - 1));
    assertEquals("delete 0-100", leader.runAfter(1));
  }

  @Test
  public void aLeaderThatMissedADeletionTakesTheNotedStartOnceItIsCommitted() {
    PaperLeader first = copiedUpTo(200);
    first.logStart = 120;
    first.run();
    PaperLeader next = leader(2, 200, 250);
    next.highWatermark = 110;
    assertEquals("list", next.run());
    assertEquals(110, next.logStart);
    next.highWatermark = 250;
    next.run();
    assertEquals(120, next.logStart);
    assertFalse(next.state.hasGap());
  }

  @Test
  public void anOldNoteHidesNoRecordThatFollowedAnUncleanElection() {
    store.notes.add(new StartNote(200, 1));
    PaperLeader later = new PaperLeader(store, 3, 0, FIRST.with(2, 150), 0, 300);
    later.run();
    assertEquals(150, later.logStart);
  }

  @Test
  public void aLateLogStartOfALeaderWithoutRecordsInThisLogDeletesNothing() {
    store.notes.add(new StartNote(0, 3));
    store.notes.add(new StartNote(200, 2)); // leader 2 had other records at these offsets
    PaperLeader later = new PaperLeader(store, 4, 0, FIRST.with(3, 150), 0, 300);
    later.run();
    assertEquals(0, later.logStart);
  }

  @Test
  public void aNoteFromALeaderWithoutRecordsInThisLogDeletesNoLocalRecord() {
    store.notes.add(new StartNote(200, 2)); // leader 2 had other records at these offsets
    PaperLeader later = new PaperLeader(store, 3, 0, FIRST, 40, 300);
    later.run();
    assertEquals(40, later.logStart);
    assertFalse(later.state.hasGap());
  }

  @Test
  public void segmentsThatALeaderOfAnotherHistoryMayDeleteAreUploadedAgain() {
    store.put(0, 100, 1, FIRST);
    store.notes.add(new StartNote(500, 2)); // leader 2 never had offsets 100 to 300 of this log
    PaperLeader later = new PaperLeader(store, 3, 0, FIRST, 0, 100, 300);
    later.run();
    assertEquals(0, later.logStart);
    assertEquals("0-100@3", later.links());
  }

  @Test
  public void aDeposedLeadersLateCopyAndDeletionCostNothing() {
    PaperLeader old = leader(1, 0, 100, 200, 250);
    TierTask paused = old.runUpTo("copy 100");
    PaperLeader next = leader(2, 0, 100, 200, 250);
    next.run();
    old.end(old.carryOut(paused));
    old.logStart = 100;
    old.run();

    next.bounds = new long[] {200, 250};
    next.runAfter(ListSchedule.INTERVAL_MS);
    assertEquals(100, next.logStart);
    assertEquals("100-200@2", next.links());
  }

  @Test
  public void aDeposedLeaderLeavesALaterLeadersSegmentsAlone() {
    PaperLeader old = copiedUpTo(300);
    PaperLeader unclean = leader(2, 0, 50);
    unclean.bounds = new long[] {0, 80, 90};
    unclean.run();
    old.logStart = 300;
    old.runAfter(ListSchedule.INTERVAL_MS);
    assertEquals("0-80@2", store.toString());
  }

  // Long logs.

  /** The sums stay right, though no step may look at all segments. */
  @Test
  public void manySegmentsExpireAtOnce() {
    int count = 30_000;
    for (long base = 0; base < count; base++) {
      store.segments.put(
          new StoredSegment("s", base, base + 1, 0, 10, FIRST.checksum(base, base + 1), false, 1),
          FIRST);
    }
    PaperLeader leader = leader(2, count, count + 1);
    leader.run();
    leader.set("retention.bytes", 20).runUpTo("note");
    leader.end(new TierResult.Done());
    for (int left = count - 1; left > 0; left--) {
      TierTask task = leader.begin();
      assertEquals(new Amount(left, 10L * left), leader.state.sizes(leader.log()).toDelete());
      leader.end(leader.carryOut(task));
    }
    assertEquals("29999-30000@1", store.toString());
  }

  @Test
  public void whatALeaderKeepsUpToDateIsWhatANewListWouldGive() {
    copiedUpTo(400);
    store.segments.keySet().removeIf(segment -> segment.baseOffset() == 200);
    PaperLeader leader = leader(2, 170, 260, 430, 520, 550).set("retention.bytes", 10_000);
    leader.failing = task -> task.startsWith("delete");
    for (long logStart : new long[] {0, 30, 100, 165, 300, 520}) {
      leader.logStart = logStart;
      leader.run();
      SegmentChain chain = leader.state.chain();
      TierSizes sizes = leader.state.sizes(leader.log());
      leader.runAfter(ListSchedule.INTERVAL_MS);
      assertEquals(chain.tieredEnd(), leader.state.chain().tieredEnd());
      assertEquals(chain.bytes(), leader.state.chain().bytes());
      assertEquals(sizes, leader.state.sizes(leader.log()));
    }
  }

  @Test
  public void aSearchByTimePassesOverOlderSegmentsButNoGap() {
    copiedUpTo(500);
    store.segments.keySet().removeIf(segment -> segment.baseOffset() == 300);
    PaperLeader leader = leader(2, 500, 550);
    leader.run();
    assertEquals(100, leader.state.chain().pastOlder(50, 199));
    assertEquals(300, leader.state.chain().pastOlder(50, 450));
    assertEquals(300, leader.state.chain().pastOlder(300, 450));
    assertEquals(500, leader.state.chain().pastOlder(400, 900));
  }

  @Test
  public void aListChangesNothingUntilItsResponseArrives() {
    PaperLeader leader = copiedUpTo(200);
    store.segments.clear();
    store.nowMs += ListSchedule.INTERVAL_MS;
    TierResult response = leader.carryOut(leader.begin());
    leader.logStart = 100;
    leader.begin();
    assertEquals("100-200@1", leader.links());
    leader.end(response);
    assertEquals("", leader.links());
    assertEquals(100, leader.state.chain().tieredEnd());
  }

  // Switching off.

  @Test
  public void switchingOffRaisesTheLogStartAndEmptiesTheStore() {
    PaperLeader leader = copiedUpTo(200);
    leader.bounds = new long[] {100, 200, 250};
    assertEquals(
        "list, note 100, note emptying, list, delete 0-100, delete 100-200,"
            + " forget 0, forget 100, forget emptying",
        leader.set("remote.storage.enable", false).run());
    assertEquals(100, leader.logStart);
    assertEquals(-1, leader.settledEnd());
    assertTrue(leader.state.isDone());

    assertEquals(
        "list, note 100, list, copy 100-200", leader.set("remote.storage.enable", true).run());
  }

  @Test
  public void aGapClosesWhenAReplicaThatHasTheRecordsLeads() {
    PaperLeader first = copiedUpTo(200);
    first.bounds = new long[] {100, 200, 250};
    first.set("remote.storage.enable", false).run();
    PaperLeader missed = leader(2, 200, 250);
    missed.run();
    assertTrue(missed.state.hasGap());
    assertEquals(0, missed.logStart);

    PaperLeader other = leader(3, 100, 200, 250);
    other.logStart = 100;
    other.run();
    PaperLeader again = leader(4, 200, 250);
    again.run();
    assertFalse(again.state.hasGap());
    assertEquals("100-200@3", again.links());
  }

  @Test
  public void aCopyThatEndsAfterSwitchingOffIsDeleted() {
    PaperLeader leader = leader(1, 0, 100, 150);
    TierTask copy = leader.runUpTo("copy");
    assertEquals("", leader.set("remote.storage.enable", false).run());
    leader.end(leader.carryOut(copy));
    leader.run();
    assertEquals("", store.toString());
  }

  @Test
  public void aDeposedLeaderThatHasYetToAnnounceItEmptiesNothing() {
    PaperLeader old = copiedUpTo(200).set("remote.storage.enable", false);
    TierTask paused = old.runUpTo("note emptying");
    PaperLeader onAgain = leader(2, 0, 100, 200, 250);
    onAgain.run();
    onAgain.bounds = new long[] {200, 250};

    old.end(old.carryOut(paused));
    assertEquals("list", old.run());
    onAgain.runAfter(ListSchedule.INTERVAL_MS);
    assertEquals("0-100@1 100-200@1", onAgain.links());
  }

  @Test
  public void whatADeposedLeaderMayStillDeleteIsCopiedAgain() {
    PaperLeader old = copiedUpTo(200).set("remote.storage.enable", false);
    TierTask paused = old.runUpTo("delete");
    PaperLeader onAgain = leader(2, 0, 100, 200, 250);
    onAgain.run();

    old.end(old.carryOut(paused));
    old.run();
    assertEquals("0-100@2 100-200@2", store.toString());
    assertEquals("0-100@2 100-200@2", onAgain.links());
  }
}
