package milena.common.config;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Validates the listeners' security settings, and that brokers can use the inter-broker listener.
 */
final class SecurityChecks {
  private static final Set<String> MECHANISMS =
      Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");
  private static final String OAUTH = "sasl.oauthbearer.";
  static final String ENABLED = "sasl.enabled.mechanisms";
  static final String BETWEEN_BROKERS = "sasl.mechanism.inter.broker.protocol";

  private SecurityChecks() {}

  /**
   * Adds a line to {@code problems} for each listener that can't be served as configured, and to
   * {@code warnings} for each setting that has another effect than it seems.
   */
  static void check(
      ConfigLayers layers,
      ListenersConfig listeners,
      Map<String, ListenerSecurity> security,
      List<String> problems,
      List<String> warnings) {
    for (ListenerSecurity each : security.values()) {
      if (listeners.controllers().indexOf(each.listener()) == 0) {
        if (each.usesSasl()) {
          checkNodes(layers, each, problems);
        }
        continue;
      }
      if (each.usesSasl()) {
        checkMechanisms(each, problems);
      }
      if (each.usesSasl()
          && each.usesTls()
          && !layers.text(BrokerSettings.CLIENT_AUTH).equals("none")
          && !ListenerSecurity.ownsClientAuth(layers, each.listener())) {
        warnings.add(
            "ssl.client.auth has no effect on listener "
                + each.listener()
                + ", which uses SASL; set "
                + BrokerSettings.ofListener(each.listener(), BrokerSettings.CLIENT_AUTH));
      }
    }
    ListenerSecurity between = security.get(listeners.interBroker());
    if (between != null && between.usesSasl()) {
      String mechanism = layers.text(BETWEEN_BROKERS);
      if (!between.mechanisms().contains(mechanism)) {
        problems.add(
            BETWEEN_BROKERS
                + ": "
                + mechanism
                + " is not among the mechanisms of listener "
                + between.listener()
                + ", which are "
                + String.join(", ", between.mechanisms()));
      }
    }
  }

  private static void checkNodes(
      ConfigLayers layers, ListenerSecurity listener, List<String> problems) {
    String setting = ListenerSecurity.TO_CONTROLLERS;
    String mechanism = layers.text(setting);
    String usePlain =
        "write %s=PLAIN and %s=PLAIN, and give the nodes' username and password in %s"
            .formatted(
                setting,
                BrokerSettings.ofListener(listener.listener(), ENABLED),
                BrokerSettings.ofListener(listener.listener(), "plain.sasl.jaas.config"));
    if (mechanism.startsWith("SCRAM-")) {
      problems.add(
          ("%s: nodes can't authenticate to each other with %s, since its users are in the"
                  + " metadata, which a node gets only after it has authenticated; %s")
              .formatted(setting, mechanism, usePlain));
    } else if (!MECHANISMS.contains(mechanism) || !listener.mechanisms().contains(mechanism)) {
      problems.add(
          "%s: %s is not among the mechanisms that listener %s can offer; %s"
                  .formatted(setting, mechanism, listener.listener(), usePlain)
              + listener.certificatesAdvice().map("; or "::concat).orElse(""));
    } else {
      checkMechanisms(listener, problems);
    }
  }

  private static void checkMechanisms(ListenerSecurity listener, List<String> problems) {
    for (String mechanism : listener.mechanisms()) {
      if (!MECHANISMS.contains(mechanism)) {
        problems.add(
            ENABLED
                + ": there is no SASL mechanism "
                + mechanism
                + ", which listener "
                + listener.listener()
                + " offers; use "
                + String.join(", ", new TreeSet<>(MECHANISMS)));
      }
    }
    if (listener.mechanisms().contains("OAUTHBEARER") && checksTokensByKeys(listener)) {
      checkClaims(listener, problems);
    }
    if (listener.mechanisms().isEmpty()) {
      problems.add(ENABLED + ": listener " + listener.listener() + " needs at least one mechanism");
    }
  }

  /** Whether Kafka's classes check tokens with published keys. A plugin has its own rules. */
  private static boolean checksTokensByKeys(ListenerSecurity listener) {
    return !ofTokens(listener, OAUTH + "jwks.endpoint.url").isEmpty()
        && Stream.of("sasl.server.callback.handler.class", OAUTH + "jwt.validator.class")
            .map(setting -> ofTokens(listener, setting))
            .allMatch(type -> type.isEmpty() || type.startsWith("org.apache.kafka."));
  }

  /** An identity provider signs the tokens of all its applications with the same keys. */
  private static void checkClaims(ListenerSecurity listener, List<String> problems) {
    List<String> unchecked =
        Stream.of("audience", "issuer")
            .filter(claim -> ofTokens(listener, OAUTH + "expected." + claim).isEmpty())
            .filter(
                claim ->
                    !ofTokens(listener, OAUTH + "allow.unverified." + claim)
                        .equalsIgnoreCase("true"))
            .toList();
    if (!unchecked.isEmpty()) {
      problems.add(
          ("%s: not set, so listener %s would accept tokens with any %s; set the expected"
                  + " value, or accept the risk with %s")
              .formatted(
                  unchecked.stream()
                      .map(claim -> OAUTH + "expected." + claim)
                      .collect(joining(" and ")),
                  listener.listener(),
                  String.join(" and ", unchecked),
                  unchecked.stream()
                      .map(claim -> OAUTH + "allow.unverified." + claim + "=true")
                      .collect(joining(" and "))));
    }
  }

  /** The value for the mechanism OAUTHBEARER, or else the listener's, as text; empty for none. */
  private static String ofTokens(ListenerSecurity listener, String setting) {
    Map<String, Object> values = listener.values();
    Object value = values.getOrDefault("oauthbearer." + setting, values.getOrDefault(setting, ""));
    return value instanceof List<?> list && list.isEmpty() ? "" : value.toString().strip();
  }
}
