package milena.group;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.CopyOffsets;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.offsets.CopiedOffsets;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which offsets from a mirror's source a group stores. */
public class CopiedOffsetsTest extends JUnitSuite {
  private static final long RETENTION_MS = 3_600_000;

  private final GroupDriver group = GroupDriver.withoutDelay();
  private long mirroredSinceMs;

  @Test
  public void aCopyIsLimitedToTheCopiedRecords() {
    assertEquals(70, CopiedOffsets.capped(70, 300, -1));
    assertEquals(300, CopiedOffsets.capped(500, 300, -1));
    assertEquals(300, CopiedOffsets.capped(500, 310, 300));
    assertEquals(290, CopiedOffsets.capped(500, 290, 300));
    assertEquals(0, CopiedOffsets.capped(500, 290, 0));
  }

  @Test
  public void aCopyFollowsTheSourceBackwardsAfterARestart() {
    copy(70);
    group.restart();
    assertEquals(Errors.NONE, copy(20));
    assertEquals(20, group.committed("t"));
  }

  @Test
  public void aGroupKeepsItsOwnCommitEvenWithTheEpochOfACopy() {
    var offset = new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, 80, CommittedOffset.COPY_EPOCH, "");
    group.send(new CommitOffsets("", null, -1, -1, List.of(offset), true));
    assertEquals(CopiedOffsets.MOVED, copy(90));
    assertEquals(80, group.committed("t"));
  }

  @Test
  public void aGroupKeepsACommitThatIsPendingInATransaction() {
    var offset = new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, 80, -1, "");
    var commit = new CommitOffsets("", null, -1, -1, List.of(offset), true);
    group.send(new CommitInTransaction(7, (short) 0, null, commit));
    assertEquals(CopiedOffsets.MOVED, copy(90));
    var other = new OffsetToCommit(Uuid.ZERO_UUID, "other", 0, 1, -1, "");
    group.sendUnwritten(new CommitOffsets("", null, -1, -1, List.of(other), true));
    assertEquals("also during another write", CopiedOffsets.MOVED, copy(90));
    group.end(7, true);
    assertEquals(80, group.committed("t"));
  }

  @Test
  public void aDeletionInTheSourceRemovesOnlyAnEarlierCopy() {
    group.commit("", -1, "t", 80);
    mirroredSinceMs = lastStoredMs() + 1;
    assertEquals(Errors.NONE, copy(-1));
    assertEquals(80, group.committed("t"));

    copy(0);
    assertEquals(CopiedOffsets.OVERTAKEN, copy("t", -1, lastStoredMs() - 1));
    assertEquals(0, group.committed("t"));
    copy("t", -1, lastStoredMs());
    assertEquals(-1, group.committed("t"));
  }

  @Test
  public void aCommitFromBeforeTheAdoptionIsReplaced() {
    group.commit("", -1, "t", 80);
    mirroredSinceMs = lastStoredMs();
    assertEquals(CopiedOffsets.MOVED, copy(90));
    mirroredSinceMs++;
    assertEquals(Errors.NONE, copy(90));
    assertEquals(90, group.committed("t"));
  }

  @Test
  public void nothingIsCopiedWhileAMemberSubscribes() {
    String member = group.stableAlone().memberId();
    assertEquals(CopiedOffsets.MOVED, copy(70));
    group.leave(member);
    assertEquals(Errors.NONE, copy(70));
  }

  @Test
  public void aDelayedCopyDoesNotUndoALaterOne() {
    copy(70);
    assertEquals(CopiedOffsets.OVERTAKEN, copy("t", 60, lastStoredMs() - 1));
    assertEquals(70, group.committed("t"));
  }

  @Test
  public void anUnchangedCopyIsRewrittenOnlyToRenewIt() {
    copy(70);
    group.pass(5_000);
    copy(70);
    assertEquals(1, group.journal().size());
    group.pass(RETENTION_MS / 2);
    copy(70);
    group.pass(RETENTION_MS * 3 / 4);
    assertEquals(70, group.committed("t"));
  }

  @Test
  public void anOrdinaryTopicGetsNoCopy() {
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, copy("ordinary", 70, 0));
    assertEquals(-1, group.committed("ordinary"));
  }

  private long lastStoredMs() {
    return ((OffsetStored) group.journal().get(group.journal().size() - 1))
        .offset()
        .commitTimestampMs();
  }

  /** The coordinator replaces a time in the future with its own. */
  private Errors copy(long offset) {
    return copy("t", offset, Long.MAX_VALUE);
  }

  private Errors copy(String topic, long offset, long readMs) {
    var offsets = List.of(new OffsetToCommit(Uuid.ZERO_UUID, topic, 0, offset, -1, ""));
    return ((OffsetsCommitted)
            group.ask(new CopyOffsets(offsets, readMs, Map.of("t", mirroredSinceMs))))
        .partitions()
        .get(0);
  }
}
