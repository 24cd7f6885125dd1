package milena.kafka.authentication;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.testing.TestKeys;

/** The settings of a listener named IT, with these certificates and the users ann and bob. */
public record ListenerSettings(TestKeys keys, Path trusted) {

  /**
   * @param others names and values in turn; null removes a setting
   */
  public ListenerSecurity of(String protocol, String... others) {
    Map<String, String> given = new HashMap<>();
    given.put("process.roles", "broker");
    given.put("node.id", "1");
    given.put("controller.listener.names", "CONTROLLER");
    given.put("controller.quorum.voters", "2@localhost:9093");
    given.put("listeners", "IT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0");
    given.put(
        "listener.security.protocol.map",
        "IT:" + protocol + ",PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    if (protocol.endsWith("SSL")) {
      given.put("ssl.keystore.type", "PKCS12");
      given.put("ssl.keystore.location", keys.file().toString());
      given.put("ssl.keystore.password", TestKeys.PASSWORD);
      given.put("ssl.truststore.type", "PKCS12");
      given.put("ssl.truststore.location", trusted.toString());
      given.put("ssl.truststore.password", TestKeys.PASSWORD);
    }
    if (protocol.startsWith("SASL")) {
      given.put("sasl.enabled.mechanisms", "PLAIN");
      given.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
      given.put(
          "listener.name.it.plain.sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required"
              + " username=\"ann\" password=\"apple\" user_ann=\"apple\" user_bob=\"banana\";");
    }
    for (int i = 0; i < others.length; i += 2) {
      given.put(others[i], others[i + 1]);
    }
    given.values().removeIf(Objects::isNull);
    return BrokerConfig.parse(given).config().security().get("IT");
  }
}
