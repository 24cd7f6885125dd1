package milena.access;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Identifies the sender of a connection's requests for ACLs and quotas.
 *
 * @param principal {@link KafkaPrincipal#ANONYMOUS} until an authentication or a certificate names
 *     another. {@code tokenAuthenticated} is set after an authentication with a delegation token.
 * @param protocol how the listener authenticates clients
 */
public record Requester(KafkaPrincipal principal, InetAddress address, SecurityProtocol protocol) {

  /** A client of a listener that authenticates nobody. */
  public static Requester anonymous(InetAddress address) {
    return new Requester(KafkaPrincipal.ANONYMOUS, address, SecurityProtocol.PLAINTEXT);
  }
}
