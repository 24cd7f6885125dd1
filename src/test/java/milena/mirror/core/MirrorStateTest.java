package milena.mirror.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import milena.common.config.MirrorConfig.StopReason;
import milena.mirror.core.MirrorState.Copy;
import milena.mirror.core.MirrorStatus.State;
import milena.mirror.core.OverlapCheck.Comparison;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Covers the responses that the simulation's source never sends, and the reported status. */
public class MirrorStateTest extends JUnitSuite {
  private final MirrorState state = new MirrorState(0);

  @Before
  public void beginWithAnEmptyLog() {
    state.begin(7, 0, 0);
    state.onOverlapFound(OptionalLong.empty(), 0);
  }

  @Test
  public void batchesBeforeACorruptOneAreCopiedAndThenThePartitionWaits() {
    ByteBuffer corrupt = batch(2, "cd").put(RecordBatch.HEADER_SIZE, (byte) 0);
    assertEquals(2, copy(fetched(0, 4, batch(0, "ab"), corrupt), 0).nextOffset());
    assertEquals(Optional.empty(), state.onFetched(fetched(0, 4, corrupt), 0));
    assertEquals(State.WAITING, state.status(2).state());
    assertTrue(state.isDue(10_000));
  }

  @Test
  public void aBatchPastTheHighWatermarkIsNotCopied() {
    for (int i = 0; i < 2; i++) {
      assertEquals(Optional.empty(), state.onFetched(fetched(0, 2, batch(1L << 40, "ab")), 0));
    }
    assertEquals(State.WAITING, state.status(0).state());
  }

  @Test
  public void anOldMessageFormatStopsThePartition() {
    state.onFetched(fetched(0, 1, batch(0, "a").put(RecordBatch.MAGIC, (byte) 1)), 0);
    assertEquals(Optional.of(StopReason.UNSUPPORTED), state.stopReason());
    assertFalse(state.isDue(Long.MAX_VALUE));
  }

  @Test
  public void anUnknownFlagStopsThePartition() {
    ByteBuffer flagged = batch(0, "a").putShort(RecordBatch.ATTRIBUTES, (short) 0x8000);
    flagged.putInt(RecordBatch.CRC, (int) RecordBatch.at(flagged, 0).computeCrc());
    state.onFetched(fetched(0, 1, flagged), 0);
    assertEquals(Optional.of(StopReason.UNSUPPORTED), state.stopReason());
  }

  @Test
  public void onlyOffsetsThatAreDeletedAfterTheFirstCopyCountAsSkipped() {
    long start = 1L << 60;
    state.onOutOfRange(start, 0);
    assertTrue(copy(fetched(start, start), 0).records().remaining() < 1_000);
    assertEquals(0, state.status(start).skippedOffsets());

    state.onOutOfRange(start + 30, 0);
    assertEquals(OptionalLong.of(start + 30), state.nextFetch(0));
    copy(fetched(start + 30, start + 31, batch(start + 29, "ab")), 0);
    assertEquals(30, state.status(start).skippedOffsets());
  }

  @Test
  public void aLongPauseNeedsANewCheck() {
    assertEquals(OptionalLong.of(0), state.nextFetch(10_000));
    assertEquals(OptionalLong.empty(), state.nextFetch(10_001));
    assertTrue(state.isDue(10_001));
  }

  @Test
  public void theLagOfAMirrorThatIsAlwaysSlightlyBehindDoesNotGrow() {
    for (int i = 0; i <= 100; i++) {
      copy(fetched(0, i + 2, batch(i, "a")), i * 1_000L);
    }
    state.onError("the source is down", 200_000);
    assertEquals(99_000, state.status(101).caughtUpMs());
    assertEquals(1, state.status(101).lagRecords());
  }

  @Test
  public void aNewLeaderThatIsBehindCountsItsLagFromTheLastRecord() {
    MirrorState successor = new MirrorState(9_000);
    successor.onLastRecordTime(2_000);
    assertEquals(9_000, successor.status(3).caughtUpMs());
    successor.onError("the source is down", 9_100);
    assertEquals(2_000, successor.status(3).caughtUpMs());

    successor.begin(8, 3, 3);
    successor.onOverlapFound(OptionalLong.empty(), 9_500);
    successor.onFetched(fetched(3, 4), 9_500);
    assertEquals(2_000, successor.status(3).caughtUpMs());
    Copy last = (Copy) successor.onFetched(fetched(3, 4, batch(3, "d")), 9_600).orElseThrow();
    successor.onWritten(last, 9_600);
    successor.onLastRecordTime(2_000);
    assertEquals(9_600, successor.status(4).caughtUpMs());
  }

  @Test
  public void compactionOnEitherSideIsNoDivergence() throws IOException {
    FetchedBatches local = fetched(0, 4, batch(0, "a-cd"));
    OverlapCheck check = new OverlapCheck(offset -> local, 0, 4);
    assertEquals(new Comparison(false, 4, true), check.compare(fetched(0, 4, batch(0, "-bc-")), 0));
    assertEquals(new Comparison(false, 4, false), check.compare(fetched(0, 9, batch(8, "x")), 0));
    assertEquals(new Comparison(true, 3, true), check.compare(fetched(0, 4, batch(0, "abcx")), 0));
  }

  @Test
  public void theThroughputLimitHoldsWithinTenPercent() {
    for (int brokers : List.of(1, 3, 20)) {
      FetchBudget budget = new FetchBudget(1L << 30);
      budget.limit(10_000_000);
      long bytes = 0;
      for (long nowMs = 60_000; nowMs < 70_000; nowMs += 100) {
        if (budget.allowsFetch(nowMs)) {
          int round = brokers * budget.fetchBytes(brokers);
          budget.spend(round, nowMs + 50);
          bytes += round;
        }
      }
      assertEquals(100e6, bytes, 10e6);
      budget.limit(0);
      assertTrue(budget.allowsFetch(70_000));
    }
  }

  private Copy copy(FetchedBatches fetched, long nowMs) {
    Copy copy = (Copy) state.onFetched(fetched, nowMs).orElseThrow();
    state.onWritten(copy, nowMs);
    return copy;
  }

  /** Each letter is the value of a record, and a dash is an offset that compaction has removed. */
  private static ByteBuffer batch(long base, String values) {
    BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(base);
    for (int i = 0; i < values.length(); i++) {
      if (values.charAt(i) != '-') {
        ByteBuffer value = ByteBuffer.wrap(new byte[] {(byte) values.charAt(i)});
        batch.append(base + i, 1, null, value, new Header[0]);
      }
    }
    return batch.lastOffset(base + values.length() - 1).build();
  }

  private static FetchedBatches fetched(long start, long end, ByteBuffer... batches) {
    ByteBuffer records = ByteBuffer.allocate(1_000);
    Stream.of(batches).forEach(each -> records.put(each.duplicate()));
    return new FetchedBatches(records.flip(), List.of(), start, end, end);
  }
}
