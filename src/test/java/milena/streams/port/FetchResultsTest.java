package milena.streams.port;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import milena.record.AbortedTransaction;
import milena.record.BatchBuilder;
import milena.streams.link.ReadResponse;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What a Fetch response leaves to the client. */
public class FetchResultsTest extends JUnitSuite {
  private final ByteBuffer log = ByteBuffer.allocate(1_000);

  @Test
  public void anIncompleteLastBatchIsDropped() {
    append(0, 7, false);
    int whole = log.position();
    append(1, 7, false);
    log.position(log.position() - 1);
    assertEquals(whole, respond().records().remaining());
  }

  @Test
  public void anAbortedTransactionEndsAtItsProducersNextMarker() {
    append(10, 7, true);
    append(11, 7, false);
    append(12, 8, true);
    append(13, 7, true);
    append(14, 7, false);
    assertEquals(
        List.of(
            new AbortedTransaction(8, 3, 12),
            new AbortedTransaction(7, 11, 13),
            new AbortedTransaction(7, 14, Long.MAX_VALUE)),
        respond(aborted(8, 3), aborted(7, 11), aborted(7, 14)).aborted());
  }

  private void append(long offset, long producerId, boolean isMarker) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.baseOffset(offset).producer(producerId, (short) 0, 0).transactional(true);
      log.put(batch.control(isMarker).append(0, new byte[4], new byte[6]).build());
    }
  }

  private static FetchResponseData.AbortedTransaction aborted(long producerId, long firstOffset) {
    return new FetchResponseData.AbortedTransaction()
        .setProducerId(producerId)
        .setFirstOffset(firstOffset);
  }

  private ReadResponse respond(FetchResponseData.AbortedTransaction... aborted) {
    return FetchResults.respond(
        new PartitionData()
            .setRecords(MemoryRecords.readableRecords(log.flip()))
            .setAbortedTransactions(List.of(aborted)));
  }
}
