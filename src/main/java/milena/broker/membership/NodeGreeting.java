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

/**
 * Requests a controller's name over a connection of its own, without SASL.
 *
 * @param wrapper adds TLS to a connected socket, or returns it as it is
 */
public record NodeGreeting(Wrapper wrapper) implements ControllerNames.Lookup {
  public static final NodeGreeting PLAIN = new NodeGreeting((socket, address) -> socket);

  private static final byte[] GREETING = "NODE".getBytes(StandardCharsets.US_ASCII);
  private static final int TIMEOUT_MS = 5_000;
  private static final int NAME_BYTES_MAX = 1024;

  /** Prepares a connection for the greeting. */
  @FunctionalInterface
  public interface Wrapper {
    Socket wrap(Socket connected, Address address) throws IOException;
  }

  @Override
  public CompletionStage<String> identify(Address address) {
    CompletableFuture<String> name = new CompletableFuture<>();
    Runnable greet =
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            name.complete(greet(socket, address));
          } catch (IOException | RuntimeException e) {
            name.completeExceptionally(e);
          }
        };
    // Greetings are rare: one for each new connection to a controller.
    Threads.start("milena-greeting", greet);
    return name;
  }

  private String greet(Socket connected, Address address) throws SocketTimeoutException {
    try (Socket socket = wrapper.wrap(connected, address)) {
      socket.getOutputStream().write(GREETING);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = in.readInt();
      return length < 0 || length > NAME_BYTES_MAX
          ? ""
          : new String(in.readNBytes(length), StandardCharsets.UTF_8);
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return ""; // earlier releases know no greeting, and close the connection
    }
  }
}
