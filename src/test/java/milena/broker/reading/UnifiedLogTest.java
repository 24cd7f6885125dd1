package milena.broker.reading;

import static milena.broker.reading.TieredReplica.MIB;
import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import milena.log.KeyedLog;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.MissingKeyException;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.AbortedTransaction;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.Keys;
import milena.tiering.core.SegmentChain;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.SegmentTrailer.Mark;
import milena.tiering.runtime.cache.NotLoadedException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Readers get from the store what they would have got from the disk. */
public class UnifiedLogTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private TieredReplica replica;

  private TieredReplica open(int batchesPerSegment, int valueBytes) throws IOException {
    Path root = folder.getRoot().toPath();
    replica = new TieredReplica(root, new Uuid(1, 1), batchesPerSegment, valueBytes);
    return replica;
  }

  @After
  public void close() {
    replica.close();
  }

  private static List<Long> range(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  private long offsetAt(long timestampMs) throws IOException {
    return replica.await(new TimeSearch(timestampMs)).map(TimestampAndOffset::offset).orElse(-1L);
  }

  @Test
  public void aReaderGetsEachRecordOfBothTiersOnce() throws IOException {
    open(100, 10).write(250).move().start();
    assertEquals(200, replica.log().localStartOffset());
    assertEquals(range(0, 250), replica.readAll(0, 1000));
    assertEquals("a batch is never too large", List.of(42L), replica.read(42, 0));
  }

  @Test
  public void readsAndSearchesAgreeWithThoseOfTheLocalLog() throws IOException {
    open(5, MIB);
    Random random = new Random(1);
    while (replica.log().view().segmentCount() < 3) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      for (int i = random.nextInt(4); i >= 0; i--) {
        long timestampMs = NOW + replica.log().logEndOffset() + random.nextInt(200);
        batch.append(
            timestampMs, null, new byte[random.nextInt(random.nextBoolean() ? 50 : 30_000)]);
      }
      replica.keyed.append(batch.build());
    }
    LogView local = replica.copy().log().view();
    long tieredEnd = replica.chain().tieredEnd();
    List<Check> checks = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      long from = random.nextInt((int) tieredEnd);
      long upTo = from + 1 + random.nextInt(random.nextBoolean() ? 5 : 100);
      int maxBytes = random.nextInt(200_000);
      boolean atLeastOne = random.nextBoolean();
      Optional<TimestampAndOffset> found = local.offsetForTimestamp(NOW + from);
      List<Long> expected;
      try (LogSlice slice = local.read(from, upTo, maxBytes, atLeastOne)) {
        expected = TieredReplica.offsets(slice.readBatches());
      }
      checks.add(
          () -> {
            try (LogSlice slice =
                replica.await(log -> log.read(from, upTo, maxBytes, atLeastOne))) {
              List<Long> got = TieredReplica.offsets(slice.readBatches());
              boolean endsPiece =
                  !got.isEmpty()
                      && slice.position() + slice.sizeInBytes() == slice.channel().size();
              assertEquals(endsPiece ? expected.subList(0, got.size()) : expected, got);
              assertEquals(got.isEmpty() ? from : got.get(got.size() - 1) + 1, slice.nextOffset());
            }
            assertEquals(found, replica.await(new TimeSearch(NOW + from)));
          });
    }
    replica.move().start();
    for (Check check : checks) {
      check.run();
    }
  }

  private interface Check {
    void run() throws IOException;
  }

  @Test
  public void marksFromKafkasIndexLoseNoRecord() throws IOException {
    open(40, 100_000).write(41).move().start();
    replica.trailers =
        exact -> {
          List<Mark> late =
              exact.marks().stream()
                  .map(
                      mark ->
                          new Mark(
                              mark.offset() + (mark.position() == 0 ? 0 : 3),
                              mark.position(),
                              mark.newestMs()))
                  .toList();
          return new SegmentTrailer(exact.epochs(), exact.aborted(), exact.abortedUpTo(), late);
        };
    assertEquals(List.of(23L), replica.read(23, 1));
    assertEquals(34, offsetAt(NOW + 34));
    assertEquals(range(0, 41), replica.readAll(0, MIB));
  }

  @Test
  public void aLinkServesOnlyItsPartOfASegment() throws IOException {
    open(100, 10).write(250).move();
    Link first = replica.links.remove(0);
    replica.links.add(0, new Link(first.segment(), 0, 60));
    replica.start();
    assertEquals(range(50, 60), replica.read(50, MIB));
    Assert.assertThrows("a gap", NotLoadedException.class, () -> replica.read(60, MIB));
    Assert.assertThrows(NotLoadedException.class, () -> offsetAt(NOW + 70));
    assertEquals("behind the gap", range(100, 200), replica.read(100, MIB));
  }

  @Test
  public void aBridgeMovesReadersToTheNextRecord() throws IOException {
    long end = 1_000_000_200;
    open(100, 10).write(250).copy().bridge(1_000_000_000).start();
    assertEquals("also without new records", List.of(end - 1), replica.read(240, MIB));
    assertEquals(List.of(), replica.requests);
    assertEquals(199, replica.await(TimeSearch::newest).orElseThrow().offset());

    replica.write(2).publish();
    assertEquals(List.of(199L, end, end + 1), replica.readAll(199, MIB));
    assertEquals(end, offsetAt(NOW + 200));
    assertEquals(end, replica.whole().estimateFirstFrom(240).orElseThrow().offset());

    replica.keyed.append(replica.batch(NOW).producer(7, (short) 0, 0).transactional(true).build());
    replica.keyed.append(new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
    replica.publish();
    assertEquals(
        List.of(new AbortedTransaction(7, end + 2, end + 3)),
        replica.whole().abortedTransactions(240, end + 4));
  }

  @Test
  public void aSearchLoadsOneMegabyte() throws IOException {
    open(40, 100_000).write(90).move().start();
    assertEquals(65, offsetAt(NOW + 65));
    assertEquals(2, replica.requests.size());
    assertEquals(1, replica.requests.get(1) / MIB);

    assertEquals(85, offsetAt(NOW + 85));
    assertEquals(-1, offsetAt(NOW + 90));
    assertEquals(89, replica.await(TimeSearch::newest).orElseThrow().offset());
    assertEquals(NOW + 50, replica.whole().estimateFirstFrom(50).orElseThrow().timestampMs(), 1);
    assertEquals("these needed no store", 2, replica.requests.size());

    replica.log().raiseLogStart(17);
    replica.publish();
    assertEquals(17, offsetAt(0));
  }

  @Test
  public void abortedTransactionsAreKnownWhereverTheirMarkersLie() throws IOException {
    open(100, 10).write(50);
    replica.keyed.append(replica.batch(NOW).producer(7, (short) 0, 0).transactional(true).build());
    replica.write(169).keyed.append(new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
    replica.write(10).move().start();
    List<AbortedTransaction> aborted = List.of(new AbortedTransaction(7, 50, 220));

    replica.trailers = all -> new SegmentTrailer(all.epochs(), List.of(), 200, all.marks());
    assertEquals("from the disk", aborted, replica.await(log -> log.abortedTransactions(0, 100)));
    assertEquals(List.of(), replica.await(log -> log.abortedTransactions(0, 50)));

    replica.write(100).move().publish();
    Assert.assertThrows(
        "the store knows too little",
        NotLoadedException.class,
        () -> replica.await(log -> log.abortedTransactions(0, 100)));
    replica.trailers = all -> all;
    replica.nowMs += 1_000;
    assertEquals("from the store", aborted, replica.await(log -> log.abortedTransactions(0, 100)));
  }

  @Test
  public void encryptedRecordsStayEncryptedInTheCache() throws IOException {
    open(100, 10).keyed.useKey("shop-1");
    for (int i = 0; i < 150; i++) {
      replica.keyed.put("k=secret");
    }
    replica.move().start();
    try (LogSlice slice = replica.await(log -> log.read(3, 4, MIB, true))) {
      assertTrue(
          new String(slice.readBatches().array(), StandardCharsets.ISO_8859_1).contains("secret"));
    }
    assertEquals(5, offsetAt(NOW + 5));
    for (Path file : replica.cachedFiles()) {
      assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains("secret"));
    }

    replica.keyed.keys = Keys.NONE;
    Assert.assertThrows(MissingKeyException.class, () -> replica.read(3, 1));
    Assert.assertThrows(MissingKeyException.class, () -> offsetAt(NOW + 5));
    replica.keyed.keys = new Keys(Map.of(), Map.of("shop-1", KeyedLog.SHOP_1.id()));
    assertEquals("an empty batch", List.of(3L), replica.read(3, 1));
    assertEquals(-1, offsetAt(NOW + 5));
  }

  @Test
  public void aSegmentThatLeavesTheDiskUnderAViewIsNotOutOfRange() throws IOException {
    UnifiedLog old = open(100, 10).write(250).copy().start().whole();
    replica.removeBelow(100);
    Assert.assertThrows(NotLoadedException.class, () -> old.read(5, 250, MIB, true));
    Assert.assertThrows(NotLoadedException.class, () -> new TimeSearch(NOW + 5).read(old));

    replica.log().raiseLogStart(10);
    replica.publish();
    Assert.assertThrows(OffsetOutOfLogException.class, () -> replica.read(5, MIB));
    replica.publish(true, SegmentChain.UNLISTED);
    Assert.assertThrows(NotLoadedException.class, () -> replica.read(10, MIB));
  }
}
