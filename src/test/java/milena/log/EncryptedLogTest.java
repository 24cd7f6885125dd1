package milena.log;

import static milena.log.KeyedLog.SHOP_1;
import static milena.log.KeyedLog.SHOP_2;
import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import milena.log.compaction.Compaction;
import milena.log.segment.DamagedLogException;
import milena.log.segment.MissingKeyException;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.EncryptedBatch;
import milena.record.KeyId;
import milena.record.Keys;
import milena.record.RecordBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A log whose topic names a key: its files, its readers and its compaction. */
public class EncryptedLogTest extends JUnitSuite {
  private static final Keys ONLY_SHOP_2 = new Keys(Map.of("shop-2", SHOP_2), Map.of());
  private static final Keys SHOP_1_ERASED =
      new Keys(Map.of("shop-2", SHOP_2), Map.of("shop-1", SHOP_1.id()));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private KeyedLog topic;

  @Before
  public void open() throws IOException {
    topic = new KeyedLog(folder.newFolder().toPath(), new Uuid(1, 1));
  }

  @After
  public void close() {
    topic.close();
  }

  @Test
  public void eachEncryptionDrawsItsOwnNonce() throws IOException {
    AtomicLong drawn = new AtomicLong();
    topic.nonces = nonce -> ByteBuffer.wrap(nonce).putLong(16, drawn.incrementAndGet());
    topic.put("a=1", "b=1");
    topic.put("a=1", "c=1");
    assertEquals(List.of(1L, 2L), counters());

    topic.log.truncateTo(2);
    topic.put("a=1", "c=1");
    assertEquals(List.of(1L, 3L), counters());

    putInNewSegment("d=1");
    topic.compact();
    assertEquals("only the first batch lost a record", List.of(5L, 3L, 4L), counters());
    assertEquals(List.of("b=1", "a=1", "c=1", "d=1"), topic.readAll());
  }

  @Test
  public void aSegmentHasOneKindAlsoAfterARestart() throws IOException {
    List<Boolean> encrypted = new ArrayList<>();
    for (String key : List.of("", "shop-1", "shop-2", "", "shop-1")) {
      topic.useKey(key);
      topic.restart();
      topic.put("k=" + topic.log.logEndOffset());
      try (LogSlice slice = topic.slice(topic.log.logEndOffset() - 1)) {
        encrypted.add(slice.isEncrypted());
      }
    }
    assertEquals(List.of(false, true, true, false, true), encrypted);
    assertEquals(4, topic.segments().size());
    assertEquals(List.of("k=0", "k=1", "k=2", "k=3", "k=4"), topic.readAll());
  }

  @Test
  public void aMarkerNeedsNoKeyAndHidesNoEncryptedBatch() throws IOException {
    topic.keys = Keys.NONE;
    topic.append(new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
    topic.keys = KeyedLog.BOTH;
    topic.put("a=1");
    topic.restart();

    assertEquals(1, topic.segments().size());
    assertEquals(List.of("a=1"), topic.read(0));
  }

  @Test
  public void aSegmentThatTruncationEmptiedTakesTheOtherKind() throws IOException {
    topic.put("a=1");
    topic.log.truncateTo(0);
    topic.useKey("");
    topic.put("b=1");

    try (LogSlice slice = topic.slice(0)) {
      assertFalse(slice.isEncrypted());
    }
    assertEquals(1, topic.segments().size());
  }

  @Test
  public void withoutItsKeyNothingIsWrittenAndReadersStopBeforeIt() throws IOException {
    topic.useKey("shop-2");
    topic.put("a=1");
    topic.useKey("shop-1");
    topic.put("b=1");
    topic.keys = ONLY_SHOP_2;

    Assert.assertThrows(MissingKeyException.class, () -> topic.put("c=1"));
    assertEquals(List.of("a=1"), topic.read(0));
    Assert.assertThrows(MissingKeyException.class, () -> topic.read(1));
    Assert.assertThrows(
        MissingKeyException.class, () -> topic.log.view().offsetForTimestamp(NOW + 1));

    topic.keys = KeyedLog.BOTH;
    topic.put("c=2");
    assertEquals(List.of("a=1", "b=1", "c=2"), topic.readAll());
  }

  @Test
  public void aTornTailIsCutWithoutAKey() throws IOException {
    topic.put("a=1");
    topic.put("b=1");
    Path segment = topic.segments().get(0);
    byte[] bytes = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(bytes, bytes.length - 5));
    topic.keys = Keys.NONE;
    topic.restart();

    assertEquals(1, topic.log.logEndOffset());
    topic.keys = KeyedLog.BOTH;
    assertEquals(List.of("a=1"), topic.readAll());
  }

