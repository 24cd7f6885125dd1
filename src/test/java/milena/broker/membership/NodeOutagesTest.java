package milena.broker.membership;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Set;
import milena.common.Problem;
import milena.common.Problems;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What a node says while the controllers have no leader. */
public class NodeOutagesTest extends JUnitSuite {

  @Test
  public void nodesThatOnlyDoNotRespondAreCalledSlow() {
    List<String> said = withoutLeader(Set.of(2), Set.of());
    assertEquals(said.toString(), 2, said.size());
    assertTrue(said.get(0), said.get(0).contains("they may just be slow"));
    assertTrue(said.get(1), said.get(1).startsWith("Broker 2 is slow"));
  }

  @Test
  public void aNodeWhosePortRefusesIsCalledDown() {
    List<String> said = withoutLeader(Set.of(2), Set.of(2));
    assertEquals(said.toString(), 2, said.size());
    assertTrue(said.get(0), said.get(0).contains("Start those that are down"));
    assertTrue(said.get(1), said.get(1).startsWith("Broker 2 is down"));
  }

  private static List<String> withoutLeader(Set<Integer> silent, Set<Integer> refusing) {
    ClusterImage image = Images.brokers(3);
    for (int id = 1; id <= 3; id++) {
      image = image.applyAll(List.of(new NodePresent(new MemberNode(id, "host", id, id, true))));
    }
    Problems problems = new Problems(1);
    NodeOutages absences = new NodeOutages(problems, () -> Set.of(1, 2, 3));
    for (int i = 0; i < NodeOutages.CHECKS_WITHOUT_LEADER; i++) {
      absences.check(image, -1, silent, refusing);
    }
    return problems.all().stream().map(Problem::text).toList();
  }
}
