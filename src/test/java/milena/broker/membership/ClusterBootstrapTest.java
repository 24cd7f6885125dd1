package milena.broker.membership;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.OptionalInt;
import milena.broker.membership.VoterAdmission.Standing;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ClusterBootstrapTest extends JUnitSuite {
  private static final long SECOND = 1_000_000_000L;
  private static final long NOW = 77 * SECOND;

  private final ClusterBootstrap bootstrap = new ClusterBootstrap(List.of(2, 3));

  @Test
  public void aClusterIsNewWhenEveryVoterSaysSo() {
    assertFalse(bootstrap.isNew(NOW));
    bootstrap.add(new Standing(2, true, -1, null, null, null), NOW);
    assertFalse("one of three is silent", bootstrap.isNew(NOW));
    assertEquals(List.of(3), bootstrap.silent(NOW));
    bootstrap.add(new Standing(3, true, -1, null, null, null), NOW + SECOND / 2);
    assertTrue(bootstrap.isNew(NOW + SECOND));
  }

  @Test
  public void aMajorityThatLostItsMemoryMakesNoNewCluster() {
    bootstrap.add(new Standing(2, true, -1, null, null, null), NOW);
    bootstrap.add(new Standing(3, false, -1, null, null, null), NOW);
    assertFalse(bootstrap.isNew(NOW));
    assertEquals(List.of(3), bootstrap.knowing(NOW));
  }

  @Test
  public void whatWasSaidLongAgoDoesNotCount() {
    bootstrap.add(new Standing(2, true, -1, null, null, null), NOW);
    bootstrap.add(new Standing(3, true, -1, null, null, null), NOW + 2 * SECOND);
    assertFalse(bootstrap.isNew(NOW + 2 * SECOND));
    assertEquals(List.of(2), bootstrap.silent(NOW + 2 * SECOND));
  }

  @Test
  public void aNonVoterIsIgnored() {
    bootstrap.add(new Standing(2, true, -1, null, null, null), NOW);
    bootstrap.add(new Standing(9, true, 9, null, null, null), NOW);
    assertFalse(bootstrap.isNew(NOW));
    assertEquals(OptionalInt.empty(), bootstrap.leader(NOW));
  }

  @Test
  public void theLeaderIsTheOneThatAnyOfThemKnows() {
    bootstrap.add(new Standing(2, false, -1, null, null, null), NOW);
    bootstrap.add(new Standing(3, false, 2, null, null, null), NOW);
    assertEquals(OptionalInt.of(2), bootstrap.leader(NOW));
  }
}
