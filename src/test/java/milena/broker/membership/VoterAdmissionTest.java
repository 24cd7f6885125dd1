package milena.broker.membership;

import static milena.testing.FileTrees.copy;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.controller.Controller;
import milena.broker.controller.Controller.AnnounceNode;
import milena.broker.raft.TestVoters;
import milena.broker.raft.TestVoters.Leading;
import milena.it.fixture.Await;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.decision.MembershipDecisions;
import milena.metadata.decision.NodeSessions.Claim;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Three voters, some with empty directories, form exactly one cluster. */
public class VoterAdmissionTest extends JUnitSuite {
  @Rule public final TestVoters voters = new TestVoters(300);

  private final Admissions admissions = new Admissions(voters);

  private void start(int id, boolean mayFound) throws IOException {
    admissions.start(id, mayFound);
  }

  private void stop(int id) {
    admissions.stop(id);
  }

  @Test
  public void aClusterBeginsWhenTheLastOfItsVotersIsThere() throws Exception {
    start(2, true);
    start(3, true);
    voters.nobodyLeads("two of three began a cluster, and the third may know one");
    assertTrue(voters.log(2).isShut() && voters.log(3).isShut());
    start(1, true);
    voters.leader();
  }

  @Test
  public void partitionsOfAnEarlierClusterOnOneVoterKeepAllFromBeginningAnother() throws Exception {
    start(1, false);
    start(2, true);
    start(3, true);
    voters.nobodyLeads("there was a cluster");
  }

  @Test
  public void aVoterRestartsIfTheClusterRemovesItsRunBeforeItHasTheLog() throws Exception {
    for (int id : TestVoters.IDS) {
      start(id, true);
    }
    int joining = voters.leader().id() % 3 + 1;
    stop(joining);
    voters.wipe(joining);
    TestProbe<Controller.Command> controller = voters.kit().createTestProbe();
    CompletableFuture<Void> restarted = new CompletableFuture<>();
    admissions.connect(controller.ref(), () -> restarted.complete(null));
    start(joining, false);

    AnnounceNode announcement = controller.expectMessageClass(AnnounceNode.class, Await.LIMIT);
    MemberNode run = announcement.node();
    ClusterImage image = ClusterImage.EMPTY.apply(new MemberEvent.NodeGone(run.id(), run.uid()));
    announcement.reject(
        MembershipDecisions.announce(image, run, FormatVersion.LATEST, Claim.GRANTED).reply());

    restarted.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  public void twoThatLostTheirMemoryBeginNothingAndTheThirdsIsTakenOnAnOperatorsWord()
      throws Exception {
    for (int id : TestVoters.IDS) {
      start(id, true);
    }
    Leading first = voters.leader();
    voters.append(first, 1, new ClusterNamed("kept"));
    TestVoters.IDS.forEach(this::stop);
    List<Integer> lost = TestVoters.IDS.stream().filter(id -> id != first.id()).toList();
    voters.forgetLeaders();
    for (int id : lost) {
      voters.wipe(id);
      start(id, true);
    }
    voters.nobodyLeads("two empty voters started a new cluster");
    start(first.id(), true);
    voters.nobodyLeads("two that know nothing elected somebody");

    stop(first.id());
    stop(lost.get(0));
    voters.wipe(lost.get(0));
    copy(voters.directory(first.id()), voters.directory(lost.get(0)));
    start(first.id(), true);
    start(lost.get(0), true);
    Leading second = voters.leader();
    assertEquals(Optional.of("kept"), voters.log(second.id()).image().clusterId());
  }
}
