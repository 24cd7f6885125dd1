package milena.tiering.core;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.log.segment.LeaderEpochs;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What counts in a store when no replica is left to tell. */
public class StoredLogTest extends JUnitSuite {
  private static final LeaderEpochs FIRST = LeaderEpochs.EMPTY.with(5, 0);

  private final Map<StoredSegment, LeaderEpochs> trailers = new HashMap<>();
  private final List<StartNote> notes = new ArrayList<>();
  private int trailersRead;

  @Test
  public void oneTrailerTellsTheHistory() throws IOException {
    copy(0, 100, 5, FIRST);
    copy(100, 200, 7, FIRST.with(6, 150));
    notes.addAll(List.of(new StartNote(0, 5), new StartNote(120, 8)));
    StoredLog log = read();
    assertEquals(120, log.logStart());
    assertEquals(FIRST.with(6, 150), log.epochs());
    assertEquals(List.of("100-200"), links(log));
    assertEquals(8, log.highestEpoch());
    assertEquals(1, trailersRead);
  }

  @Test
  public void anEarlierLeaderMayHaveCopiedMore() throws IOException {
    copy(0, 100, 7, FIRST);
    copy(0, 100, 6, FIRST);
    copy(100, 200, 6, FIRST.with(6, 150));
    assertEquals(List.of("0-100", "100-200"), links(read()));
  }

  @Test
  public void recordsThatAnUncleanElectionHasDroppedStayAway() throws IOException {
    copy(0, 100, 5, FIRST);
    copy(100, 200, 5, FIRST);
    copy(200, 300, 5, FIRST);
    copy(150, 180, 7, FIRST.with(7, 150));
    StoredLog log = read();
    assertEquals(List.of("0-100", "100-150", "150-180"), links(log));
    assertEquals(180, log.end());
    assertEquals(300, log.highestOffset());
  }

  @Test
  public void aLostObjectIsAGap() throws IOException {
    notes.add(new StartNote(0, 5));
    copy(100, 200, 5, FIRST);
    copy(300, 400, 5, FIRST);
    assertEquals(List.of(new StoredLog.Gap(0, 100), new StoredLog.Gap(200, 300)), read().gaps());
    assertEquals(400, read().end());
  }

  @Test
  public void recordsThatWereBeingDeletedStayAway() throws IOException {
    copy(0, 100, 5, FIRST);
    notes.add(new StartNote(140, 5));
    assertEquals(140, read().end());
    assertEquals(0, read().recordsEnd());
    copy(100, 200, 5, FIRST);
    notes.add(StartNote.emptying(5));
    assertEquals(0, read().recordsEnd());
  }

  @Test
  public void theNoteOfALeaderWithoutRecordsInTheLogHidesNothingThatALaterOneHasUploaded()
      throws IOException {
    notes.add(new StartNote(500, 6));
    notes.add(new StartNote(100, 7));
    copy(100, 300, 7, FIRST);
    assertEquals(List.of("100-300"), links(read()));
  }

  private void copy(long base, long next, int leaderEpoch, LeaderEpochs epochs) {
    trailers.put(
        ObjectName.segment(base, next, 1, 1, epochs.checksum(base, next), false, leaderEpoch),
        epochs);
  }

  private StoredLog read() throws IOException {
    return StoredLog.of(
        new Listing(List.copyOf(trailers.keySet()), notes),
        segment -> {
          trailersRead++;
          return trailers.get(segment);
        });
  }

  private static List<String> links(StoredLog log) {
    return log.links().stream().map(link -> link.from() + "-" + link.to()).toList();
  }
}
