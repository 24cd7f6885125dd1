package milena.chaos;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Set;
import milena.chaos.Finding.Kind;
import milena.chaos.StreamHistory.Input;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Correct streams have no findings; each made-up bug has its own. */
public class StreamHistoryTest extends JUnitSuite {
  /** Offsets 1 and 7 share a key, and 7 is a poison record. */
  private static final List<Input> INPUT =
      List.of(new Input(1, 0), new Input(2, 1), new Input(7, 0));

  private static final String CORRECT = "s1 s2 f2 f1 e1 s1 s7 f1 e2 f7 e7";
  private static final List<Long> COPIED = List.of(1L, 2L, 7L);

  /**
   * @param events s for started, f for finished or e for emitted, each with an offset
   */
  private static void finds(String events, List<Long> copied, Set<Long> dead, Kind... kinds) {
    StreamHistory history = new StreamHistory("in-0");
    for (String event : events.split(" ")) {
      long offset = Long.parseLong(event.substring(1));
      switch (event.charAt(0)) {
        case 's' -> history.started(offset);
        case 'f' -> history.finished(offset);
        default -> history.emitted(offset);
      }
    }
    assertEquals(
        List.of(kinds), history.compare(INPUT, copied, dead).stream().map(Finding::kind).toList());
  }

  @Test
  public void aRecordMayBeProcessedAgain() {
    finds(CORRECT, COPIED, Set.of(7L));
  }

  @Test
  public void copiesMustBeThereOnceAndInOrder() {
    finds(CORRECT, List.of(1L, 2L, 2L, 7L), Set.of(7L), Kind.DUPLICATE);
    finds(CORRECT, List.of(1L, 7L), Set.of(7L), Kind.SKIPPED);
    finds(CORRECT, List.of(2L, 1L, 7L), Set.of(7L), Kind.DISORDER);
  }

  @Test
  public void aKeyMustBeInOrder() {
    finds("s1 s2 s7 f1 f2 f7 e7", COPIED, Set.of(7L), Kind.DISORDER);
  }

  @Test
  public void onlyFinishedWorkIsCommittedAndAllOfIt() {
    finds("s1 s2 f2 e2 f1 s7 f7 e7", COPIED, Set.of(7L), Kind.SKIPPED);
    finds("s1 s2 f2 f1 e2", COPIED, Set.of(7L), Kind.NO_PROGRESS);
  }

  @Test
  public void exactlyThePoisonRecordsAreDeadLetters() {
    finds(CORRECT, COPIED, Set.of(), Kind.LOST);
    finds(CORRECT, COPIED, Set.of(2L, 7L), Kind.DUPLICATE);
  }
}
