package milena.broker.integrity;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.common.Problem;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class UnopenedLeadersTest extends JUnitSuite {
  private final ClusterImage image =
      Images.withTopic(Images.brokers(2), "orders", Images.partition(2, 1), Images.partition(1, 2));

  @Test
  public void aLeaderIsReportedFromTheSecondCheckUntilItsReplicaOpens() {
    AtomicBoolean isOpen = new AtomicBoolean();
    UnopenedLeaders leaders = new UnopenedLeaders(1, id -> isOpen.get());
    assertEquals(Optional.empty(), leaders.check(image));

    Problem problem = leaders.check(image).orElseThrow();
    assertTrue(problem.text(), problem.text().contains("such as orders-1,"));
    assertTrue(problem.kind().isError());

    isOpen.set(true);
    assertEquals(Optional.empty(), leaders.check(image));
  }
}
