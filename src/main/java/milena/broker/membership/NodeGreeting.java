package milena.broker.membership;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.config.QuorumConfig.Address;
import milena.common.threads.Threads;

/**
 * Sends a controller one request, such as for its name, over a connection of its own, without TLS
 * or SASL.
 */
public enum NodeGreeting implements ControllerNames.Lookup {
  PLAIN;

  /** "NODE". */
  private static final int GREETING = 0x4E4F4445;

  private static final int TIMEOUT_MS = 5_000;
  private static final int RESPONSE_BYTES_MAX = 64 << 10;

  @Override
  public CompletionStage<String> identify(Address address) {
    return ask(address, GREETING);
  }

  public CompletionStage<String> ask(Address address, int request) {
    CompletableFuture<String> response = new CompletableFuture<>();
    Runnable greet =
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            response.complete(greet(socket, request));
          } catch (IOException | RuntimeException e) {
            response.completeExceptionally(e);
          }
        };
    // Greetings are rare: one for each new connection to a controller, and one a second while the
    // controller is silent.
    Threads.start("milena-greeting", greet);
    return response;
  }

  private static String greet(Socket socket, int request) throws SocketTimeoutException {
    try {
      socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES).putInt(request).array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = in.readInt();
      return length < 0 || length > RESPONSE_BYTES_MAX
          ? ""
          : new String(in.readNBytes(length), StandardCharsets.UTF_8);
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return ""; // only a controller responds; the plain port of a broker closes the connection
    }
  }
}
