package milena.common.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import milena.common.config.Setting.Support;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Holds a listener's TLS and SASL settings.
 *
 * @param values parsed values by name, as Kafka's security classes expect them. Those of one SASL
 *     mechanism are named {@code <mechanism>.<setting>}
 * @param providers know the secrets to which values refer
 */
public record ListenerSecurity(
    String listener,
    SecurityProtocol protocol,
    Map<String, Object> values,
    ConfigProviders providers) {

  /** Names the SASL mechanism by which nodes authenticate to each other. */
  public static final String TO_CONTROLLERS = "sasl.mechanism.controller.protocol";

  public ListenerSecurity {
    values = Map.copyOf(values);
  }

  static ListenerSecurity of(ConfigLayers layers, String listener, SecurityProtocol protocol) {
    Map<String, Object> values = new HashMap<>(layers.given());
    values.keySet().removeIf(BrokerSettings::isKnown); // the others may be those of plugins
    values.put("node.id", layers.integer("node.id"));
    values.put("broker.id", layers.integer("node.id"));
    for (Setting setting : BrokerSettings.all()) {
      if (BrokerSettings.isSecurity(setting.name()) && setting.support() == Support.HONOURED) {
        Object value = layers.valueFor(listener, setting.name());
        if (value != null) {
          values.put(setting.name(), value);
        }
      }
    }
    layers.ofMechanisms(listener).forEach(values::put);
    if (protocol == SecurityProtocol.SASL_SSL && !ownsClientAuth(layers, listener)) {
      values.put(BrokerSettings.CLIENT_AUTH, "none");
    }
    return new ListenerSecurity(listener, protocol, values, ConfigProviders.of(layers.given()));
  }

  /**
   * The settings by which nodes connect to each other, in the form of those for the listener
   * between brokers. Nodes identify one another by certificates, so TLS always asks for one;
   * without SASL, tools need one, too, unless the listener's own setting lets them in.
   *
   * @param listener the first controller listener
   * @param isController false on a broker, which accepts only the logins of other nodes
   */
  static ListenerSecurity ofNodes(
      ConfigLayers layers, String listener, SecurityProtocol protocol, boolean isController) {
    ListenerSecurity given = of(layers, listener, protocol);
    Map<String, Object> values = new HashMap<>(given.values());
    String mechanism = layers.text(TO_CONTROLLERS);
    values.put(SecurityChecks.BETWEEN_BROKERS, mechanism);
    if (!isController) {
      values.put(SecurityChecks.ENABLED, List.of(mechanism));
    }
    if (!ownsClientAuth(layers, listener)) {
      values.put(BrokerSettings.CLIENT_AUTH, given.usesSasl() ? "requested" : "required");
    } else if (!given.usesSasl() && "none".equals(values.get(BrokerSettings.CLIENT_AUTH))) {
      values.put(BrokerSettings.CLIENT_AUTH, "requested");
    }
    // Nodes may share a certificate whose subject no rule names.
    String rules = "ssl.principal.mapping.rules";
    values.put(rules, given.text(rules).map(own -> own + ",DEFAULT").orElse("DEFAULT"));
    return new ListenerSecurity(listener, protocol, values, given.providers());
  }

  /** The same settings with one more, unless it is set. */
  public ListenerSecurity withDefault(String name, Object value) {
    Map<String, Object> more = new HashMap<>(values);
    more.putIfAbsent(name, value);
    return new ListenerSecurity(listener, protocol, more, providers);
  }

  /** Whether there is a keystore, or a plugin that may provide a key. */
  public boolean hasKey() {
    return Stream.of(
                "ssl.keystore.location",
                "ssl.keystore.key",
                "ssl.engine.factory.class",
                "ssl.provider")
            .anyMatch(values::containsKey)
        || !List.of("SunX509", "PKIX").contains(text("ssl.keymanager.algorithm").orElse(""));
  }

  /** The same settings with the keystore of another listener. */
  public ListenerSecurity withKeyOf(ListenerSecurity other) {
    Map<String, Object> more = new HashMap<>(other.values);
    more.keySet().removeIf(name -> !name.startsWith("ssl.key"));
    values.forEach(more::putIfAbsent);
    return new ListenerSecurity(listener, protocol, more, providers);
  }

  /**
   * The same settings with secrets instead of references to them. The providers may read files or
   * ask other machines.
   *
   * @throws SettingsException when a secret is not there
   */
  public ListenerSecurity withSecrets() {
    String prefix = BrokerSettings.ofListener(listener, "");
    Map<String, String> references = new HashMap<>();
    values.forEach(
        (name, value) -> {
          if (value instanceof Password secret && ConfigProviders.hasReference(secret.value())) {
            references.put(prefix + name, secret.value());
          }
        });
    if (references.isEmpty()) {
      return this;
    }
    Map<String, Object> known = new HashMap<>(values);
    providers
        .resolve(references)
        .forEach(
            (name, secret) -> known.put(name.substring(prefix.length()), new Password(secret)));
    return new ListenerSecurity(listener, protocol, known, providers);
  }

  /** With SASL, clients need certificates only if the listener itself asks for them. */
  static boolean ownsClientAuth(ConfigLayers layers, String listener) {
    return layers.isSet(BrokerSettings.ofListener(listener, BrokerSettings.CLIENT_AUTH));
  }

  public boolean usesTls() {
    return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
  }

  public boolean usesSasl() {
    return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
  }

  /** Whether a handshake fails without a trusted client certificate. */
  public boolean needsCertificate() {
    return usesTls() && "required".equals(values.get(BrokerSettings.CLIENT_AUTH));
  }

  /** How nodes can do without SASL on this listener; empty without TLS. */
  public Optional<String> certificatesAdvice() {
    return Optional.of(
            "for certificates alone, write %s:SSL in listener.security.protocol.map"
                .formatted(listener))
        .filter(any -> usesTls());
  }

  /** The SASL mechanisms that clients may use. */
  public List<String> mechanisms() {
    return list("sasl.enabled.mechanisms");
  }

  /** The value of a text, if it is set and not empty. */
  public Optional<String> text(String name) {
    return Optional.ofNullable((String) values.get(name)).filter(text -> !text.isEmpty());
  }

  public long number(String name) {
    return ((Number) values.get(name)).longValue();
  }

  public List<String> list(String name) {
    return ((List<?>) values.get(name)).stream().map(String.class::cast).toList();
  }

  /** The names only: values may be secret. */
  @Override
  public String toString() {
    return listener + " (" + protocol + ") with " + new TreeMap<>(values).keySet();
  }
}
