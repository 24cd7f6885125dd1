package milena.streams.link;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import milena.common.config.QuorumConfig.Address;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Recognizes ports through which an application can't join the actor cluster: those for Kafka
 * clients, and those that need a certificate.
 */
public final class JoinPortCheck {
  private static final int TIMEOUT_MS = 1_000;

  /** The first bytes of an Akka remoting connection, with a stream's number. */
  private static final byte[] AKKA = "AKKA\1".getBytes(StandardCharsets.US_ASCII);

  /** ApiVersions, version 0: length, API, version, correlation id, no client id. */
  private static final byte[] KAFKA =
      ByteBuffer.allocate(14)
          .putInt(10)
          .putShort(ApiKeys.API_VERSIONS.id)
          .putShort((short) 0)
          .putInt(1)
          .putShort((short) -1)
          .array();

  private JoinPortCheck() {}

  /**
   * Probes the port, and says what is wrong with it. Blocks for some seconds at most.
   *
   * @param hasTls whether the application has a certificate
   */
  public static Optional<String> problem(Address address, boolean hasTls) {
    String port = address.toString();
    Reaction toAkka = reaction(address, AKKA);
    if (toAkka == Reaction.CLOSED && reaction(address, KAFKA) == Reaction.ANSWER) {
      return Optional.of(
          port
              + " is the port for Kafka clients. Name the controllers' port, as in"
              + " controller.quorum.voters");
    } else if (!hasTls && toAkka != Reaction.SILENCE && usesTls(address)) {
      return Optional.of(
          port
              + " uses TLS. If it is a controllers' port, give this program a certificate with"
              + " MilenaClient.builder().tls(...)");
    }
    return Optional.empty();
  }

  private enum Reaction {
    ANSWER,
    SILENCE,
    CLOSED
  }

  private static Reaction reaction(Address address, byte[] greeting) {
    try (Socket socket = new Socket()) {
      connect(socket, address);
      socket.getOutputStream().write(greeting);
      return socket.getInputStream().read() < 0 ? Reaction.CLOSED : Reaction.ANSWER;
    } catch (SocketTimeoutException e) {
      return Reaction.SILENCE;
    } catch (IOException e) {
      return Reaction.CLOSED;
    }
  }

  /** Whether the port presents a certificate, trusted or not, or responds with a TLS alert. */
  private static boolean usesTls(Address address) {
    try (Socket socket = SSLSocketFactory.getDefault().createSocket()) {
      connect(socket, address);
      ((SSLSocket) socket).startHandshake();
      return true;
    } catch (SSLHandshakeException e) {
      return !(e.getCause() instanceof IOException);
    } catch (IOException e) {
      return false;
    }
  }

  private static void connect(Socket socket, Address address) throws IOException {
    socket.setSoTimeout(TIMEOUT_MS);
    socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
  }
}
