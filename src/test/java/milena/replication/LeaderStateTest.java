package milena.replication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LeaderStateTest extends JUnitSuite {
  private static final long NOW = 1000;
  private static final long LAG = 30_000;

  /** Brokers 1 to 3 are alive with broker epoch 7; broker 4 is not. */
  private static final FollowerBrokers NOT_FOUR =
      new FollowerBrokers() {
        @Override
        public boolean isAlive(int broker) {
          return broker != 4;
        }

        @Override
        public boolean mayJoin(int broker, long brokerEpoch) {
          return isAlive(broker) && brokerEpoch == 7;
        }
      };

  private static LeaderState leader(
      int leaderEpoch, ReplicaMembership members, int minInSync, long logEnd, long highWatermark) {
    return new LeaderState(
        1,
        NOT_FOUR,
        leaderEpoch,
        members,
        new LeaderState.Limits(minInSync, LAG),
        logEnd,
        logEnd,
        highWatermark,
        NOW,
        null);
  }

  @Test
  public void aReplicaThatIsBeingAddedDoesNotRaiseTheMinimum() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(4, 1), 1, List.of(1), false), 2, 8, 0);
    assertTrue(leader.hasEnoughInSync());
    assertEquals(8, leader.highWatermark());
    leader.onDecided(new ReplicaMembership(2, List.of(4, 1), 0, List.of(1), false), NOW);
    assertFalse(leader.hasEnoughInSync());
  }

  @Test
  public void theLowWatermarkCountsLiveReplicas() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1, 2, 3, 4), 0, List.of(1, 2), false), 1, 8, 8);
    assertEquals("not reported yet", -1, leader.lowWatermark(5));
    leader.onFollowerFetched(2, 7, 8, NOW);
    leader.onFollowerLogStart(2, 7, 5);
    assertEquals(-1, leader.lowWatermark(5));
    leader.onFollowerFetched(3, 7, 8, NOW);
    leader.onFollowerLogStart(3, 7, 3);
    assertEquals(3, leader.lowWatermark(5));
    leader.onFollowerLogStart(3, 6, 5);
    assertEquals("reported with an earlier broker epoch", 3, leader.lowWatermark(5));
    leader.onFollowerLogStart(3, 7, 5);
    assertEquals(5, leader.lowWatermark(5));
  }

  @Test
  public void theLogStartOfTheIsrIgnoresOtherReplicas() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1, 2, 3), 0, List.of(1, 2), false), 1, 8, 8);
    leader.onFollowerFetched(2, 7, 8, NOW);
    leader.onFollowerLogStart(2, 7, 4);
    assertEquals(4, leader.inSyncLogStart(5));
  }

  @Test
  public void tellsHowFarTheFollowersAre() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1, 2, 3), 0, List.of(1, 2), false), 1, 8, 8);
    leader.onFollowerFetched(2, 7, 6, NOW + 10);
    assertEquals(
        List.of(new FollowerPosition(2, 6, 20), new FollowerPosition(3, -1, 30)),
        leader.followers(NOW + 30));
  }

  @Test
  public void aLoneReplicaCommitsItsOwnRecords() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1), 0, List.of(1), false), 1, 5, 0);
    assertEquals(5, leader.highWatermark());
    leader.onOwnLog(9, 9, NOW);
    assertEquals(9, leader.highWatermark());
  }

  @Test
  public void minInSyncIsLimitedToTheNumberOfReplicas() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1), 0, List.of(1), false), 3, 5, 0);
    assertTrue(leader.hasEnoughInSync());
    assertEquals(5, leader.highWatermark());
  }

  /** The controller's static {@code min.insync.replicas} may be higher than the leader's. */
  @Test
  public void nothingIsCommittedWhileAReplicaOutsideTheIsrMayBeElected() {
    LeaderState leader =
        leader(0, new ReplicaMembership(0, List.of(1, 4), 0, List.of(1), true), 1, 5, 3);
    assertFalse(leader.hasEnoughInSync());
    assertEquals(3, leader.highWatermark());
    leader.onDecided(new ReplicaMembership(1, List.of(1, 4), 0, List.of(1), false), NOW);
    assertEquals(5, leader.highWatermark());
  }

  @Test
  public void theSlowestInSyncReplicaDecides() {
    LeaderState leader =
        leader(4, new ReplicaMembership(0, List.of(1, 2, 3), 0, List.of(1, 2, 3), false), 2, 10, 3);
    assertEquals(3, leader.highWatermark());
    assertFalse(leader.onFollowerFetched(2, 7, 8, NOW));
    assertTrue(leader.onFollowerFetched(3, 7, 6, NOW));
    assertEquals(6, leader.highWatermark());
    assertTrue(leader.onFollowerFetched(3, 7, 10, NOW));
    assertEquals(8, leader.highWatermark());
  }

  /** Otherwise it would never catch up under continuous writes. */
  @Test
  public void theHighWatermarkWaitsForAFollowerAboutToJoin() {
    ReplicaMembership alone = new ReplicaMembership(0, List.of(1, 2, 3, 4), 0, List.of(1), false);
    LeaderState leader = leader(4, alone, 1, 10, 0);
    assertEquals("nobody has fetched yet", 10, leader.highWatermark());
    leader.onFollowerFetched(2, 7, 6, NOW);
    leader.onFollowerFetched(3, 6, 10, NOW); // with an earlier broker epoch
    leader.onFollowerFetched(4, 7, 10, NOW); // it is not alive
    leader.onOwnLog(12, 12, NOW);
    assertEquals("one lags, one has restarted, one is dead", 12, leader.highWatermark());
    leader.onFollowerFetched(2, 7, 10, NOW + 1); // all records of its previous fetch
    leader.onOwnLog(14, 14, NOW + 2);
    assertEquals(12, leader.highWatermark());
    assertTrue(leader.propose(NOW + 2).isEmpty());
    leader.onFollowerFetched(2, 7, 12, NOW + 3);
    assertEquals(Set.of(1, 2), leader.propose(NOW + 3).orElseThrow().inSync().keySet());
  }

  @Test
  public void theHighWatermarkDoesNotWaitForLostFollowers() {
    LeaderState leader =
        leader(4, new ReplicaMembership(0, List.of(1, 2), 0, List.of(1), false), 1, 10, 0);
    leader.onFollowerFetched(2, 7, 10, NOW);
    leader.onOwnLog(12, 12, NOW);
    assertEquals(10, leader.highWatermark());
    assertFalse(leader.onTime(NOW + LAG));
    assertTrue(leader.onTime(NOW + LAG + 1));
    assertEquals(12, leader.highWatermark());

    leader = leader(4, new ReplicaMembership(0, List.of(1, 2), 0, List.of(1), false), 1, 10, 0);
    leader.onFollowerFetched(2, 7, 10, NOW);
    leader.propose(NOW);
    leader.onOwnLog(12, 12, NOW);
    assertEquals(10, leader.highWatermark());
    leader.onRejected(0, Errors.INELIGIBLE_REPLICA, NOW);
    assertTrue(leader.onTime(NOW));
    assertEquals(12, leader.highWatermark());
  }

  /** Its broker is alive and it has just kept up, but its log directory has failed. */
  @Test
  public void theHighWatermarkDoesNotWaitAgainForARejectedFollower() {
    LeaderState leader =
        leader(4, new ReplicaMembership(0, List.of(1, 2), 0, List.of(1), false), 1, 10, 0);
    leader.onFollowerFetched(2, 7, 10, NOW);
    leader.propose(NOW);
    leader.onRejected(0, Errors.INELIGIBLE_REPLICA, NOW);
    for (int second = 0; second < 5; second++) {
      leader.onOwnLog(11 + second, 11 + second, NOW + 1000 * second);
      assertEquals(11 + second, leader.highWatermark());
    }
  }

  @Test
  public void aFollowerWhoseBrokerIsDownIsNeitherProposedNorChecked() {
    List<Integer> replicas = List.of(1, 2, 4);
    LeaderState leader =
        leader(4, new ReplicaMembership(0, replicas, 0, replicas, false), 2, 10, 0);
    leader.onFollowerFetched(2, 7, 10, NOW);
    leader.onFollowerFetched(4, 7, 10, NOW);
    leader.onDecided(new ReplicaMembership(1, replicas, 0, List.of(1, 2), false), NOW);
    assertEquals(Optional.empty(), leader.propose(NOW));
    leader.onOwnLog(11, 11, NOW);
    assertFalse(leader.isQuiet());
    leader.onFollowerFetched(2, 7, 11, NOW);
    assertEquals(11, leader.highWatermark());
    assertTrue(leader.isQuiet());
  }

  @Test
  public void theHighWatermarkNeverGoesBack() {
    LeaderState leader =
        leader(4, new ReplicaMembership(0, List.of(1, 2), 0, List.of(1, 2), false), 1, 10, 7);
    assertFalse(leader.onFollowerFetched(2, 7, 5, NOW));
    assertEquals(7, leader.highWatermark());
  }

  @Test
  public void belowTheMinimumIsrTheHighWatermarkStays() {
    LeaderState leader =
        leader(4, new ReplicaMembership(0, List.of(1, 2, 3), 0, List.of(1, 2, 3), false), 2, 10, 0);
    leader.onFollowerFetched(2, 7, 10, NOW);
    assertEquals(0, leader.highWatermark());
    assertTrue(
        leader.onDecided(new ReplicaMembership(1, List.of(1, 2, 3), 0, List.of(1, 2), false), NOW));
    assertEquals(10, leader.highWatermark());
    assertTrue(
        leader.onDecided(new ReplicaMembership(2, List.of(1, 2, 3), 0, List.of(1), false), NOW));
    assertFalse(leader.hasEnoughInSync());
    leader.onOwnLog(20, 20, NOW);
    assertEquals(10, leader.highWatermark());
    leader.onLimits(new LeaderState.Limits(1, LAG), NOW + LAG + 1);
    assertEquals(20, leader.highWatermark());
  }

  @Test
  public void anOlderDecisionIsIgnored() {
    LeaderState leader =
        leader(4, new ReplicaMembership(7, List.of(1, 2), 0, List.of(1, 2), false), 1, 10, 0);
    assertFalse(
        leader.onDecided(new ReplicaMembership(7, List.of(1, 2), 0, List.of(1), false), NOW));
    assertEquals(0, leader.highWatermark());
  }

  @Test
  public void onlyReplicasCount() {
    LeaderState leader =
        leader(4, new ReplicaMembership(7, List.of(1, 2), 0, List.of(1, 2), false), 1, 10, 0);
    assertFalse(leader.onFollowerFetched(9, 7, 10, NOW));
    assertFalse(leader.onFollowerFetched(1, 7, 10, NOW));
    assertEquals(0, leader.highWatermark());
  }

  @Test
  public void remembersAFetchBeforeTheFollowerIsKnown() {
    LeaderState leader =
        leader(4, new ReplicaMembership(7, List.of(1, 2), 0, List.of(1, 2), false), 1, 0, 0);
    leader.onFollowerFetched(3, 7, 0, NOW);
    leader.onFollowerLogStart(3, 7, 0);
    assertTrue(leader.propose(NOW).isEmpty());
    leader.onDecided(new ReplicaMembership(8, List.of(1, 2, 3), 0, List.of(1, 2), false), NOW);
    assertEquals(Set.of(1, 2, 3), leader.propose(NOW).orElseThrow().inSync().keySet());
    assertEquals(-1, leader.lowWatermark(0));
  }

  @Test
  public void remembersALimitedNumberOfUnknownBrokers() {
    LeaderState leader =
        leader(4, new ReplicaMembership(7, List.of(1), 0, List.of(1), false), 1, 0, 0);
    for (int id = 2; id < 1_000; id++) {
      leader.onFollowerFetched(id, 9, 0, NOW);
    }
    leader.onDecided(new ReplicaMembership(8, List.of(1, 999), 0, List.of(1), false), NOW);
    assertTrue(leader.propose(NOW).isEmpty());
  }

  @Test
  public void theLargerIsrCountsWhileAChangeIsPending() {
    InSyncReplicas.Committed two = new InSyncReplicas.Committed(Set.of(1, 2));
    assertFalse(two.isPending());
    assertEquals(Set.of(1, 2), two.maximal());
    InSyncReplicas.PendingExpand expand =
        new InSyncReplicas.PendingExpand(two.committed(), 3, 23, false);
    assertTrue(expand.isPending());
    assertEquals(Set.of(1, 2), expand.committed());
    assertEquals(Set.of(1, 2, 3), expand.maximal());
    InSyncReplicas.PendingShrink shrink =
        new InSyncReplicas.PendingShrink(two.committed(), Set.of(2));
    assertEquals(Set.of(1, 2), shrink.maximal());
    assertEquals(Set.of(1), shrink.wanted());
  }
}
