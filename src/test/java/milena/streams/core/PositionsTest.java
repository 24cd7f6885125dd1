package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.record.AbortedTransaction;
import milena.record.BatchBuilder;
import milena.streams.core.ReadPosition.Cause;
import milena.streams.core.ReadPosition.Deliver;
import milena.streams.core.ReadPosition.Fail;
import milena.streams.core.ReadPosition.FetchNext;
import milena.streams.core.ReadPosition.Lookup;
import milena.streams.core.ReadPosition.Read;
import milena.streams.core.ReadPosition.Reset;
import milena.streams.core.ReadPosition.Retry;
import milena.streams.link.ReadResponse;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Read positions, delivered records and commits. */
public class PositionsTest extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 3);

  private static ByteBuffer batch(long baseOffset, int records) {
    return batch(new BatchBuilder(Compression.NONE).baseOffset(baseOffset), records);
  }

  private static ByteBuffer batch(BatchBuilder builder, int records) {
    for (int i = 0; i < records; i++) {
      builder.append(i, null, new byte[] {(byte) i});
    }
    return builder.build();
  }

  private static ByteBuffer join(ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(10_000);
    for (ByteBuffer each : batches) {
      all.put(each);
    }
    return all.flip();
  }

  private static ReadResponse records(ByteBuffer bytes) {
    return new ReadResponse(Errors.NONE, 100, List.of(), bytes);
  }

  @Test
  public void readsContinueAfterTheLastRecord() {
    ReadPosition position = ReadPosition.at(PARTITION, OffsetReset.NONE, 12);
    assertEquals(new Read(12), position.next());
    ReadResponse response = records(join(batch(10, 5), batch(15, 2)));
    assertEquals(12, ((Deliver) position.read(response)).chunk().fromOffset());
    assertEquals(new Read(17), position.next());
    assertEquals(new FetchNext(), position.read(ReadResponse.empty(Errors.NONE, 17)));
    assertEquals(new Read(17), position.next());
  }

  @Test
  public void positionsOutOfRangeAreReset() {
    ReadPosition position = ReadPosition.unknown(PARTITION, OffsetReset.EARLIEST);
    assertEquals(new Lookup(-2), position.next());
    assertEquals(
        new Retry(Errors.NOT_LEADER_OR_FOLLOWER),
        position.lookedUp(Errors.NOT_LEADER_OR_FOLLOWER, -1));
    assertEquals(new Reset(Cause.NO_OFFSET, -1), position.lookedUp(Errors.NONE, 7));
    assertEquals(new Read(7), position.next());
    assertEquals(new FetchNext(), position.read(ReadResponse.empty(Errors.OFFSET_OUT_OF_RANGE, 3)));
    assertEquals(new Lookup(-2), position.next());
  }

  @Test
  public void aTimestampAfterAllRecordsMeansTheEnd() {
    ReadPosition position = ReadPosition.atTime(PARTITION, OffsetReset.NONE, 5_000);
    assertEquals(new Lookup(5_000), position.next());
    position.lookedUp(Errors.NONE, -1);
    Assert.assertThrows(NoOffsetForPartitionException.class, position::next);
    ReadPosition lenient = ReadPosition.atTime(PARTITION, OffsetReset.EARLIEST, 5_000);
    lenient.lookedUp(Errors.NONE, -1);
    assertEquals(new Lookup(-1), lenient.next());
  }

  @Test
  public void withoutAPolicyItFails() {
    ReadPosition position = ReadPosition.at(PARTITION, OffsetReset.NONE, 12);
    Fail fail = (Fail) position.read(ReadResponse.empty(Errors.OFFSET_OUT_OF_RANGE, 3));
    assertEquals(OffsetOutOfRangeException.class, fail.cause().getClass());
    assertTrue(
        ReadPosition.at(PARTITION, OffsetReset.NONE, 12).read(records(ByteBuffer.allocate(80)))
            instanceof Fail);
  }

  @Test
  public void aCursorFetchesOneChunkAheadAndStopsAtItsEndOffset() {
    FeedCursor cursor = new FeedCursor(ReadPosition.at(PARTITION, OffsetReset.NONE, 10), 0, 17);
    assertEquals(new Read(10), cursor.ask());
    assertNull("one request at a time", cursor.ask());
    cursor.responded(cursor.fetching().read(records(batch(10, 5))));
    assertNull("a chunk waits", cursor.ask());
    Chunk first = cursor.take();
    assertEquals(new Read(15), cursor.ask());
    cursor.responded(cursor.fetching().read(records(batch(15, 5))));
    cursor.emitted(12);
    assertEquals("fetched records don't count", 12, cursor.position());
    cursor.giveBack(first);
    assertEquals(first, cursor.take());
    cursor.finish();
    assertEquals(15, cursor.take().fromOffset());
    assertNull("all is fetched", cursor.ask());
    assertFalse(cursor.isAtEnd());
    cursor.finish();
    assertTrue(cursor.isAtEnd());
    assertEquals("the chunk's records behind the end are not read", 17, cursor.position());
  }

  private static List<Long> offsets(Chunk chunk) {
    List<Long> offsets = new ArrayList<>();
    try (ChunkReader reader = new ChunkReader(true)) {
      reader.start(chunk);
      while (reader.next()) {
        offsets.add(reader.offset());
      }
    }
    return offsets;
  }

  @Test
  public void onlyVisibleRecordsAreDelivered() {
    ByteBuffer aborted =
        batch(
            new BatchBuilder(Compression.NONE)
                .baseOffset(15)
                .producer(9, (short) 0, 0)
                .transactional(true),
            2);
    ByteBuffer marker = batch(new BatchBuilder(Compression.NONE).baseOffset(17).control(true), 1);
    ByteBuffer squeezed = batch(new BatchBuilder(Compression.gzip().build()).baseOffset(18), 2);
    ByteBuffer all = join(batch(10, 5), aborted, marker, squeezed);
    assertEquals(
        List.of(12L, 13L, 14L, 18L, 19L),
        offsets(
            new Chunk(PARTITION, 12, all.duplicate(), List.of(new AbortedTransaction(9, 15, 16)))));
    assertEquals(
        List.of(13L, 14L, 15L, 16L, 18L, 19L),
        offsets(new Chunk(PARTITION, 13, all.duplicate(), List.of())));
  }

  @Test
  public void aDamagedBatchIsNotDelivered() {
    ByteBuffer damaged = batch(10, 5);
    damaged.put(damaged.limit() - 2, (byte) 0x55);
    Assert.assertThrows(
        CorruptRecordException.class, () -> offsets(new Chunk(PARTITION, 10, damaged, List.of())));
  }

  private static Position at(long reading, long offset) {
    return new Position(PARTITION, reading, offset, 0, "");
  }

  @Test
  public void oneCommitIsInProgressWhileTheNextGathers() {
    PendingCommits<String> commits = new PendingCommits<>();
    commits.add(List.of(at(1, 10)), "a");
    assertEquals(Map.of(PARTITION, at(1, 10)), commits.begin());
    commits.add(List.of(at(1, 30)), "b");
    commits.add(List.of(at(1, 20)), "c");
    assertFalse("one at a time", commits.isReady());
    commits.retry();
    assertEquals("the latest counts", Map.of(PARTITION, at(1, 30)), commits.begin());
    assertEquals(List.of("a", "b", "c"), commits.end());
    assertTrue(commits.isEmpty());
  }

  @Test
  public void aLeaderThatLacksTheLastEpochIsReadFromWhereThatEpochStarted() {
    for (OffsetReset reset : OffsetReset.values()) {
      ReadPosition position = ReadPosition.at(PARTITION, reset, 5);
      position.onLeaderEpoch(2);
      position.read(records(join(inEpoch(0, batch(5, 5)), inEpoch(2, batch(10, 5)))));
      position.onLeaderEpoch(3);
      assertEquals(new ReadPosition.Validate(2), position.next());
      ReadPosition.Verdict verdict = position.validated(Errors.NONE, 0, 13);
      if (reset == OffsetReset.NONE) {
        assertEquals(LogTruncationException.class, ((Fail) verdict).cause().getClass());
      } else {
        assertEquals(new Reset(Cause.TRUNCATION, 15), verdict);
        assertEquals(new Read(10), position.next());
      }
    }
  }

  private static ByteBuffer inEpoch(int leaderEpoch, ByteBuffer batch) {
    return batch.putInt(Long.BYTES + Integer.BYTES, leaderEpoch);
  }
}
