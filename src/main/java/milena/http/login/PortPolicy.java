package milena.http.login;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.Protection;

/**
 * Says what an HTTP port demands, and which Kafka listeners supply its certificate and its users.
 *
 * @param listener the listener that authorizers and the console's addresses refer to
 * @param tls has the port's certificate, and judges those of clients
 * @param passwords checks passwords
 * @param tokens checks OAuth tokens
 */
public record PortPolicy(
    Protection protection,
    ListenerSecurity listener,
    Optional<ListenerSecurity> tls,
    Optional<ListenerSecurity> passwords,
    Optional<ListenerSecurity> tokens) {

  /**
   * Derives a broker's policy from all its client listeners, or from the one that the operator has
   * named. Empty if there is no such listener.
   */
  public static Optional<PortPolicy> of(BrokerConfig config, Optional<String> securedAs) {
    List<ListenerSecurity> listeners =
        config.listeners().forClients().stream()
            .filter(each -> securedAs.map(each.name()::equals).orElse(true))
            .map(each -> config.security().get(each.name()))
            .toList();
    return listeners.isEmpty()
        ? Optional.empty()
        : Optional.of(of(listeners, config.listeners().interBroker()));
  }

  private static PortPolicy of(List<ListenerSecurity> listeners, String interBroker) {
    // The brokers' own listener often trusts another issuer than that of the users.
    Predicate<ListenerSecurity> isForBrokers = each -> each.listener().equals(interBroker);
    List<ListenerSecurity> clientsFirst =
        listeners.stream().sorted(Comparator.comparing(isForBrokers::test)).toList();
    Optional<ListenerSecurity> passwords = firstPreferringTls(listeners, PasswordLogin::isPossible);
    Optional<ListenerSecurity> tokens = firstPreferringTls(clientsFirst, TokenLogin::isPossible);
    Optional<ListenerSecurity> certificates =
        first(clientsFirst, each -> each.needsCertificate() && !each.usesSasl());
    Optional<ListenerSecurity> tls =
        Stream.of(
                certificates.filter(isForBrokers.negate()),
                passwords,
                tokens,
                certificates,
                first(clientsFirst, ListenerSecurity::usesTls))
            .flatMap(Optional::stream)
            .filter(ListenerSecurity::usesTls)
            .findFirst();
    // The port checks certificates against one truststore only.
    Predicate<ListenerSecurity> isUsable =
        each -> !each.needsCertificate() || each == tls.orElseThrow();
    return new PortPolicy(
        Protection.of(listeners),
        passwords.or(() -> tokens).or(() -> tls).orElse(clientsFirst.get(0)),
        tls,
        passwords.filter(isUsable),
        tokens.filter(isUsable));
  }

  private static Optional<ListenerSecurity> first(
      List<ListenerSecurity> listeners, Predicate<ListenerSecurity> condition) {
    return listeners.stream().filter(condition).findFirst();
  }

  private static Optional<ListenerSecurity> firstPreferringTls(
      List<ListenerSecurity> listeners, Predicate<ListenerSecurity> condition) {
    return first(listeners, condition.and(ListenerSecurity::usesTls))
        .or(() -> first(listeners, condition));
  }

  /** The listener for which a client certificate alone names a user. */
  Optional<ListenerSecurity> certificates() {
    return tls.filter(each -> !each.usesSasl());
  }

  /**
   * Whether a handshake may go without the certificate that its listener needs, because another
   * listener's users have none. Java never resumes such a session on the Kafka port, but a plugin's
   * engine might.
   */
  boolean waivesCertificate() {
    return tls.flatMap(each -> each.text("ssl.engine.factory.class")).isEmpty()
        && Stream.concat(passwords.stream(), tokens.stream())
            .anyMatch(each -> !each.needsCertificate());
  }

  String describe() {
    return tls.map(each -> "The port has the certificate of listener " + each.listener() + ". ")
            .orElse("")
        + (protection.authentication() ? advice() : "The port needs no credentials.");
  }

  /** Tells a stranger which credentials to send. */
  String advice() {
    List<String> ways =
        Stream.of(
                passwords.map(any -> "its password (Authorization: Basic)"),
                tokens.map(any -> "a valid OAuth token (Authorization: Bearer)"),
                certificates()
                    .filter(ListenerSecurity::needsCertificate)
                    .map(any -> "its client certificate"))
            .flatMap(Optional::stream)
            .toList();
    return ways.isEmpty()
        ? "Nobody can authenticate on this port: it takes passwords, OAuth tokens and client"
            + " certificates, but not Kerberos. Enable SCRAM-SHA-512 on a listener."
        : "Authenticate as a Kafka user, with " + String.join(" or ", ways) + ".";
  }
}
