package milena.broker.membership;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.broker.raft.TestVoters;
import milena.it.fixture.Await;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.testing.Slow;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A single voter needs the one that it adds, even before that one knows that it was added. */
@Category(Slow.class)
public class SecondVoterTest extends JUnitSuite {
  @Rule public final TestVoters voters = new TestVoters(500);

  private final Admissions admissions = new Admissions(voters);

  @Test
  public void itRestartsBeforeTheJointConfiguration() throws Exception {
    interruptTheAddition(true, true);
  }

  @Test
  public void itRestartsBeforeTheFinalConfiguration() throws Exception {
    interruptTheAddition(false, true);
  }

  @Test
  public void itRestartsBeforeItHasCaughtUp() throws Exception {
    interruptTheAddition(true, false);
  }

  @Test
  public void itRestartsWithTheJointConfigurationBeforeItHasCaughtUp() throws Exception {
    interruptTheAddition(false, false);
  }

  private void interruptTheAddition(boolean atJoint, boolean hasCaughtUp) throws Exception {
    voters.start(1, List.of(1));
    voters.append(voters.leader(), 1, new ClusterNamed("one"));
    voters.start(2).learn();
    if (hasCaughtUp) {
      voters.log(2).vote();
    }
    AtomicBoolean isCut = new AtomicBoolean();
    voters.dropAppends(request -> isCut.get() || adds(request, atJoint) && !isCut.getAndSet(true));
    voters.log(1).changeVoter(2, true);
    Await.until("the configuration is sent", isCut::get);
    voters.stop(2);
    if (atJoint) {
      // Ratis lets the first voter win once more alone, and then writes the final configuration.
      long term = voters.log(1).describe().term();
      voters.stop(1);
      voters.start(1);
      Await.until("it has written in a new term", () -> voters.log(1).describe().term() > term);
    }
    voters.stop(1);

    startBoth();

    voters.leader();
    assertEquals(Optional.of("one"), voters.awaitImage(2, 1).clusterId());
    assertEquals(Set.of(1, 2), voters.log(2).voters().keySet());
  }

  private void startBoth() throws IOException {
    voters.dropAppends(any -> false);
    voters.forgetLeaders();
    admissions.start(1, false);
    admissions.start(2, false);
  }

  private static boolean adds(AppendEntriesRequestProto request, boolean isJoint) {
    return request.getEntriesList().stream()
        .map(entry -> entry.getConfigurationEntry())
        .anyMatch(each -> each.getPeersCount() == 2 && each.getOldPeersCount() > 0 == isJoint);
  }
}
