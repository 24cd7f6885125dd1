package milena.log;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import milena.log.disk.LogFiles;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LeaderEpochs;
import milena.record.AbortedTransaction;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.tiering.core.Listing;
import milena.tiering.core.ObjectName;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.SegmentTrailer.Mark;
import milena.tiering.core.StartNote;
import milena.tiering.core.StoredSegment;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.TrailerFormat;
import milena.tiering.store.BucketSegments;
import milena.tiering.store.DirectoryObjects;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.StoreException;
import milena.tiering.store.TransferThrottle;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What a log's segments become in Milena's own store, and what comes back from there. */
public class StoredSegmentsTest extends JUnitSuite {
  private static final long NOW = TestBatches.NOW;
  private static final String LARGE = "v".repeat(600_000);
  private static final TieredPartition PARTITION =
      new TieredPartition("t".repeat(249), new Uuid(1, 1), 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private PartitionLog log;
  private SegmentStore store;
  private Path objects;

  /** The first segment has the offsets 0 to 4, and an aborted transaction without its marker. */
  @Before
  public void write() throws Exception {
    Path root = folder.newFolder("store").toPath();
    objects = root.resolve(ObjectName.directory("cluster", PARTITION));
    store = new BucketSegments(new DirectoryObjects(root), () -> "cluster");
    log =
        PartitionLog.open(
            folder.getRoot().toPath().resolve("t-0"),
            new TopicPartition("t", 0),
            PARTITION.topicId(),
            CompactionTest.config(2_500_000, false),
            PartitionLog.OpenOptions.NEW,
            NOW);
    TestBatches.append(log, TestBatches.of(7, 0, 0, true, "v"), 0, NOW);
    for (long timestampMs : new long[] {NOW + 9, NOW + 1, NOW + 2, NOW + 3, NOW + 4}) {
      TestBatches.append(log, TestBatches.plain(timestampMs, LARGE), 2, NOW);
    }
    log.append(
        new ControlRecord(false, 1).toBatch(7, (short) 0, NOW), 3, new AppendOrigin.Marker(1), NOW);
    log.writeStaged();
  }

  @After
  public void close() throws IOException {
    log.close();
  }

  private StoredSegment copy() throws IOException {
    return store.copy(PARTITION, log.view().closedSegments().get(0), 3, TransferThrottle.FREE);
  }

  private Path segmentFile() {
    return LogFiles.path(log.directory(), 0, LogFiles.LOG);
  }

  @Test
  public void theListOfNamesSaysWhatWasCopied() throws IOException {
    StoredSegment stored = copy();
    assertEquals(stored, copy());
    StartNote note = new StartNote(3, 2);
    store.noteLogStart(PARTITION, note);
    Files.writeString(objects.resolve("README"), "somebody else's");

    assertEquals(new Listing(List.of(stored), List.of(note)), store.list(PARTITION));
    assertEquals(5, stored.nextOffset());
    assertEquals(NOW + 9, stored.newestMs());
    assertEquals(log.view().epochs().checksum(0, 5), stored.epochsCrc());

    store.delete(PARTITION, stored);
    store.forgetLogStart(PARTITION, note);
    assertEquals(List.of("README"), LogFiles.namesIn(objects));
  }

  @Test
  public void theTrailerLeadsToTheBatchesAndKnowsLaterAborts() throws IOException {
    StoredSegment stored = copy();
    SegmentTrailer trailer = store.trailer(PARTITION, stored);
    assertTrue(stored.hasAborted());
    assertEquals(List.of(new AbortedTransaction(7, 0, 6)), trailer.aborted());
    assertEquals(LeaderEpochs.EMPTY.with(0, 0).with(2, 1), trailer.epochs());
    assertEquals(List.of(0L, 3L), trailer.marks().stream().map(Mark::offset).toList());
    assertEquals(List.of(NOW + 9, NOW + 3), trailer.marks().stream().map(Mark::newestMs).toList());

    int from = trailer.marks().get(1).position();
    Path piece = folder.newFile().toPath();
    try (FileChannel into = FileChannel.open(piece, StandardOpenOption.WRITE)) {
      store.read(PARTITION, stored, from, stored.logBytes() - from, into);
    }
    byte[] local = Files.readAllBytes(segmentFile());
    assertEquals(3, ByteBuffer.wrap(local).getLong(from));
    assertArrayEquals(Arrays.copyOfRange(local, from, local.length), Files.readAllBytes(piece));
  }

  @Test
  public void aDamagedSegmentIsNotCopied() throws IOException {
    damage(segmentFile(), 1_000_000);
    Assert.assertThrows(DamagedLogException.class, this::copy);
    assertEquals(List.of(), store.list(PARTITION).segments());
  }

  @Test
  public void aDamagedTrailerIsTheStoresFailure() throws IOException {
    StoredSegment stored = copy();
    damage(objects.resolve(stored.id()), stored.logBytes() + 9);
    Assert.assertThrows(StoreException.class, () -> store.trailer(PARTITION, stored));
  }

  @Test
  public void aTruncatedObjectIsListedAsDamagedOrFailsItsVerification() throws IOException {
    StoredSegment stored = copy();
    try (FileChannel object =
        FileChannel.open(objects.resolve(stored.id()), StandardOpenOption.WRITE)) {
      object.truncate(object.size() - 1);
      Assert.assertThrows(StoreException.Damaged.class, () -> store.verify(PARTITION, stored));
      object.truncate(stored.logBytes());
      assertEquals(Set.of(stored), store.list(PARTITION).damaged());
    }
    assertEquals(stored, copy());
    assertEquals(Set.of(), store.list(PARTITION).damaged());
  }

  @Test
  public void damageToAnyPartOfABatchFailsTheFinalVerification() throws IOException {
    StoredSegment stored = copy();
    store.verifyBatches(PARTITION, stored, bytes -> {});
    for (int position : List.of(0, 8, 11, 16, 17, 30, 70, stored.logBytes() - 1)) {
      damage(objects.resolve(copy().id()), position);
      Assert.assertThrows(
          "byte " + position,
          StoreException.Damaged.class,
          () -> store.verifyBatches(PARTITION, stored, bytes -> {}));
    }
  }

  private static void damage(Path file, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);
  }

  /** Buckets outlive releases, so these bytes must stay readable. */
  @Test
  public void theFirstFormatStaysReadable() {
    assertEquals(
        new StoredSegment(
            "00000000000000000100-00000000000000000200-1700000000000-4096-fedcba98-1-7",
            100,
            200,
            NOW,
            4096,
            0xfedcba98,
            true,
            7),
        ObjectName.parseSegment(
                "00000000000000000100-00000000000000000200-1700000000000-4096-fedcba98-1-7")
            .orElseThrow());
    SegmentTrailer trailer =
        new SegmentTrailer(
            LeaderEpochs.EMPTY.with(0, 0).with(2, 1),
            List.of(new AbortedTransaction(7, 0, 6)),
            Long.MAX_VALUE,
            List.of(new Mark(0, 0, NOW)));
    String bytes =
        "AAAAAgAAAAAAAAAAAAAAAAAAAAIAAAAAAAAAAQAAAAEAAAAAAAAABwAAAAAAAAAAAAAAAAAAAAYAAAAB"
            + "AAAAAAAAAAAAAAAAAAABi8/laAAAAABQAAHsU/D9";
    assertEquals(trailer, TrailerFormat.decode(Base64.getDecoder().decode(bytes)));
    assertEquals(-1694386804, trailer.epochs().checksum(0, 5));
  }
}
