package milena.tiering.core;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.List;
import milena.log.segment.LeaderEpochs;
import org.junit.Test;

public class ResumptionTest extends TierStateFixture {
  @Test
  public void aLogStartInRemoteStorageDiscardsNoRecordsOfALaterLeaderEpoch() throws IOException {
    Listing listing = new Listing(List.of(), List.of(new StartNote(200, 1)));
    assertTrue("epoch 1 has deleted its own records", discardsLog(listing, FIRST));
    assertFalse(discardsLog(listing, FIRST.with(2, 50)));
  }

  @Test
  public void objectsOfAnEarlierHistoryDiscardNoRecordsOfALaterOne() throws IOException {
    StoredSegment earlier = store.put(120, 200, 1, LeaderEpochs.EMPTY.with(1, 120));
    Listing listing =
        new Listing(List.of(earlier), List.of(new StartNote(150, 1), new StartNote(0, 2)));
    assertFalse(discardsLog(listing, LeaderEpochs.EMPTY.with(2, 0)));
  }

  /** Whether a leader with the offsets 0 to 99 restarts its log after the remote data. */
  private boolean discardsLog(Listing listing, LeaderEpochs history) throws IOException {
    LocalLog log = new PaperLeader(store, 3, 0, history, 0, 100).log();
    return Resumption.of(listing, store.segments::get, log, 100, 3).isPresent();
  }
}
