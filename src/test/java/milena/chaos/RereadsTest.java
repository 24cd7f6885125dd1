package milena.chaos;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.chaos.Finding.Kind;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The checker finds a read that differs from an earlier one. */
public class RereadsTest extends JUnitSuite {
  /** What is found if a read of offsets 0, 1 and 3 is followed by a read of these. */
  private static List<Kind> findings(long... offsets) {
    History history = new History();
    Rereads rereads = new Rereads(history, new TopicPartition("t", 0));
    for (long[] read : List.of(new long[] {0, 1, 3}, offsets)) {
      rereads.begin(0);
      for (long offset : read) {
        rereads.read(offset, 100 + offset);
      }
    }
    return history.findings().stream().map(Finding::kind).toList();
  }

  @Test
  public void aLongerReadIsFine() {
    assertEquals(List.of(), findings(0, 1, 3, 5));
  }

  @Test
  public void missingRepeatedAndAbortedRecordsAreFound() {
    assertEquals(List.of(Kind.SKIPPED), findings(1, 3));
    assertEquals(List.of(Kind.BACKWARDS), findings(0, 1, 1, 3));
    assertEquals(List.of(Kind.INCONSISTENT_OFFSET), findings(0, 1, 2, 3));
  }
}
