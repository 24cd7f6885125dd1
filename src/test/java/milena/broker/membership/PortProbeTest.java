package milena.broker.membership;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The results of probing a port. */
public class PortProbeTest extends JUnitSuite {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private static boolean isRefused(int port) throws ExecutionException, InterruptedException {
    return new PortProbe(Runnable::run)
        .isRefused(HERE.getHostAddress(), port)
        .toCompletableFuture()
        .get();
  }

  @Test
  public void aProcessThatStandsStillIsNotDead() throws Exception {
    int port;
    try (ServerSocket neverAccepts = new ServerSocket(0, 50, HERE)) {
      port = neverAccepts.getLocalPort();
      assertFalse(isRefused(port));
    }
    assertTrue(isRefused(port));
  }

  /** A full backlog drops connections, as a disconnected network does. */
  @Test
  public void aSilentMachineIsNotDead() throws Exception {
    List<Socket> queue = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, HERE)) {
      try {
        while (queue.size() < 100) {
          Socket next = new Socket();
          queue.add(next);
          next.connect(new InetSocketAddress(HERE, full.getLocalPort()), 200);
        }
      } catch (IOException isFull) {
        assertFalse(isRefused(full.getLocalPort()));
        return;
      } finally {
        for (Socket each : queue) {
          each.close();
        }
      }
      throw new AssertionError("This system has a queue for any number of connections");
    }
  }
}
