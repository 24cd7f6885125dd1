package milena.chaos;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.chaos.Finding.Kind;
import milena.chaos.TransactionHistory.Outcome;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Good transactions have no findings; each made-up bad one has its own. */
public class TransactionHistoryTest extends JUnitSuite {
  private final TransactionHistory history = new TransactionHistory();

  private void finds(List<Long> written, List<Long> copied, Kind... kinds) {
    history.ended(List.of(1L, 2L), Outcome.COMMITTED);
    history.ended(List.of(3L, 4L), Outcome.ABORTED);
    history.ended(List.of(5L, 6L), Outcome.UNKNOWN);
    assertEquals(
        List.of(kinds), history.compare(written, copied).stream().map(Finding::kind).toList());
  }

  @Test
  public void aCommitWithoutAResponseMayHaveFailed() {
    finds(List.of(1L, 2L), List.of(2L, 1L));
  }

  @Test
  public void aCommitWithoutAResponseMayHaveSucceeded() {
    finds(List.of(5L, 1L, 2L, 6L), List.of(1L, 2L, 5L, 6L));
  }

  @Test
  public void aCommitWithoutAResponseIsHalfApplied() {
    finds(List.of(1L, 2L, 5L), List.of(1L, 2L, 5L), Kind.HALF_SEEN);
  }

  @Test
  public void aCommittedRecordIsLost() {
    finds(List.of(1L), List.of(1L), Kind.LOST);
  }

  @Test
  public void anAbortedRecordIsSeen() {
    finds(List.of(1L, 2L, 3L), List.of(1L, 2L, 3L), Kind.ABORTED_SEEN);
  }

  @Test
  public void anAbortedRecordIsOnlySeenByItsCopier() {
    finds(List.of(1L, 2L), List.of(1L, 2L, 4L), Kind.VANISHED);
  }

  @Test
  public void aRecordIsCopiedTwice() {
    finds(List.of(1L, 2L), List.of(1L, 2L, 2L), Kind.DUPLICATE);
  }

  @Test
  public void aRecordIsNotCopied() {
    finds(List.of(1L, 2L), List.of(2L), Kind.SKIPPED);
  }
}
