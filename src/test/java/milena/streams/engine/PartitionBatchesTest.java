package milena.streams.engine;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.streams.core.ProducerWindow;
import milena.streams.core.ProducerWindow.Entry;
import milena.streams.link.WriteResponse;
import milena.testing.CountingCodec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class PartitionBatchesTest extends JUnitSuite {
  private final CountingCodec codec = new CountingCodec();

  private final PartitionBatches batches =
      new PartitionBatches(
          new TopicPartition("t", 0), 1_000, codec, 1, ProducerIdAndEpoch.NONE, false);

  private void append() {
    batches.append(1, null, new byte[600], new Header[0], null, 0);
  }

  /** A leader that has forgotten the producer accepts the batch behind a rejected one. */
  @Test
  public void aSplitBatchNeverReusesTheNumbersOfAnAcknowledgedOne() {
    ProducerIdAndEpoch producer = new ProducerIdAndEpoch(7, (short) 0);
    PartitionBatches numbered =
        new PartitionBatches(
            new TopicPartition("t", 0), 1_000, Compression.NONE, 5, producer, false);
    for (int i = 0; i < 7; i++) {
      numbered.append(1, null, new byte[400], new Header[0], null, 0);
    }
    ProducerWindow<ProducerBatch> window = numbered.window();
    WriteResponse done = new WriteResponse(Errors.NONE, null, 0, -1);
    window.responded(window.next(), 1, done);
    Entry<ProducerBatch> rejected = window.next();
    Entry<ProducerBatch> behind = window.next();
    window.responded(rejected, 1, WriteResponse.rejected(Errors.MESSAGE_TOO_LARGE));
    rejected.batch().rejected(Errors.MESSAGE_TOO_LARGE, Errors.MESSAGE_TOO_LARGE.exception(), true);
    window.responded(behind, 1, done);

    numbered.resume(batch -> null);

    RecordBatch half = RecordBatch.at(window.next().bytes(), 0);
    assertEquals(1, half.producerEpoch());
    assertEquals(0, half.baseSequence());
  }

  @Test
  public void onlyAClosingBatchHasACompressor() {
    append();
    assertEquals(0, codec.opened());
    append(); // closes the first batch
    assertEquals(1, codec.opened());
    assertEquals(1, codec.closed());
  }

  @Test
  public void aBatchTakesAtMostTwiceTheMemoryOfItsRecords() {
    PartitionBatches large =
        new PartitionBatches(
            new TopicPartition("t", 0),
            1 << 20,
            Compression.NONE,
            1,
            ProducerIdAndEpoch.NONE,
            false);
    for (int records = 1; records < 50; records++) {
      for (int i = 0; i < records; i++) {
        large.append(1, null, new byte[100], new Header[0], null, 0);
      }
      Entry<ProducerBatch> sent = large.next(System.nanoTime(), 0);
      assertTrue(sent.bytes().capacity() <= 2 * sent.bytes().remaining());
      large.window().responded(sent, 1, new WriteResponse(Errors.NONE, null, 0, -1));
    }
  }
}
