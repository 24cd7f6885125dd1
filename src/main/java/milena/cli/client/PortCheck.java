package milena.cli.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

/**
 * Finds a port that doesn't speak Kafka's protocol in plain text. Kafka's client would take the
 * first bytes of its answer for a size, and run out of memory.
 */
final class PortCheck {
  private static final int PATIENCE_MS = 1_000;
  private static final int ANSWER_BYTES_MAX = 1 << 20;
  private static final int HTTP = 0x48545450;
  private static final int TLS_ALERT = 0x1503;

  /** Its length is the byte of a line feed, so servers that read lines answer at once. */
  private static final byte[] CLIENT_ID = "milena-cli".getBytes(StandardCharsets.US_ASCII);

  private PortCheck() {}

  /** What is wrong with this HOST:PORT. Empty if it is silent: Kafka's client deals with that. */
  static Optional<String> problem(String address) {
    String host = Utils.getHost(address);
    if (host == null) {
      return Optional.empty();
    }
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, Utils.getPort(address)), PATIENCE_MS);
      socket.setSoTimeout(PATIENCE_MS);
      socket.getOutputStream().write(apiVersions());
      DataInputStream answer = new DataInputStream(socket.getInputStream());
      int size = answer.readInt();
      if (size >= 0 && size <= ANSWER_BYTES_MAX) {
        answer.skipNBytes(size);
        return Optional.empty();
      }
      return Optional.of(
          size >>> 16 == TLS_ALERT
              ? address
                  + " speaks TLS. Set security.protocol=SSL or SASL_SSL in the file of --client-config."
              : address
                  + (size == HTTP ? " speaks HTTP, not" : " doesn't speak")
                  + " Kafka's protocol. Give the port of a broker's listener, usually 9092.");
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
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