  @Test
  public void aBatchOfAnotherTopicDoesNotDecrypt() throws IOException {
    topic.put("a=1");
    try (KeyedLog other = new KeyedLog(folder.newFolder().toPath(), new Uuid(2, 2))) {
      other.log.appendAsFollower(topic.stored().get(0).slice(), 0, NOW);
      other.log.writeStaged();
      Assert.assertThrows(DamagedLogException.class, () -> other.read(0));
    }
  }

  @Test
  public void aChangedRecordIsNoticedAndTheOthersStayReadable() throws IOException {
    putThreeAndDamageTheSecond(
        batch -> {
          batch.put(95, (byte) (batch.get(95) ^ 1));
          batch.putInt(RecordBatch.CRC, (int) RecordBatch.at(batch, 0).computeCrc());
        });

    assertEquals(List.of("a=1"), topic.read(0));
    assertEquals(
        "the batch at offset 1 of t doesn't decrypt with its key shop-1 (" + SHOP_1.id() + ")",
        Assert.assertThrows(DamagedLogException.class, () -> topic.read(1)).getMessage());
    assertEquals(List.of("c=1"), topic.read(2));
  }

  @Test
  public void aDamagedKeyIdIsNoMissingKey() throws IOException {
    putThreeAndDamageTheSecond(batch -> batch.put(62, (byte) (batch.get(62) ^ 1)));
    Assert.assertThrows(DamagedLogException.class, () -> topic.read(1));
  }

  @Test
  public void compactionFollowsTheSetting() throws IOException {
    topic.useKey("");
    topic.put("a=1", "b=1");
    topic.useKey("shop-1");
    topic.put("a=2");
    topic.compact();
    assertEquals(List.of(SHOP_1.id()), keyIds());

    topic.useKey("shop-2");
    putInNewSegment("c=1");
    assertEquals(List.of("a=1", "b=1", "a=2", "c=1"), topic.readAll());
    topic.compact();
    assertEquals(List.of(SHOP_2.id()), keyIds());

    topic.useKey("");
    topic.put("d=1");
    topic.compact();
    assertTrue(topic.stored().stream().noneMatch(RecordBatch::isEncrypted));
    assertEquals(List.of("b=1", "a=2", "c=1", "d=1"), topic.readAll());
  }

  @Test
  public void compactionWaitsForAMissingKey() throws IOException {
    topic.put("a=1", "a=2");
    putInNewSegment("b=1");
    topic.keys = ONLY_SHOP_2;
    Assert.assertThrows(MissingKeyException.class, topic::compact);

    topic.keys = KeyedLog.BOTH;
    topic.compact();
    assertEquals(List.of("a=2", "b=1"), topic.readAll());
  }

  @Test
  public void aCompactionThatWouldWriteInClearEndsWhenTheTopicNamesAKey() throws IOException {
    topic.put("a=1");
    topic.useKey("");
    topic.put("b=1");
    Compaction planned = topic.log.cleanup().planCompaction(NOW, 2).orElseThrow();
    topic.useKey("shop-1");
    TestBatches.compact(topic.log, planned);

    assertTrue(topic.stored().get(0).isEncrypted());
  }

  @Test
  public void aReplicaWithOutdatedSettingsDecryptsNothingIntoItsFiles() throws IOException {
    topic.put("a=1", "a=2");
    putInNewSegment("b=1");
    topic.useKey("");
    topic.compact();
    assertEquals(List.of(SHOP_1.id()), keyIds());
  }

