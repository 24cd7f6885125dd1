package milena.streams.engine;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.function.Predicate;
import milena.streams.core.Position;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SourceLeasesTest extends JUnitSuite {
  private final SourceLeases leases = new SourceLeases(position -> true);

  private static final class Sink implements SourceLeases.Holder {
    @Override
    public void granted(Predicate<Position> isCurrent) {}

    @Override
    public void recalled() {}
  }

  @Test
  public void aSinkThatReplacesAFailedOneKeepsTheSourceOpenThroughARebalance() {
    Sink failed = new Sink();
    leases.request(failed);
    leases.giveBack(failed, true);
    assertTrue(leases.areOver());

    Sink next = new Sink();
    leases.request(next);
    leases.recall();
    leases.giveBack(next, false);
    assertFalse(leases.areOver());

    leases.request(next);
    assertTrue(leases.areReturned());
    assertTrue(leases.areWanted());
  }
}
