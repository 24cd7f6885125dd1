package milena.metadata.decision;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.replication.SettingsLease;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A clock that is wrong from the start expires nothing. */
public class NodeClocksTest extends JUnitSuite {
  private static final long RIGHT_MS = 1_800_000_000_000L;
  private static final long AHEAD_MS = RIGHT_MS + 86_400_000;

  private final NodeClocks clocks = new NodeClocks(0);
  private ClusterImage image = Images.brokers(3);

  private void announce(int id, long wallMs) {
    image = image.apply(new MemberEvent.NodePresent(new MemberNode(id, "host", id, id, true)));
    clocks.announced(id, wallMs, 0);
  }

  private boolean expires(long wallMs, long sinceStartMs) {
    SettingsLease lease = new SettingsLease();
    lease.verifyClock(wallMs, clocks.clusterTimeMs(image, sinceStartMs));
    lease.onHeartbeat(wallMs, 1, 1, 3_000);
    return lease.permitsExpiry(wallMs);
  }

  @Test
  public void theControllersOwnBrokerWaitsForASecondClock() {
    announce(1, AHEAD_MS);
    assertFalse(expires(AHEAD_MS, 0));
    announce(2, RIGHT_MS);
    assertFalse(expires(AHEAD_MS, NodeClocks.WAIT_MS));
    assertTrue(expires(RIGHT_MS, 0));
  }

  @Test
  public void oneClockThatIsBehindDoesNotStopTheMajority() {
    announce(1, 1);
    announce(2, RIGHT_MS);
    announce(3, RIGHT_MS);
    assertTrue(expires(RIGHT_MS, 0));
  }

  @Test
  public void silentNodesDelayExpiryOnlyBriefly() {
    announce(1, RIGHT_MS);
    assertTrue(expires(RIGHT_MS, NodeClocks.WAIT_MS));
  }
}
