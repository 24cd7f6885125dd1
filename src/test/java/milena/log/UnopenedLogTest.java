package milena.log;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import milena.common.OffsetAndEpoch;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A replica whose log could not be opened still has a view, which has no segment. */
public class UnopenedLogTest extends JUnitSuite {
  private final LogView view = LogView.unopened();

  @Test
  public void everyRequestFindsNothing() throws IOException {
    assertEquals(0, view.sizeInBytes());
    assertEquals(0, view.segmentCount());
    try (LogSlice slice = view.read(0, 10, 100, true)) {
      assertEquals(0, slice.sizeInBytes());
    }
    assertEquals(List.of(), view.abortedTransactions(0, 10));
    assertEquals(Optional.empty(), view.offsetForTimestamp(0));
    assertEquals(Optional.empty(), view.firstFrom(0));
    assertEquals(Optional.empty(), view.offsetOfMaxTimestamp());
    assertEquals(new OffsetAndEpoch(-1, -1), view.endOffsetForEpoch(0));
    assertEquals(-1, view.epochOfOffset(0));
    assertEquals(List.of(), view.activeProducers());
  }
}
