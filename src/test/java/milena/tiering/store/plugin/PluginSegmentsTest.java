package milena.tiering.store.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.log.TieredHistory;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerSnapshots;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LeaderEpochs;
import milena.record.AbortedTransaction;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.SegmentTrailer.Mark;
import milena.tiering.core.StoredSegment;
import milena.tiering.store.StoreException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Test;

/** What Kafka's plugins are given, and what a leader and its readers make of their answers. */
public class PluginSegmentsTest extends PluginFixture {
  @Before
  public void startPlugins() throws IOException {
    start();
  }

  private RemoteLogSegmentMetadata record(long baseOffset) {
    return metadata.segments.values().stream()
        .filter(each -> each.startOffset() == baseOffset)
        .findFirst()
        .orElseThrow();
  }

  private Map<IndexType, byte[]> indexes(long baseOffset) {
    return storage.copies.get(record(baseOffset).remoteLogSegmentId()).indexes();
  }

  private Path file(long offset, String suffix) {
    return LogFiles.path(log.directory(), offset, suffix);
  }

  @Test
  public void aCopyAndADeletionTakeKafkasSteps() throws IOException {
    append(NOW, 10, 0);
    append(NOW, 10, 1);
    roll();
    append(NOW + 5, 10, 1);
    append(NOW + 3, 10, 4);
    roll();
    storage.custom = Optional.of(new CustomMetadata(new byte[4]));
    StoredSegment stored = copy(1);

    assertEquals(
        List.of(
            "COPY_SEGMENT_STARTED",
            "copy",
            "range 155-155",
            "fetch",
            "stream closed",
            "OFFSET 2",
            "TIMESTAMP 2",
            "COPY_SEGMENT_FINISHED"),
        calls.take());
    assertEquals(List.of(stored), store.list(PARTITION).segments());
    assertEquals(log.view().epochs().checksum(2, 4), stored.epochsCrc());
    assertEquals(3, record(2).endOffset());
    assertEquals(NOW + 5, record(2).maxTimestampMs());
    assertEquals(Map.of(1, 2L, 4, 3L), record(2).segmentLeaderEpochs());
    assertTrue(record(2).isTxnIdxEmpty());
    assertEquals(
        "0\n3\n0 0\n1 1\n4 3\n", new String(indexes(2).get(IndexType.LEADER_EPOCH), UTF_8));
    assertEquals(List.of(), LogFiles.namesIn(directory().resolve("tier-staging")));

    store.delete(PARTITION, stored);
    store.delete(PARTITION, stored);
    assertEquals(
        List.of("DELETE_SEGMENT_STARTED", "delete", "DELETE_SEGMENT_FINISHED"), calls.take());
    assertEquals(Map.of(), storage.copies);
  }

  @Test
  public void marksLeadToBatchesAndNeverUnderstateTheirTimes() throws IOException {
    long[] times = {NOW + 1, NOW + 2, NOW + 3, NOW + 9, NOW + 4, NOW + 5, NOW + 6};
    for (long time : times) {
      append(time, 600_000, 0);
    }
    roll();
    StoredSegment stored = copy(0);
    List<Mark> marks = store.trailer(PARTITION, stored).marks();
    assertEquals(List.of(0L, 2L, 4L, 6L), marks.stream().map(Mark::offset).toList());
    assertEquals(
        List.of(NOW + 3, NOW + 9, NOW + 9, NOW + 9), marks.stream().map(Mark::newestMs).toList());

    calls.take();
    int from = marks.get(1).position();
    int to = marks.get(2).position();
    byte[] local = Files.readAllBytes(file(0, LogFiles.LOG));
    assertEquals(2, ByteBuffer.wrap(local).getLong(from));
    assertArrayEquals(Arrays.copyOfRange(local, from, to), read(stored, from, to - from));
    assertEquals(List.of("range " + from + "-" + (to - 1), "fetch", "stream closed"), calls.take());
  }

  private byte[] read(StoredSegment stored, int position, int length) throws IOException {
    Path piece = folder.newFile().toPath();
    try (FileChannel into = FileChannel.open(piece, StandardOpenOption.WRITE)) {
      store.read(PARTITION, stored, position, length, into);
    }
    return Files.readAllBytes(piece);
  }

  @Test
  public void aShortOrMissingSegmentIsTheStoresFailureButABrokenFileIsNot() throws IOException {
    writeSegments(1);
    StoredSegment stored = copy(0);
    failsWith("too few bytes", () -> read(stored, 1, stored.logBytes()));
    FileChannel closed = FileChannel.open(folder.newFile().toPath(), StandardOpenOption.WRITE);
    closed.close();
    assertFalse(
        Assert.assertThrows(IOException.class, () -> store.read(PARTITION, stored, 0, 1, closed))
            instanceof StoreException);
    storage.copies.clear();
    Assert.assertThrows(StoreException.Missing.class, () -> read(stored, 0, 1));
    Assert.assertThrows(StoreException.Missing.class, () -> store.trailer(PARTITION, stored));
  }

