package milena.access;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The sender of a connection's requests, as rules and quotas see it.
 *
 * @param principal {@link KafkaPrincipal#ANONYMOUS} until a login or a certificate names another.
 *     {@code tokenAuthenticated} is set after a login with a delegation token.
 * @param protocol how the listener authenticates clients
 */
public record Requester(KafkaPrincipal principal, InetAddress address, SecurityProtocol protocol) {

  /** A client of a listener that authenticates nobody. */
  public static Requester anonymous(InetAddress address) {
    return new Requester(KafkaPrincipal.ANONYMOUS, address, SecurityProtocol.PLAINTEXT);
  }
}
