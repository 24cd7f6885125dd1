package milena.replication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class HandoverTest extends JUnitSuite {
  private static final int EPOCH = 3;
  private final Handover handover = new Handover();

  @Before
  public void lead() {
    handover.begin(1, EPOCH, 10, Set.of(1, 2));
  }

  @Test
  public void fetchesThatWaitForTheActorSufficeForARelease() {
    handover.acknowledge(20, 10);
    handover.onFollowerFetched(EPOCH - 1, 2, 20);
    handover.onFollowerFetched(EPOCH, 3, 20);
    assertFalse(handover.release(EPOCH));
    handover.onFollowerFetched(EPOCH, 2, 19);
    assertFalse(handover.release(EPOCH));
    handover.onFollowerFetched(EPOCH, 2, 20);
    assertTrue(handover.release(EPOCH));
    assertEquals(10, handover.acknowledge(30, 10));
  }

  @Test
  public void aFollowerThatJoinsHasABacklogUntilItHasWhatWasAcknowledgedBefore() {
    handover.acknowledge(20, 10);
    assertFalse("the usual lag", handover.hasBacklog(EPOCH));
    handover.onInSync(Set.of(1), 20);
    handover.acknowledge(100, 100);
    handover.onInSync(Set.of(1, 2), 10);
    handover.acknowledge(200, 10);
    handover.onFollowerFetched(EPOCH, 2, 99);
    assertTrue(handover.hasBacklog(EPOCH));
    handover.onFollowerFetched(EPOCH, 2, 100);
    assertFalse(handover.hasBacklog(EPOCH));
  }

  @Test
  public void anEpochCanBeReleasedBeforeItBeginsUnlessTheLastOneCannot() {
    handover.acknowledge(20, 10);
    assertFalse(handover.release(EPOCH + 1));
    handover.acknowledge(20, 20);
    assertTrue(handover.release(EPOCH + 1));
    assertEquals(20, handover.acknowledge(30, 20));
    handover.begin(1, EPOCH + 1, 30, Set.of(1, 2));
    assertEquals(20, handover.acknowledge(40, 20));
    handover.begin(1, EPOCH + 2, 40, Set.of(1, 2));
    assertEquals(50, handover.acknowledge(50, 20));
  }

  @Test
  public void aNewLeaderKeepsWhatItsPredecessorMayHaveAcknowledged() {
    handover.acknowledge(0, 9);
    assertFalse(handover.release(EPOCH));
    handover.acknowledge(0, 10);
    assertTrue(handover.release(EPOCH));
    assertEquals(-1, handover.acknowledgedEnd());
  }

  @Test
  public void aReleasedLeaderAcknowledgesOnlyWhatTheIsrHas() {
    assertEquals(20, handover.acknowledge(20, 10));
    assertFalse(handover.release(EPOCH));
    handover.acknowledge(20, 20);
    assertTrue(handover.release(EPOCH));
    assertEquals(25, handover.acknowledge(30, 25));
  }

  @Test
  public void aReleaseAndAnAcknowledgementThatRaceNeverBothSucceed() throws Exception {
    int rounds = 100_000;
    Handover[] all = new Handover[rounds];
    for (int i = 0; i < rounds; i++) {
      all[i] = new Handover();
      all[i].begin(1, EPOCH, 0, Set.of(1, 2));
    }
    // The other thread keeps trying to release whichever handover is acknowledging.
    AtomicInteger round = new AtomicInteger();
    boolean[] isReleased = new boolean[rounds];
    Thread releases =
        new Thread(
            () -> {
              for (int i = round.get(); i < rounds; i = round.get()) {
                isReleased[i] |= all[i].release(EPOCH);
              }
            });
    releases.start();
    boolean[] isAcknowledged = new boolean[rounds];
    for (int i = 0; i < rounds; i = round.incrementAndGet()) {
      isAcknowledged[i] = all[i].acknowledge(1, 0) == 1;
    }
    releases.join();
    for (int i = 0; i < rounds; i++) {
      assertFalse("round " + i, isReleased[i] && isAcknowledged[i]);
    }
  }

  @Test
  public void aHoldLetsTheFollowersCatchUpUnderASteadyLoad() {
    handover.acknowledge(20, 10);
    handover.hold(0);
    assertEquals(15, handover.acknowledge(30, 15));
    assertFalse(handover.release(EPOCH));
    assertEquals(20, handover.acknowledge(40, 20));
    assertTrue(handover.release(EPOCH));
  }

  @Test
  public void followersThatMakeNoProgressDelayTheProducersOnlyOnce() {
    handover.acknowledge(20, 10);
    handover.hold(0);
    handover.expire(Handover.HOLD_NANOS);
    handover.hold(Handover.HOLD_NANOS);
    assertEquals(30, handover.acknowledge(30, 10));
    handover.acknowledge(30, 20);
    handover.hold(Handover.HOLD_NANOS);
    assertEquals(20, handover.acknowledge(40, 20));
  }

  @Test
  public void aFollowerThatJoinsWithoutAllRecordsPreventsTheRelease() {
    handover.acknowledge(20, 20);
    handover.acknowledge(20, 10);
    assertTrue(handover.onInSync(Set.of(1, 2, 3), 10));
    assertFalse(handover.release(EPOCH));
  }

  @Test
  public void afterTheReleaseSuchAFollowerMayNotJoin() {
    handover.acknowledge(20, 20);
    assertTrue(handover.release(EPOCH));
    handover.acknowledge(20, 10);
    assertFalse(handover.onInSync(Set.of(1, 2, 3), 10));
    assertTrue(handover.onInSync(Set.of(1, 2, 3), 20));
  }

  @Test
  public void aLeaderThatCannotWaitNamesTheFollowerWithTheMostRecords() {
    handover.onInSync(Set.of(1, 2, 3), 10);
    handover.acknowledge(30, 10);
    handover.onFollowerFetched(EPOCH, 2, 12);
    handover.onFollowerFetched(EPOCH, 3, 30);
    handover.onFollowerFetched(EPOCH, 4, 31);
    handover.surrender(EPOCH);
    assertTrue(handover.release(EPOCH));
    assertEquals(Optional.of(3), handover.successor());
    assertEquals(12, handover.acknowledge(40, 12));
    handover.onFollowerFetched(EPOCH, 2, 30);
    assertEquals(Optional.empty(), handover.successor());
  }
}
