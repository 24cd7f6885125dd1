package milena.broker.membership;

import static org.junit.Assert.assertEquals;

import akka.actor.testkit.typed.javadsl.TestKitJunitResource;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.broker.membership.FounderChoice.Ask;
import milena.broker.membership.FounderChoice.Claim;
import milena.broker.raft.ImportedLog;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Controllers that come from Apache Kafka go on with the metadata of the same one. */
public class FounderChoiceTest extends JUnitSuite {
  @ClassRule public static final TestKitJunitResource KIT = new TestKitJunitResource();

  private final TestProbe<Ask> second = KIT.createTestProbe(Ask.class);
  private final TestProbe<Ask> third = KIT.createTestProbe(Ask.class);
  private final CompletableFuture<Integer> founder = new CompletableFuture<>();

  private static Claim claim(int node, int epoch, long offset) {
    return new Claim(node, "cluster", epoch, offset, ImportedLog.UNKNOWN);
  }

  private ActorRef<Ask> start(Claim own) {
    return KIT.spawn(FounderChoice.create(own, Map.of(2, second.ref(), 3, third.ref()), founder));
  }

  private int chosen() throws Exception {
    return founder.get(30, TimeUnit.SECONDS);
  }

  @Test
  public void theLastEpochCountsAndThenTheOffset() throws Exception {
    TestProbe<Claim> notListed = KIT.createTestProbe(Claim.class);
    start(claim(1, 7, 900)).tell(new Ask(claim(4, 9, 900), notListed.ref()));
    notListed.receiveMessage();
    second.receiveMessage().replyTo().tell(claim(2, 8, 500));
    third.receiveMessage().replyTo().tell(claim(3, 8, 510));
    assertEquals(3, chosen());
  }

  @Test
  public void ofEqualsItIsTheLowestId() throws Exception {
    start(claim(1, 8, 500));
    second.receiveMessage().replyTo().tell(claim(2, 8, 500));
    third.receiveMessage().replyTo().tell(claim(3, 7, 500));
    assertEquals(1, chosen());
  }

  /** Otherwise two majorities could choose differently. */
  @Test
  public void nothingIsChosenBeforeAllAreThere() throws Exception {
    start(claim(1, 8, 500));
    third.receiveMessage().replyTo().tell(claim(3, 7, 500));
    third.expectNoMessage();
    Claim ofAnotherCluster = new Claim(2, "other", 1, 1, 2);
    second.receiveMessage().replyTo().tell(ofAnotherCluster);
    second.receiveMessage(); // is asked again
    assertEquals(false, founder.isDone());
  }

  @Test
  public void aLateControllerLearnsTheFounder() throws Exception {
    ActorRef<Ask> first = start(claim(1, 8, 500));
    second.receiveMessage().replyTo().tell(new Claim(2, "cluster", 7, 400, 3));
    assertEquals(3, chosen());
    TestProbe<Claim> late = KIT.createTestProbe(Claim.class);
    first.tell(new Ask(claim(4, 9, 900), late.ref()));
    assertEquals(3, late.receiveMessage().founder());
  }
}
