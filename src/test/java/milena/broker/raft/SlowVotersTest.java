package milena.broker.raft;

import java.time.Duration;
import milena.broker.raft.TestVoters.Leading;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Voters that start together on a busy machine and answer each other late. */
@Category(Slow.class)
public class SlowVotersTest extends JUnitSuite {
  /** Answers take longer than any round of an election. */
  @Rule public final TestVoters voters = new TestVoters(500, Duration.ofMillis(1_200));

  @Test
  public void aResponseCountsThoughItComesAfterTheRoundThatAskedForIt() throws Exception {
    voters.startNewCluster();
    Leading leader = voters.leader();
    voters.append(leader, 1, new ClusterNamed("slow"));
  }
}
