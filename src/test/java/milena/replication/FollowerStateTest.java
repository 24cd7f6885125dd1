package milena.replication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.log.TieredHistory;
import milena.log.segment.LeaderEpochs;
import milena.replication.FollowerState.Response;
import milena.replication.FollowerState.StartAt;
import milena.replication.FollowerState.StartBehind;
import milena.replication.FollowerState.Take;
import milena.replication.FollowerState.TruncateTo;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FollowerStateTest extends JUnitSuite {
  private final FollowerState follower = new FollowerState(2, 5, 10);

  /** A log that ends at 30: epoch 1 ends at 10, epoch 2 at 20, epoch 4 at the log's end. */
  private static OffsetAndEpoch endOfEpoch(int epoch) {
    return epoch >= 5 || epoch < 1
        ? new OffsetAndEpoch(-1, -1)
        : epoch == 4
            ? new OffsetAndEpoch(30, 4)
            : epoch == 1 ? new OffsetAndEpoch(10, 1) : new OffsetAndEpoch(20, 2);
  }

  private FollowerState.Step diverging(int epoch, long end) {
    Response response = new Response(10, 0, new OffsetAndEpoch(end, epoch), false);
    return follower.onResponse(response, 30, FollowerStateTest::endOfEpoch);
  }

  @Test
  public void appendsRecordsWhereTheLogsAgree() {
    assertEquals(
        Take.RECORDS,
        follower.onResponse(new Response(10, 0, null, false), 30, FollowerStateTest::endOfEpoch));
  }

  @Test
  public void truncatesToTheNearerEndOfACommonEpoch() {
    assertEquals(new TruncateTo(25), diverging(4, 25));
    assertEquals(new TruncateTo(20), diverging(2, 40));
    assertEquals(new TruncateTo(12), diverging(2, 12));
  }

  @Test
  public void goesBackToAnOlderEpochWhenOnlyTheLeaderHasThisOne() {
    assertEquals(new TruncateTo(20), diverging(3, 28));
    assertEquals(new TruncateTo(20), diverging(3, 18));
    Response response = new Response(10, 0, new OffsetAndEpoch(28, 3), false);
    assertEquals(
        new TruncateTo(5), follower.onResponse(response, 30, epoch -> new OffsetAndEpoch(5, 0)));
  }

  @Test
  public void truncatesToTheLeadersEndWhenItHasNoOlderEpoch() {
    assertEquals(new TruncateTo(3), diverging(0, 3));
  }

  @Test
  public void keepsTheOnlyCopyOfRecordsThatRemoteStorageLacks() {
    OffsetRange gap = new OffsetRange(20, 40);
    TieredHistory history = new TieredHistory(0, 50, LeaderEpochs.EMPTY.with(0, 0), List.of());
    Response moved = new Response(60, 0, null, false, 50, history, gap);

    assertEquals(
        new StartBehind(history), follower.onResponse(moved, 30, FollowerStateTest::endOfEpoch));
    assertEquals("only committed records are uploaded", 30, follower.highWatermark());
    assertEquals(gap, follower.gapToFill(39));
    assertNull(follower.gapToFill(40));
  }

  @Test
  public void restartsTheLogWhenOutOfTheLeadersRange() {
    assertEquals(
        new StartAt(50),
        follower.onResponse(new Response(90, 50, null, true), 30, FollowerStateTest::endOfEpoch));
  }

  @Test
  public void onlyATruncationLowersTheHighWatermark() {
    assertTrue(follower.onTaken(40, 30));
    assertEquals(30, follower.highWatermark());
    assertFalse(follower.onTaken(20, 30));
    assertEquals(30, follower.highWatermark());
    follower.onTruncated(25);
    assertEquals(25, follower.highWatermark());
  }

  @Test
  public void theTieredEndCountsOnlyForCommittedRecordsOfALogThatAgrees() {
    follower.onResponse(
        new Response(30, 0, null, false, 20, null, null), 30, FollowerStateTest::endOfEpoch);
    assertEquals(10, follower.tieredEnd());
    follower.onTaken(30, 30);
    assertEquals(20, follower.tieredEnd());
    Response diverging = new Response(30, 0, new OffsetAndEpoch(5, 0), false, 20, null, null);
    follower.onResponse(diverging, 30, FollowerStateTest::endOfEpoch);
    assertEquals(-1, follower.tieredEnd());
  }
}