  @Test
  public void theAgeOfAnErasedRecordIsThatOfItsBatch() throws IOException {
    topic.put("a=1", "b=2", "c=3");
    topic.useKey("shop-2");
    topic.put("d=4");
    topic.keys = SHOP_1_ERASED;
    LogView.TimestampAndOffset first = topic.log.view().firstFrom(1).orElseThrow();
    assertEquals(1, first.offset());
    assertEquals(TestBatches.NOW + 2, first.timestampMs());
    assertEquals(3, topic.log.view().offsetForTimestamp(0).orElseThrow().offset());
  }

  @Test
  public void erasedRecordsArePassedOverAndCompactedAway() throws IOException {
    topic.put("a=1", "b=1");
    topic.useKey("shop-2");
    topic.put("c=1", "d=1");
    topic.keys = SHOP_1_ERASED;

    assertEquals(List.of("c=1", "d=1"), topic.readAll());
    assertEquals(2, topic.log.view().offsetForTimestamp(NOW).orElseThrow().offset());
    assertEquals(3, topic.log.view().offsetForTimestamp(NOW + 3).orElseThrow().offset());
    assertEquals(3, topic.log.view().offsetOfMaxTimestamp().orElseThrow().offset());

    putInNewSegment("e=1");
    topic.compact();
    assertEquals(List.of(SHOP_2.id()), keyIds());
    topic.useKey("shop-1");
    Assert.assertThrows(MissingKeyException.class, () -> topic.put("f=1"));
  }

  @Test
  public void aKeyThatWasErasedByMistakeBringsItsRecordsBack() throws IOException {
    topic.put("a=1", "b=1");
    topic.useKey("shop-2");
    putInNewSegment("c=1");
    topic.keys = SHOP_1_ERASED;
    topic.isNewlyErased = true;
    topic.compact();
    topic.useKey("");
    putInNewSegment("d=1");
    Assert.assertThrows(MissingKeyException.class, topic::compact);

    topic.keys = KeyedLog.BOTH;
    assertEquals(List.of("a=1", "b=1", "c=1", "d=1"), topic.readAll());
  }

  @Test
  public void compactionContinuesAroundANewlyErasedKeyAndUndoingItRevivesNoDeletedRecord()
      throws IOException {
    topic.set("delete.retention.ms", 0L);
    topic.put("a=1", "b=1");
    topic.useKey("shop-2");
    topic.put("c=1");
    topic.put("c=2");
    topic.append(
        new BatchBuilder(Compression.NONE).append(NOW, TestBatches.bytes("a"), null).build());
    topic.keys = SHOP_1_ERASED;
    topic.isNewlyErased = true;
    for (String record : List.of("d=1", "e=1")) { // the second pass would expire the tombstone
      putInNewSegment(record);
      topic.compact();
    }
    assertEquals(List.of("c=2", "a=null", "d=1", "e=1"), topic.readAll());
    assertTrue(topic.log.cleanup().planCompaction(NOW, topic.log.logEndOffset()).isEmpty());

    topic.keys = KeyedLog.BOTH;
    putInNewSegment("f=1");
    topic.compact();
    assertEquals(List.of("b=1", "c=2", "a=null", "d=1", "e=1", "f=1"), topic.readAll());
    putInNewSegment("g=1");
    topic.compact();
    assertEquals(List.of("b=1", "c=2", "d=1", "e=1", "f=1", "g=1"), topic.readAll());
  }

  private void putInNewSegment(String record) throws IOException {
    topic.set("internal.segment.bytes", 1);
    topic.put(record);
    topic.set("internal.segment.bytes", 1 << 20);
  }

  private void putThreeAndDamageTheSecond(Consumer<ByteBuffer> damage) throws IOException {
    topic.put("a=1");
    topic.put("b=1");
    topic.put("c=1");
    byte[] bytes = Files.readAllBytes(topic.segments().get(0));
    damage.accept(ByteBuffer.wrap(bytes).slice(bytes.length / 3, bytes.length / 3));
    Files.write(topic.segments().get(0), bytes);
  }

  private List<Long> counters() throws IOException {
    return topic.stored().stream().map(batch -> KeyedLog.nonceOf(batch).getLong(16)).toList();
  }

  private List<KeyId> keyIds() throws IOException {
    assertTrue(topic.stored().stream().allMatch(RecordBatch::isEncrypted));
    return topic.stored().stream().map(EncryptedBatch::keyId).distinct().toList();
  }
}
