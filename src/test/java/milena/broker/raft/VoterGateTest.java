package milena.broker.raft;

import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import milena.broker.raft.RaftRpc.Kind;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The answers of a voter with an empty directory. */
public class VoterGateTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private VoterGate gate(Duration held) throws IOException {
    return VoterGate.of(folder.getRoot().toPath(), true, 3, held);
  }

  /** A vote request that waits for the voter to open. */
  private static Thread hold(VoterGate gate, AtomicReference<Exception> rejection)
      throws InterruptedException {
    Thread caller =
        new Thread(
            () -> {
              try {
                gate.requireMayRespond(Kind.REQUEST_VOTE, new byte[0]);
              } catch (IOException e) {
                rejection.set(e);
              }
            });
    caller.start();
    while (caller.getState() != Thread.State.TIMED_WAITING) {
      assertTrue("the request did not wait: " + rejection, caller.isAlive());
      Thread.onSpinWait();
    }
    return caller;
  }

  @Test
  public void aRequestForAVoteIsCompletedWhenTheGateOpens() throws Exception {
    VoterGate gate = gate(Duration.ofHours(1));
    AtomicReference<Exception> rejection = new AtomicReference<>();
    Thread caller = hold(gate, rejection);
    gate.vote();
    caller.join();
    assertNull(rejection.get());
  }

  @Test
  public void aRequestForAVoteIsRejectedWhenTheGateOpensToLearnOnly() throws Exception {
    VoterGate gate = gate(Duration.ofHours(1));
    AtomicReference<Exception> rejection = new AtomicReference<>();
    Thread caller = hold(gate, rejection);
    gate.learn();
    caller.join();
    assertTrue(rejection.get().getMessage().contains("may not take part yet"));
  }

  @Test
  public void aRequestForAVoteIsRejectedWhenTheGateStaysShut() throws Exception {
    VoterGate gate = gate(Duration.ofMillis(1));
    Assert.assertThrows(
        IOException.class, () -> gate.requireMayRespond(Kind.REQUEST_VOTE, new byte[0]));
  }

  @Test
  public void whatALeaderSendsIsRejectedAtOnce() throws Exception {
    VoterGate gate = gate(Duration.ofHours(1));
    Assert.assertThrows(
        IOException.class, () -> gate.requireMayRespond(Kind.APPEND_ENTRIES, new byte[0]));
    Assert.assertThrows(
        IOException.class, () -> gate.requireMayRespond(Kind.INSTALL_SNAPSHOT, new byte[0]));
  }
}
