package milena.common.config;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.common.config.ListenersConfig.Listener;

/**
 * Requires that the ports for nodes demand as much as the client listeners. No ACL applies to a
 * peer that they admit as a node.
 */
public final class NodePortProtection {
  /** The operator's statement that only nodes can reach these ports. */
  public static final String FIREWALLED = "milena.remote.firewalled";

  /** No other name counts, since it may resolve differently at the next start. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|::1|(0+:){7}0*1");

  private NodePortProtection() {}

  /** Why a node must not run with this file; empty if it may. */
  public static Optional<String> problem(BrokerConfig file) {
    return problem(file, file.clientProtection());
  }

  /**
   * Why a node must not use these dynamic settings. A port keeps the address and protocol of the
   * file, but takes other settings at run time, so both must be sufficient.
   */
  public static Optional<String> problem(BrokerConfig file, BrokerConfig running) {
    return problem(file, running.clientProtection()).or(() -> problem(running));
  }

  private static Optional<String> problem(BrokerConfig config, Protection clients) {
    if (config.layers().flag(FIREWALLED)) {
      return Optional.empty();
    }
    Stream<String> exposed =
        config.isController()
            ? config.listeners().forControllers().stream()
                .filter(each -> !LOOPBACK.matcher(each.host()).matches())
                .map(Listener::name)
            : Stream.of(config.listeners().controller());
    return exposed
        .map(config.security()::get)
        .flatMap(each -> problem(config, each, clients).stream())
        .findFirst();
  }

  private static Optional<String> problem(
      BrokerConfig config, ListenerSecurity port, Protection clients) {
    if (!Protection.of(port).covers(clients)) {
      return Optional.of(message(config, port, clients));
    }
    // Anybody can get a certificate from the public CAs of the JDK's truststore.
    boolean admitsAnybody =
        !port.usesSasl()
            && Stream.of(
                    "ssl.truststore.location",
                    "ssl.truststore.certificates",
                    "ssl.engine.factory.class")
                .noneMatch(port.values()::containsKey)
            && config.layers().text("authorizer.class.name").isBlank();
    return clients.authentication() && admitsAnybody
        ? Optional.of(
            "The client listeners require authentication, but on the controller listener %s, a certificate from any public CA can administer the cluster. Set %s, or authorizer.class.name. If only nodes can reach that port, set %s=true instead."
                .formatted(
                    port.listener(),
                    BrokerSettings.ofListener(port.listener(), "ssl.truststore.location"),
                    FIREWALLED))
        : Optional.empty();
  }

  private static String message(BrokerConfig config, ListenerSecurity weak, Protection clients) {
    boolean lacksTls = clients.tls() && !weak.usesTls();
    boolean lacksAuthentication = clients.authentication() && !Protection.of(weak).authentication();
    String lacking =
        lacksTls && lacksAuthentication
            ? "TLS and authentication"
            : lacksTls ? "TLS" : "authentication";
    return ("The client listeners require %s, but the controller listener %s (%s) does not%s. Set %s."
            + " If only nodes can reach %s, set %s=true instead.")
        .formatted(
            lacking,
            weak.listener(),
            weak.protocol(),
            config.isController()
                ? ", and it gives access to the whole cluster"
                : ". This broker uses its settings on the port milena.remote.port, which gives access to the whole cluster",
            remedy(config, weak, clients),
            config.isController() ? "that port" : "that port and the controllers' ports",
            FIREWALLED);
  }

  private static String remedy(BrokerConfig config, ListenerSecurity weak, Protection clients) {
    if (weak.usesTls()) {
      return BrokerSettings.ofListener(weak.listener(), BrokerSettings.CLIENT_AUTH) + "=required";
    }
    String protocol = !clients.tls() ? "SASL_PLAINTEXT" : weak.usesSasl() ? "SASL_SSL" : "SSL";
    return "%s:%s in listener.security.protocol.map%s"
        .formatted(
            weak.listener(),
            protocol,
            weak.listener().equals(config.listeners().controller())
                ? " on all nodes, while all are stopped"
                : "");
  }
}
