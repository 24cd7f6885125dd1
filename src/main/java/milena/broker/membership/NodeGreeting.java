package milena.broker.membership;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.config.QuorumConfig.Address;
import milena.common.threads.Threads;

/** Requests a controller's name over a connection of its own, without TLS or SASL. */
public enum NodeGreeting implements ControllerNames.Lookup {
  PLAIN;

  private static final byte[] GREETING = "NODE".getBytes(StandardCharsets.US_ASCII);
  private static final int TIMEOUT_MS = 5_000;
  private static final int NAME_BYTES_MAX = 1024;

  @Override
  public CompletionStage<String> identify(Address address) {
    CompletableFuture<String> name = new CompletableFuture<>();
    Runnable greet =
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            name.complete(greet(socket));
          } catch (IOException | RuntimeException e) {
            name.completeExceptionally(e);
          }
        };
    // Greetings are rare: one for each new connection to a controller.
    Threads.start("milena-greeting", greet);
    return name;
  }

  private static String greet(Socket socket) throws SocketTimeoutException {
    try {
      socket.getOutputStream().write(GREETING);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = in.readInt();
      return length < 0 || length > NAME_BYTES_MAX
          ? ""
          : new String(in.readNBytes(length), StandardCharsets.UTF_8);
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return ""; // only a controller responds; the plain port of a broker closes the connection
    }
  }
}
