package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import milena.node.RunState.Removal;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RunStateTest extends JUnitSuite {
  private final RunState state = new RunState();

  @Test
  public void onlyOneEndsIt() {
    assertTrue(state.started());
    assertTrue(state.isRunning());
    assertTrue(state.beginEnd());
    assertFalse(state.isRunning());
    assertFalse(state.beginEnd());
    assertTrue(state.ended(true));
    assertTrue(state.awaitEnd());
    assertFalse(state.beginEnd());
  }

  @Test
  public void aStartThatFailedEndsToo() {
    assertTrue(state.beginEnd());
    assertFalse(state.ended(false));
    assertFalse(state.awaitEnd());
  }

  @Test
  public void aNodeThatIsDownedDuringStartupDoesNotRun() {
    assertEquals(Removal.WHILE_STARTING, state.removed());
    assertEquals("told once", Removal.IGNORED, state.removed());
    assertTrue(state.isRemoved());
    assertFalse(state.started());
    assertTrue("it is to be ended", state.beginEnd());
  }

  @Test
  public void aDownedNodeWithdrawsUnlessItIsStopping() {
    state.started();
    assertEquals(Removal.WHILE_RUNNING, state.removed());
    RunState other = new RunState();
    other.started();
    other.beginEnd();
    assertEquals(Removal.IGNORED, other.removed());
    assertFalse(other.isRemoved());
  }
}
