package milena.cli.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import milena.common.threads.Threads;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/**
 * Detects a bootstrap address that doesn't speak plaintext Kafka protocol. Kafka's client would
 * read the first response bytes as a size and run out of memory.
 */
final class PortCheck {
  private static final int TIMEOUT_MS = 1_000;

  /** How long to wait for other addresses once a broker has responded, since some may be dead. */
  private static final int LATECOMERS_MS = 200;

  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final int HTTP = 0x48545450;
  private static final int TLS_ALERT = 0x1503;

  /** The id's length is 10, the code of a line feed, so line-based servers respond at once. */
  private static final byte[] CLIENT_ID = "milena-cli".getBytes(StandardCharsets.US_ASCII);

  private PortCheck() {}

  /**
   * Probes all addresses in parallel. Unresponsive addresses are left to Kafka's client.
   *
   * @param addresses each as HOST:PORT
   * @throws CommandFailure when one speaks something else
   */
  static void require(List<String> addresses) {
    CompletableFuture<String> problem = new CompletableFuture<>();
    AtomicInteger open = new AtomicInteger(addresses.size());
    for (String address : addresses) {
      Runnable check =
          () -> {
            try {
              ask(address.strip())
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
  }

  /** Returns an error message, unless a broker responds at this address. */
  private static Optional<String> ask(String address) throws IOException {
    if (Utils.getHost(address) == null) {
      throw new UnknownHostException(address);
    }
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(Utils.getHost(address), Utils.getPort(address)), TIMEOUT_MS);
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
