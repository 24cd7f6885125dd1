package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import milena.broker.raft.MetadataLog;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ControllerHandOverTest extends JUnitSuite {
  private static final int SELF = 1;

  /** The voters to which each attempt offered the role. */
  private final List<List<Integer>> attempts = new ArrayList<>();

  private ClusterImage image = Images.brokers(3);
  private long nowMs;
  private final ControllerHandOver handOver =
      new ControllerHandOver(SELF, new Quorum(), Runnable::run, () -> nowMs);

  @Before
  public void join() {
    for (int id : image.brokers().keySet()) {
      image = image.apply(new NodePresent(new MemberNode(id, "localhost", id, id, true)));
    }
  }

  @Test
  public void aHealthyControllerKeepsItsRole() {
    handOver.onLost(List.of());
    handOver.check(SELF, false);
    assertEquals(List.of(), attempts);
  }

  @Test
  public void suspectLinksPassTheRoleOnlyToAnUnfencedVoter() {
    fence(2);
    handOver.onLost(List.of(4));
    assertEquals(List.of(List.of(3)), attempts);
    fence(3);
    nowMs += 10_000;
    handOver.onLost(List.of(4));
    assertEquals(1, attempts.size());
  }

  @Test
  public void aVoterThatIsNotHeardDoesNotGetTheRole() {
    handOver.onLost(List.of(2));
    assertEquals(List.of(List.of(3)), attempts);
  }

  @Test
  public void aFailedAttemptIsRepeatedAfterFiveSeconds() {
    for (; nowMs < 10_000; nowMs += 1_000) {
      handOver.check(SELF, true);
    }
    assertEquals(2, attempts.size());
  }

  @Test
  public void aRoleThatComesBackStaysForAMinute() {
    handOver.onLost(List.of(4));
    handOver.check(2, false);
    nowMs += 59_000;
    handOver.onLost(List.of(4));
    assertEquals(1, attempts.size());
    nowMs += 1_000;
    handOver.onLost(List.of(4));
    assertEquals(2, attempts.size());
  }

  private void fence(int id) {
    image = image.apply(new BrokerStateChanged(id, image.brokers().get(id).epoch(), true, false));
  }

  private final class Quorum implements MetadataLog {
    @Override
    public ClusterImage image() {
      return image;
    }

    @Override
    public Map<Integer, String> voters() {
      return Map.of(1, "a", 2, "b", 3, "c");
    }

    @Override
    public void handOver(IntPredicate successors) {
      attempts.add(voters().keySet().stream().filter(successors::test).sorted().toList());
    }

    @Override
    public CompletionStage<Void> append(long term, long firstSequence, List<MetadataEvent> events) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void observe(Observer observer) {}

    @Override
    public void close() {}

    @Override
    public void abandon() {}
  }
}
