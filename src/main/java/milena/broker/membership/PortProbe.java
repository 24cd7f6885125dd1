package milena.broker.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import milena.broker.controller.NodeProbe;

/**
 * Connects to a node's port, which works even if the process is busy or paused.
 *
 * @param blocking runs what may block
 */
public record PortProbe(Executor blocking) implements NodeProbe {
  private static final int TIMEOUT_MS = 500;

  @Override
  public CompletionStage<Finding> probe(String host, int port) {
    return CompletableFuture.supplyAsync(() -> connect(host, port), blocking);
  }

  private static Finding connect(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
      return Finding.UNDECIDED;
    } catch (SocketTimeoutException | NoRouteToHostException e) {
      return Finding.UNREACHABLE;
    } catch (ConnectException e) {
      // The JDK's only other cause for this type is the kernel's timeout, which is far beyond ours.
      return Finding.DEAD;
    } catch (IOException e) {
      return Finding.UNDECIDED;
    }
  }
}
