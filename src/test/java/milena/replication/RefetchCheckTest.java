package milena.replication;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import milena.common.OffsetRange;
import milena.log.segment.LeaderEpochs;
import milena.replication.FollowerState.Response;
import milena.replication.RefetchCheck.Result;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A follower has offsets 0 to 7 of epoch 1, except for 2 and 4. */
public class RefetchCheckTest extends JUnitSuite {
  private final RefetchCheck check =
      new RefetchCheck(
          List.of(new OffsetRange(2, 3), new OffsetRange(4, 5)),
          LeaderEpochs.EMPTY.with(1, 0),
          8,
          false);

  @Test
  public void theFollowerRefetchesIfTheLeaderLacksOnlyWhatItLacksToo() {
    assertEquals(
        Result.REFETCH, check.onResponse(response(0, false), batches(1, 1, 2, 3, 5, 6, 7)));
  }

  @Test
  public void theFollowerKeepsARecordBeforeItsGapThatTheLeaderLacks() {
    assertEquals(Result.KEEP_LOG, check.onResponse(response(0, false), batches(1, 2, 5, 6, 7)));
  }

  @Test
  public void theFollowerKeepsARecordAfterItsGapThatTheLeaderLacks() {
    assertEquals(Result.KEEP_LOG, check.onResponse(response(0, false), batches(1, 2, 3, 6, 7)));
  }

  @Test
  public void recordsThatTheLeaderHasDeletedAreNoReasonToTruncate() {
    assertEquals(Result.CONTINUE, check.onResponse(response(3, true), batches(1)));
    assertEquals(4, check.firstMissing());
    assertEquals(Result.KEEP_LOG, check.onResponse(response(5, true), batches(1)));
  }

  @Test
  public void aLeaderWithAShorterOrDivergedLogEndsTheCheck() {
    assertEquals(Result.REFETCH, check.onResponse(response(2, true), batches(1)));
    assertEquals(Result.REFETCH, check.onResponse(response(0, false), batches(2, 2)));
  }

  private static Response response(long logStart, boolean isOutOfRange) {
    return new Response(8, logStart, null, isOutOfRange, -1, null, null);
  }

  private static ByteBuffer batches(int leaderEpoch, long... offsets) {
    ByteBuffer all = ByteBuffer.allocate(1_000);
    for (long offset : offsets) {
      SimpleRecord record = new SimpleRecord(0, new byte[1]);
      all.put(MemoryRecords.withRecords(offset, Compression.NONE, leaderEpoch, record).buffer());
    }
    return all.flip();
  }
}
