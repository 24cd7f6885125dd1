package milena.broker.raft;

import static org.junit.Assert.assertEquals;

import java.time.Duration;
import milena.broker.raft.TestVoters.Leading;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Followers that respond later than the request timeout, which is half the election timeout. */
@Category(Slow.class)
public class SlowAppendsTest extends JUnitSuite {
  @Rule public final TestVoters voters = new TestVoters(3_000, Duration.ofMillis(1));

  @Test
  public void theLeaderCommitsAndKeepsItsTerm() throws Exception {
    voters.startNewCluster();
    Leading leader = voters.leader();
    voters.delayAppends(Duration.ofMillis(1_600));
    voters.append(leader, 1, new ClusterNamed("slow"));
    assertEquals(leader.term(), voters.log(leader.id()).quorum().term());
  }
}