  @Test
  public void missingAndTornFilesBesideASegmentAreMadeUpFor() throws IOException {
    append(NOW, 5000, 0);
    append(NOW + 1, 5000, 0);
    roll();
    writeSegments(1);
    byte[] offsets = Files.readAllBytes(file(0, LogFiles.OFFSET_INDEX));
    byte[] times = Files.readAllBytes(file(0, LogFiles.TIME_INDEX));
    Files.delete(file(0, LogFiles.OFFSET_INDEX));
    Files.write(file(0, LogFiles.TIME_INDEX), new byte[5]);
    Files.delete(file(2, LogFiles.PRODUCER_SNAPSHOT));
    Files.write(file(3, LogFiles.PRODUCER_SNAPSHOT), new byte[3]);
    copy(0);
    copy(1);
    assertArrayEquals(offsets, indexes(0).get(IndexType.OFFSET));
    assertArrayEquals(times, indexes(0).get(IndexType.TIMESTAMP));
    for (long base : new long[] {0, 2}) {
      byte[] snapshot = indexes(base).get(IndexType.PRODUCER_SNAPSHOT);
      assertEquals(List.of(), ProducerSnapshots.parse(ByteBuffer.wrap(snapshot)));
    }
  }

  @Test
  public void aDamagedSegmentIsNotCopied() throws IOException {
    writeSegments(1);
    byte[] bytes = Files.readAllBytes(file(0, LogFiles.LOG));
    bytes[bytes.length - 2]++;
    Files.write(file(0, LogFiles.LOG), bytes);
    Assert.assertThrows(DamagedLogException.class, () -> copy(0));
    assertEquals(List.of(), calls.take());
  }

  /** Producers 7 and 8 write at 0 and 1. Their markers lie at 3 and 4, in segments of their own. */
  private void writeLongTransactions() throws IOException {
    beginTransaction(7);
    beginTransaction(8);
    roll();
    writeSegments(1);
    endTransaction(8, false);
    roll();
    endTransaction(7, false);
    roll();
    writeSegments(1);
  }

  @Test
  public void milenasCopyNamesItsAbortedTransactionsWhereverTheyEnd() throws IOException {
    writeLongTransactions();
    Files.delete(file(2, LogFiles.PRODUCER_SNAPSHOT));
    SegmentTrailer trailer = store.trailer(PARTITION, copy(0));
    assertEquals(
        List.of(new AbortedTransaction(8, 1, 3), new AbortedTransaction(7, 0, 4)),
        trailer.aborted());
    assertEquals(Long.MAX_VALUE, trailer.abortedUpTo());
  }

  @Test
  public void kafkasCopiesAreSearchedUntilTheirTransactionsHaveEnded() throws IOException {
    writeLongTransactions();
    StoredSegment first = copyAsKafka(0);
    assertEquals(2, store.trailer(PARTITION, first).abortedUpTo());
    copyAsKafka(1);
    copyAsKafka(2);
    SegmentTrailer trailer = store.trailer(PARTITION, first);
    assertEquals(List.of(new AbortedTransaction(8, 1, 3)), trailer.aborted());
    assertEquals(4, trailer.abortedUpTo());

    copyAsKafka(3);
    StoredSegment last = copyAsKafka(4);
    trailer = store.trailer(PARTITION, first);
    assertEquals(2, trailer.aborted().size());
    assertEquals(Long.MAX_VALUE, trailer.abortedUpTo());
    assertFalse(calls.take().contains("TRANSACTION 5"));
    assertEquals(Long.MAX_VALUE, store.trailer(PARTITION, last).abortedUpTo());

    indexes(3).put(IndexType.TRANSACTION, new byte[33]);
    failsWith("is damaged", () -> store.trailer(PARTITION, first));
  }

  /** Kafka stores the log's own transaction index, and may claim one where there is none. */
  private StoredSegment copyAsKafka(int index) throws IOException {
    StoredSegment stored = copy(index);
    Path own = file(stored.baseOffset(), LogFiles.TRANSACTION_INDEX);
    indexes(stored.baseOffset())
        .put(IndexType.TRANSACTION, Files.exists(own) ? Files.readAllBytes(own) : null);
    return stored;
  }

  @Test
  public void theLogStartRisesOverWhatWasDeletedAndNeverOverTheDisk() throws IOException {
    writeSegments(4);
    List<StoredSegment> stored = List.of(copy(0), copy(1), copy(2), copy(3));
    store.delete(PARTITION, stored.get(0));
    assertEquals("the disk has it all", -1, store.list(PARTITION).logStart());

    log.restartBehind(new TieredHistory(0, 3, LeaderEpochs.EMPTY.with(0, 0).with(5, 2), List.of()));
    assertEquals(1, store.list(PARTITION).logStart());
    for (StoredSegment each : stored) {
      store.delete(PARTITION, each);
    }
    assertEquals(3, store.list(PARTITION).logStart());

    metadata.highestByEpoch.clear();
    assertEquals("an empty plugin", -1, store.list(PARTITION).logStart());
  }

  @Test
  public void copiesThatThePlugInLearnsOfDuringAListingAreNotTakenForDeleted() throws IOException {
    writeSegments(2);
    copy(0);
    copy(1);
    log.restartBehind(new TieredHistory(0, 2, LeaderEpochs.EMPTY.with(0, 0), List.of()));
    var both = Map.copyOf(metadata.segments);
    var first = record(0).remoteLogSegmentId();
    metadata.afterList =
        () -> {
          metadata.segments.putAll(both);
          metadata.highestByEpoch.put(0, 1L);
        };
    for (var unseen : List.of(both.keySet(), List.of(first))) {
      unseen.forEach(metadata.segments::remove);
      metadata.highestByEpoch.clear();
      assertEquals(-1, store.list(PARTITION).logStart());
    }
  }
}
