package milena.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Blocks new connections to a paused node. The operating system would accept them for the node, and
 * clients would wait for responses. When the port's accept queue is full, new connections are
 * dropped, as in a cut network.
 */
final class FullPorts {
  private static final int TIMEOUT_MS = 100;

  /** Longer queues ({@code socket.listen.backlog.size}) are not filled. */
  private static final int LONGEST_QUEUE = 1_000;

  private final List<Socket> waiting = new ArrayList<>();

  FullPorts(List<InetSocketAddress> ports) {
    ports.forEach(this::fill);
  }

  private void fill(InetSocketAddress port) {
    InetSocketAddress here =
        port.getAddress().isAnyLocalAddress()
            ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getPort())
            : port;
    for (int i = 0; i < LONGEST_QUEUE; i++) {
      Socket next = new Socket();
      try {
        next.connect(here, TIMEOUT_MS);
        waiting.add(next);
      } catch (IOException full) {
        close(next);
        return;
      }
    }
  }

  /** Allows connections again. */
  void open() {
    waiting.forEach(FullPorts::close);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException gone) {
      // Expected: the queue is full.
    }
  }
}
