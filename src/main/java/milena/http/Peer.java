package milena.http;

import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * Describes how a request has arrived.
 *
 * @param client where the request comes from, also behind {@link Proxies}
 * @param isProxy whether the connection comes from one of the {@link Proxies}
 * @param onLoopback whether the connection ends on a loopback address
 * @param foreignHost the name by which the client calls this node, unless {@link HostNames} has it
 * @param tls empty on a plaintext connection
 */
public record Peer(
    InetAddress client,
    boolean isProxy,
    boolean onLoopback,
    Optional<String> foreignHost,
    Optional<SSLSession> tls) {

  /** A client that connects directly, without TLS. */
  public static Peer at(InetAddress client) {
    return new Peer(client, false, false, Optional.empty(), Optional.empty());
  }
}
