package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import milena.log.producer.ProducerState;
import milena.log.producer.ProducerStates;
import milena.log.segment.LeaderEpochs;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class TieredHistoryTest extends JUnitSuite {
  private static final LeaderEpochs EPOCHS = LeaderEpochs.EMPTY.with(1, 5).with(3, 40);

  /** Producers in the order of their batches; the first has an open transaction. */
  private static List<ProducerState> producers(int count) {
    ProducerStates states = new ProducerStates();
    for (int id = 0; id < count; id++) {
      ByteBuffer batch =
          new BatchBuilder(Compression.NONE)
              .producer(id, (short) 0, 0)
              .transactional(id == 0)
              .append(id, null, new byte[0])
              .build();
      states.apply(RecordBatch.at(batch, 0), id, null, id);
    }
    return List.copyOf(states.live());
  }

  @Test
  public void beyondItsBoundItKeepsOpenTransactionsAndRecentProducers() {
    int count = TieredHistory.PRODUCERS_MAX + 2;
    byte[] bytes = new TieredHistory(5, count, EPOCHS, producers(count)).toBytes();
    long[] ids =
        TieredHistory.parse(bytes).orElseThrow().producers().stream()
            .mapToLong(ProducerState::producerId)
            .sorted()
            .toArray();
    assertEquals(TieredHistory.PRODUCERS_MAX, ids.length);
    assertEquals(List.of(0L, 3L), List.of(ids[0], ids[1]));
  }

  @Test
  public void wrongBytesAreRejectedWithoutAnException() {
    byte[] bytes = new TieredHistory(5, 100, EPOCHS, producers(2)).toBytes();
    assertEquals(EPOCHS, TieredHistory.parse(bytes).orElseThrow().epochs());
    for (int i = 0; i < bytes.length; i++) {
      assertEquals(Optional.empty(), TieredHistory.parse(Arrays.copyOf(bytes, i)));
      byte[] changed = bytes.clone();
      changed[i] ^= (byte) 0x80;
      TieredHistory.parse(changed)
          .ifPresent(history -> assertTrue(history.logStart() <= history.localStart()));
    }
    bytes[0] = 1;
    assertEquals("a later version", Optional.empty(), TieredHistory.parse(bytes));
  }
}
