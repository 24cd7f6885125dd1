package milena.testkit;

import static org.junit.Assert.assertTrue;

import milena.node.FreePorts;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

@Category(Slow.class)
public class StartTimeoutIT extends JUnitSuite {

  @Test
  public void aStartThatTimesOutSaysWhatEachNodeWasWaitingFor() {
    String nobody = "1@127.0.0.1:" + FreePorts.withOffsets(0);
    MilenaCluster.Builder cluster =
        MilenaCluster.builder()
            .controllers(1)
            .brokers(1)
            .config(2, "controller.quorum.voters", nobody)
            .config("server.max.startup.time.ms", "2000");
    String message = Assert.assertThrows(IllegalStateException.class, cluster::start).getMessage();
    assertTrue(message, message.contains("were up within 2 s"));
    assertTrue(message, message.matches("(?s).*Node 1: [^\n]*It was (up|waiting for).*"));
    assertTrue(message, message.matches("(?s).*Node 2: [^\n]*It was waiting for.*"));
    assertTrue(message, message.contains("server.max.startup.time.ms"));
  }
}
