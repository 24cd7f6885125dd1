package milena.share.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.share.deadletter.DeadLetterWrite.Form;
import milena.share.delivery.DeadRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DeadLetterBatchTest extends JUnitSuite {
  private static final int BYTES_MAX = 2_000;
  private static final Header[] OWN = {new RecordHeader("__dlq.errors.offset", new byte[] {'x'})};

  private static DeadLetterBatch letters(Form form, boolean copies, long first, long last) {
    return new DeadLetterBatch(
        new DeadLetterWrite(List.of(new DeadRecords(first, last, 3, true)), form, 7, (short) 1, 20),
        new DeadLetterBatch.Format(
            "workers", new TopicPartition("jobs", 5), copies, false, BYTES_MAX),
        1234);
  }

  /** A batch with values of these sizes; a negative one is a record that compaction has removed. */
  private static RecordBatch source(Compression codec, long baseOffset, int... sizes) {
    BatchBuilder batch = new BatchBuilder(codec).baseOffset(baseOffset);
    for (int i = 0; i < sizes.length; i++) {
      if (sizes[i] >= 0) {
        batch.append(baseOffset + i, 1, UTF_8.encode("k"), ByteBuffer.allocate(sizes[i]), OWN);
      }
    }
    return RecordBatch.at(batch.lastOffset(baseOffset + sizes.length - 1).build(), 0);
  }

  private static List<Record> read(DeadLetterBatch letters) {
    assertTrue(letters.isComplete());
    ByteBuffer bytes = letters.build();
    assertTrue(bytes.remaining() <= BYTES_MAX);
    List<Record> all = new ArrayList<>();
    MemoryRecords.readableRecords(bytes).records().forEach(all::add);
    return all;
  }

  /** Each letter as its source's offset and the size of its value. */
  private static String summary(DeadLetterBatch letters) {
    return read(letters).stream()
        .map(each -> offset(each) + ":" + each.valueSize())
        .toList()
        .toString();
  }

  private static String offset(Record letter) {
    Header last = new RecordHeaders(letter.headers()).lastHeader("__dlq.errors.offset");
    return new String(last.value(), UTF_8);
  }

  @Test
  public void aCopyHasTheRecordsHeadersFirstAndATimeOfItsOwn() {
    DeadLetterBatch letters = letters(Form.MANY, true, 11, 11);
    letters.take(source(Compression.NONE, 10, 1, 2, 3), false);
    Record letter = read(letters).get(0);
    assertEquals(
        "[offset=x, topic=jobs, partition=5, offset=11, group=workers, delivery.count=3,"
            + " message=A consumer rejected the record.]",
        Arrays.stream(letter.headers())
            .map(each -> each.key() + "=" + new String(each.value(), UTF_8))
            .toList()
            .toString()
            .replace("__dlq.errors.", ""));
    assertEquals(UTF_8.encode("k"), letter.key());
    assertEquals(2, letter.valueSize());
    assertEquals(1234, letter.timestamp());
    assertEquals(20, letter.sequence());
  }

  @Test
  public void onlyOffsetsWithRecordsGetLetters() {
    DeadLetterBatch letters = letters(Form.MANY, false, 0, 9);
    letters.take(source(Compression.NONE, 1, 5, -1, 5, -1), false);
    BatchBuilder marker = new BatchBuilder(Compression.NONE).baseOffset(5).control(true);
    letters.take(RecordBatch.at(marker.append(1, new byte[4], new byte[6]).build(), 0), false);
    letters.take(source(Compression.NONE, 6, -1, -1), false);
    letters.take(source(Compression.NONE, 9, 5, 5), false);
    assertEquals("[1:-1, 3:-1, 9:-1]", summary(letters));
  }

  @Test
  public void aRecordThatDoesntFitWithItsNewHeadersLosesOnlyItsOwnContent() {
    DeadLetterBatch letters = letters(Form.MANY, true, 0, 3);
    letters.take(source(Compression.gzip().build(), 0, 10, 1_000_000, BYTES_MAX - 150, 20), false);
    assertEquals("[0:10, 1:-1, 2:-1, 3:20]", summary(letters));
  }

  @Test
  public void lettersThatDontFitWaitForTheNextBatch() {
    DeadLetterBatch letters = letters(Form.MANY, true, 0, 9);
    letters.take(source(Compression.NONE, 0, 600, 600, 600, 1), false);
    letters.take(source(Compression.NONE, 4, 1), false);
    assertEquals("[0:600, 1:600]", summary(letters));
    assertEquals(new DeadLetterResult(Errors.NONE, "", 1, 2, 7), letters.receipt(Errors.NONE, ""));
  }

  @Test
  public void afterARejectionLettersComeAloneAndThenWithoutContent() {
    for (Form form : List.of(Form.ONE, Form.BARE)) {
      DeadLetterBatch letters = letters(form, true, 0, 1);
      letters.take(source(Compression.NONE, 0, 5, 5), false);
      assertEquals(form == Form.ONE ? "[0:5]" : "[0:-1]", summary(letters));
    }
  }

  @Test
  public void encryptedRecordsArentCopiedToAPlainTopic() {
    DeadLetterBatch letters = letters(Form.MANY, true, 0, 2);
    letters.take(source(Compression.NONE, 0, 5), false);
    letters.take(source(Compression.NONE, 1, -1, 5), true);
    assertEquals("[0:5, 2:-1]", summary(letters));
  }

  @Test
  public void deletedAndDamagedRecordsGetLettersWithoutContent() {
    DeadLetterBatch letters = letters(Form.MANY, true, 0, 3);
    letters.addBareUntil(1);
    RecordBatch damaged = source(Compression.NONE, 1, 50, 50);
    damaged.buffer().put(RecordBatch.HEADER_SIZE + 20, (byte) 1);
    letters.take(damaged, false);
    letters.take(source(Compression.NONE, 3, 5), false);
    assertEquals("[0:-1, 1:-1, 2:-1, 3:5]", summary(letters));
  }
}
