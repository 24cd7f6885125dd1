package milena.quota;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.common.config.ThrottleConfig.Windows;
import milena.quota.MutationQuotas.Admitted;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How fast clients may create and delete partitions. */
public class MutationQuotasTest extends JUnitSuite {
  private final MutationQuotas quotas = new MutationQuotas(new Windows(10, 1));

  private Admitted take(String user, boolean all, long nowMs, Integer... partitions) {
    return quotas.take(new QuotaLimit(2, user), List.of(partitions), all, nowMs);
  }

  @Test
  public void theChangeThatOverdrawsTheBucketIsTheLast() {
    assertEquals(new Admitted(2, 5000), take("ann", false, 0, 15, 15, 1));
    assertEquals(new Admitted(0, 1000), take("ann", false, 4000, 1));
    assertEquals(new Admitted(1, 0), take("ann", false, 5000, 1));
    assertEquals(new Admitted(1, 0), take("bob", false, 5000, 1000));
  }

  @Test
  public void oldClientsOnlyPause() {
    assertEquals(new Admitted(2, 5000), take("ann", true, 0, 15, 15));
    assertEquals(new Admitted(1, 5500), take("ann", true, 0, 1));
  }
}
