package milena.testkit.inside;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import milena.node.settings.AclSettings;
import milena.testkit.ClientAccess;

/**
 * Generates the TLS and SASL settings of a test's brokers and clients. Brokers replicate through
 * the same listener, with an account of their own, so that the test's users can be subject to ACLs.
 */
final class ListenerCredentials {
  private static final String BROKER_USER = "milena-broker";
  private static final String SUPER_USERS = "super.users";
  private static final String STORE_PASSWORD = "milena";

  private final ClientAccess access;
  private final Path store;
  private final String brokerPassword = UUID.randomUUID().toString();

  /**
   * @param directory gets the certificate
   */
  ListenerCredentials(ClientAccess access, Path directory) {
    this.access = access;
    this.store = directory.resolve("tls.p12");
  }

  /** Creates the certificate that all nodes use for as long as the cluster exists. */
  void createCertificate() {
    if (access.tls()) {
      SelfSignedKey.write(store, STORE_PASSWORD);
    }
  }

  /** Adds to a node's settings. Those that the test has set take precedence. */
  void addTo(Map<String, String> settings) {
    if (!access.isSecure()) {
      return;
    }
    String listener = access.protocol();
    settings.putIfAbsent(
        "listener.security.protocol.map", listener + ":" + listener + ",CONTROLLER:PLAINTEXT");
    if (!settings.containsKey("security.inter.broker.protocol")) {
      settings.putIfAbsent("inter.broker.listener.name", listener);
    }
    if (access.tls()) {
      store("keystore").forEach(settings::putIfAbsent);
      store("truststore").forEach(settings::putIfAbsent);
    }
    if (!access.users().isEmpty()) {
      settings.putIfAbsent("sasl.enabled.mechanisms", "PLAIN");
      settings.putIfAbsent("sasl.mechanism.inter.broker.protocol", "PLAIN");
      Map<String, String> accepted = new HashMap<>(access.users());
      accepted.put(BROKER_USER, brokerPassword);
      settings.putIfAbsent(
          "listener.name." + listener.toLowerCase(Locale.ROOT) + ".plain.sasl.jaas.config",
          jaas(BROKER_USER, brokerPassword, accepted));
      if (settings.containsKey(AclSettings.CLASS_NAME)) {
        settings.merge(SUPER_USERS, "User:" + BROKER_USER, (tests, own) -> tests + ";" + own);
      }
    }
  }

  /**
   * Returns the client settings other than the address.
   *
   * @param settings those of a broker
   */
  Map<String, String> clientProperties(Map<String, String> settings) {
    Map<String, String> properties = new HashMap<>();
    if (access.isSecure()) {
      properties.put("security.protocol", access.protocol());
    }
    if (access.tls()) {
      properties.putAll(store("truststore"));
      if (!settings.getOrDefault("ssl.client.auth", "none").equals("none")) {
        properties.putAll(store("keystore"));
      }
    }
    if (!access.users().isEmpty()) {
      Map.Entry<String, String> first = access.users().entrySet().iterator().next();
      properties.put("sasl.mechanism", "PLAIN");
      properties.put("sasl.jaas.config", jaas(first.getKey(), first.getValue(), Map.of()));
    }
    return properties;
  }

  /** Derives the settings of Confluent's serializers from those of Kafka clients. */
  Map<String, String> registryProperties(Map<String, String> kafka, String url) {
    Map<String, String> properties = new HashMap<>(Map.of("schema.registry.url", url));
    kafka.keySet().stream()
        .filter(name -> name.startsWith("ssl."))
        .forEach(name -> properties.put("schema.registry." + name, kafka.get(name)));
    if (!access.users().isEmpty()) {
      Map.Entry<String, String> first = access.users().entrySet().iterator().next();
      properties.put("basic.auth.credentials.source", "USER_INFO");
      properties.put("basic.auth.user.info", first.getKey() + ":" + first.getValue());
    }
    return properties;
  }

  private Map<String, String> store(String kind) {
    return Map.of(
        "ssl." + kind + ".type",
        SelfSignedKey.STORE_TYPE,
        "ssl." + kind + ".location",
        store.toString(),
        "ssl." + kind + ".password",
        STORE_PASSWORD);
  }

  private static String jaas(String user, String password, Map<String, String> accepted) {
    StringBuilder entry =
        new StringBuilder("org.apache.kafka.common.security.plain.PlainLoginModule required");
    entry.append(" username=" + quoted(user) + " password=" + quoted(password));
    accepted.forEach(
        (name, secret) -> entry.append(" " + quoted("user_" + name) + "=" + quoted(secret)));
    return entry.append(';').toString();
  }

  private static String quoted(String text) {
    return '"'
        + text.replaceAll("[\\\\\"]", "\\\\$0").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }
}
