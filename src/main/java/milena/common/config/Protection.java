package milena.common.config;

import java.util.Collection;

/**
 * What a port demands of its peers. Each port that Milena adds to Kafka's must demand as much as
 * the {@linkplain #of(Collection) client listeners} together.
 */
public record Protection(boolean tls, boolean authentication) {
  public static final Protection NONE = new Protection(false, false);

  public static Protection of(ListenerSecurity listener) {
    return new Protection(listener.usesTls(), listener.usesSasl() || listener.needsCertificate());
  }

  /**
   * The strictest listener counts. A weaker one may be bound to an interface, or lie behind a
   * firewall, that protects no other port.
   */
  public static Protection of(Collection<ListenerSecurity> listeners) {
    return listeners.stream()
        .map(Protection::of)
        .reduce(
            NONE, (a, b) -> new Protection(a.tls || b.tls, a.authentication || b.authentication));
  }

  public boolean covers(Protection other) {
    return (tls || !other.tls) && (authentication || !other.authentication);
  }
}
