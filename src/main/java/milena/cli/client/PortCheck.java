package milena.cli.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import milena.common.threads.Threads;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/**
 * Detects closed bootstrap ports, for which Kafka's client would wait until its timeout. It also
 * detects a port that doesn't speak plaintext Kafka protocol: the client would read the first
 * response bytes as a size and run out of memory.
 *
 * @param usesTls whether to leave the protocol to the client's handshake
 * @param onClosed gets a message if all ports are closed
 */
record PortCheck(boolean usesTls, Consumer<String> onClosed) {
  private static final int TIMEOUT_MS = 1_000;

  /** How long to wait for other addresses once a broker has responded, since some may be dead. */
  private static final int LATECOMERS_MS = 200;

  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final int HTTP = 0x48545450;
  private static final int TLS_ALERT = 0x1503;

  /** The id's length is 10, the code of a line feed, so line-based servers respond at once. */
  private static final byte[] CLIENT_ID = "milena-cli".getBytes(StandardCharsets.US_ASCII);

  /**
   * Probes all addresses in parallel. Unresponsive addresses are left to Kafka's client.
   *
   * @param addresses each as HOST:PORT
   * @throws CommandFailure when one speaks something else
   */
  void require(List<String> addresses) {
    CompletableFuture<String> problem = new CompletableFuture<>();
    Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    AtomicInteger open = new AtomicInteger(addresses.size());
    for (String address : addresses) {
      Runnable check =
          () -> {
            try {
              probe(address.strip(), failures::add)
                  .ifPresentOrElse(
                      problem::complete,
                      () -> problem.completeOnTimeout(null, LATECOMERS_MS, TimeUnit.MILLISECONDS));
            } catch (IOException | IllegalArgumentException e) {
              // The address is unreachable, which Kafka's client reports.
            } finally {
              if (open.decrementAndGet() == 0) {
                problem.complete(null);
              }
            }
          };
      Threads.start("milena-port-check", check);
    }
    if (!addresses.isEmpty() && problem.join() != null) {
      throw new CommandFailure(problem.join());
    }
    closed(addresses, failures).ifPresent(onClosed);
  }

  /** A timeout may come from a slow network, and Kafka's client reports unknown hosts. */
  private static Optional<String> closed(List<String> addresses, Collection<IOException> failures) {
    if (failures.size() < addresses.size()
        || failures.stream().anyMatch(SocketTimeoutException.class::isInstance)) {
      return Optional.empty();
    }
    return failures.stream()
        .filter(SocketException.class::isInstance)
        .findFirst()
        .map(
            failure ->
                "Can't connect to %s (%s)."
                    .formatted(String.join(",", addresses), failure.getMessage()));
  }

  /**
   * Returns an error message, unless a broker responds at this address.
   *
   * @param onUnreachable gets the reason if there is no connection
   */
  private Optional<String> probe(String address, Consumer<IOException> onUnreachable)
      throws IOException {
    Socket socket;
    try {
      socket = connect(address);
    } catch (IOException e) {
      onUnreachable.accept(e);
      throw e;
    }
    try (socket) {
      return usesTls ? Optional.empty() : ask(socket, address);
    }
  }

  /** Tries each IP address of the host, as Kafka's client does. */
  private static Socket connect(String address) throws IOException {
    String host = Utils.getHost(address);
    IOException failure = new UnknownHostException(address);
    for (InetAddress each : host == null ? new InetAddress[0] : InetAddress.getAllByName(host)) {
      Socket socket = new Socket(Proxy.NO_PROXY);
      try {
        socket.connect(new InetSocketAddress(each, Utils.getPort(address)), TIMEOUT_MS);
        return socket;
      } catch (SocketException e) {
        failure = e;
      } finally {
        if (!socket.isConnected()) {
          socket.close();
        }
      }
    }
    throw failure;
  }

  private static Optional<String> ask(Socket socket, String address) throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    socket.getOutputStream().write(apiVersions());
    DataInputStream response = new DataInputStream(socket.getInputStream());
    int size = response.readInt();
    if (size >= 0 && size <= RESPONSE_BYTES_MAX) {
      response.skipNBytes(size);
      return Optional.empty();
    }
    return Optional.of(
        size >>> 16 == TLS_ALERT
            ? address
                + " speaks TLS. Set security.protocol=SSL or SASL_SSL in the file of --client-config."
            : address
                + (size == HTTP ? " speaks HTTP, not" : " doesn't speak")
                + " Kafka's protocol. Give the port of a broker's listener, usually 9092.");
  }

  /** The request in version 0, with its size before it. */
  private static byte[] apiVersions() {
    int size = 10 + CLIENT_ID.length;
    return ByteBuffer.allocate(Integer.BYTES + size)
        .putInt(size)
        .putShort(ApiKeys.API_VERSIONS.id)
        .putShort((short) 0)
        .putInt(0)
        .putShort((short) CLIENT_ID.length)
        .put(CLIENT_ID)
        .array();
  }
}
