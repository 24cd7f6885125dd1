package milena.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import milena.broker.raft.FollowedMetadataLog;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.metadata.MemberNode;
import milena.testing.CombinedNode;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class StartupWaitTest extends JUnitSuite {

  /** By default, a controller waits for the others without limit. */
  @Test
  public void aStartTakesNoLongerThanItMay() {
    BrokerConfig node = CombinedNode.config("server.max.startup.time.ms=1");
    StartupWait admittance =
        new StartupWait(
            node,
            new MemberNode(1, "localhost", 9093, 10, false),
            new FollowedMetadataLog(failure -> {}),
            new Problems(1));
    Assert.assertThrows(TimeoutException.class, () -> admittance.await(new CompletableFuture<>()));
  }
}
