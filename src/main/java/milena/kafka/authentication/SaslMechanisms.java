package milena.kafka.authentication;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.metadata.ImageSource;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer.OAuthBearerSaslServerFactory;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer.PlainSaslServerFactory;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer.ScramSaslServerFactory;
import org.apache.kafka.common.utils.Utils;

/** Holds the SASL mechanisms of a listener, with their users. Thread-safe. */
final class SaslMechanisms implements AutoCloseable {
  private static final String JAAS = "sasl.jaas.config";
  private static final String CALLBACKS = "sasl.server.callback.handler.class";
  private static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";
  private static final String UNIQUE = "milena.unique";
  private static final String KEYS = "sasl.oauthbearer.jwks.endpoint.url";
  private static final String LIMIT = "connections.max.reauth.ms";

  /**
   * @param jaas null if the mechanism has no entry and needs none
   */
  private record Mechanism(
      SaslServerFactory servers, AuthenticateCallbackHandler callbacks, JaasContext jaas) {}

  private final Map<String, Mechanism> mechanisms = new LinkedHashMap<>();
  private final Map<String, Long> limitsMs = new LinkedHashMap<>();
  private final Map<String, Object> values;

  /**
   * @param images completed before the first authentication
   * @throws SettingsException when the users of a mechanism can't be read
   */
  SaslMechanisms(ListenerSecurity settings, CompletableFuture<ImageSource> images) {
    this.values = SecurityValues.of(settings);
    SecurityValues.addProviders(values);
    for (String name : settings.mechanisms()) {
      try {
        mechanisms.put(name, mechanism(name, settings.listener(), images));
      } catch (RuntimeException | LinkageError e) {
        close();
        throw rejection(e, name, settings);
      }
      Object limit = SecurityValues.ofMechanism(name, LIMIT, values);
      limitsMs.put(name, ((Number) (limit == null ? values.get(LIMIT) : limit)).longValue());
    }
  }

  /**
   * Reads the JAAS entries of new settings.
   *
   * @throws SettingsException when one can't be read
   */
  static void check(ListenerSecurity settings) {
    for (String name : settings.mechanisms()) {
      if (SecurityValues.ofMechanism(name, JAAS, settings.values()) != null) {
        try {
          SecurityValues.jaas(settings.listener(), name, settings.values());
        } catch (ConfigException e) {
          throw rejection(e, name, settings);
        }
      }
    }
  }

  private static SettingsException rejection(
      Throwable e, String mechanism, ListenerSecurity settings) {
    String reason = SecurityValues.reason(e);
    boolean isAboutKeys =
        mechanism.equals("OAUTHBEARER")
            && settings.text(KEYS).isPresent()
            && !reason.contains("sasl.")
            && !reason.contains("JAAS");
    return new SettingsException(
        "Listener %s can't offer SASL mechanism %s: %s%s"
            .formatted(
                settings.listener(),
                mechanism,
                isAboutKeys ? "can't read " + settings.text(KEYS).get() + ": " : "",
                reason));
  }

  private Mechanism mechanism(String name, String listener, CompletableFuture<ImageSource> images) {
    Object type = SecurityValues.ofMechanism(name, CALLBACKS, values);
    AuthenticateCallbackHandler callbacks =
        type != null
            ? (AuthenticateCallbackHandler) Utils.newInstance((Class<?>) type)
            : callbacks(name, images);
    if (callbacks instanceof OAuthBearerUnsecuredValidatorCallbackHandler) {
      throw unsigned(callbacks.getClass(), CALLBACKS);
    }
    Object validator = SecurityValues.ofMechanism(name, VALIDATOR, values);
    if (callbacks instanceof OAuthBearerValidatorCallbackHandler
        && (validator == null ? values.get(VALIDATOR) : validator) instanceof Class<?> its
        && ClientJwtValidator.class.isAssignableFrom(its)) {
      throw unsigned(its, VALIDATOR);
    }
    // SCRAM users are in the metadata, so a JAAS entry is only needed by brokers that log in.
    boolean needsJaas =
        !ScramMechanism.isScram(name) || SecurityValues.ofMechanism(name, JAAS, values) != null;
    Map<String, Object> own = new HashMap<>(values);
    // Kafka shares a download of signature keys among equal settings, and can't resume a closed
    // one.
    own.put(UNIQUE, new Object());
    JaasContext jaas = needsJaas ? SecurityValues.jaas(listener, name, values) : null;
    callbacks.configure(own, name, jaas == null ? List.of() : jaas.configurationEntries());
    return new Mechanism(servers(name, jaas), callbacks, jaas);
  }

  private static ConfigException unsigned(Class<?> type, String setting) {
    return new ConfigException(
        "%s accepts tokens that nobody has signed; remove %s, so that signatures are checked"
            .formatted(type.getSimpleName(), setting));
  }

  private static AuthenticateCallbackHandler callbacks(
      String mechanism, CompletableFuture<ImageSource> images) {
    return switch (mechanism) {
      case "PLAIN" -> new PlainServerCallbackHandler();
      case "OAUTHBEARER" -> new OAuthBearerValidatorCallbackHandler();
      case "GSSAPI" -> new SaslServerCallbackHandler();
      default -> new ScramCallbacks(images);
    };
  }

  private SaslServerFactory servers(String mechanism, JaasContext jaas) {
    return switch (mechanism) {
      case "PLAIN" -> new PlainSaslServerFactory();
      case "OAUTHBEARER" -> new OAuthBearerSaslServerFactory();
      case "GSSAPI" -> new KerberosServers(jaas, values);
      default -> new ScramSaslServerFactory();
    };
  }

  /** The longest time between authentications with each mechanism in ms; 0 for no limit. */
  Map<String, Long> limitsMs() {
    return limitsMs;
  }

  boolean hasPlugin(String mechanism) {
    return SecurityValues.ofMechanism(mechanism, CALLBACKS, values) != null;
  }

  /** The password of a user in the JAAS entry of PLAIN. */
  Optional<String> plainPassword(String user) {
    return Optional.ofNullable(mechanisms.get("PLAIN"))
        .map(
            plain ->
                JaasContext.configEntryOption(
                    plain.jaas().configurationEntries(),
                    "user_" + user,
                    PlainLoginModule.class.getName()));
  }

  SaslServer server(String mechanism) throws SaslException {
    Mechanism its = mechanisms.get(mechanism);
    return its.servers().createSaslServer(mechanism, "kafka", "", values, its.callbacks());
  }

  /** Stops what the mechanisms do in the background. */
  @Override
  public void close() {
    for (Mechanism mechanism : mechanisms.values()) {
      mechanism.callbacks().close();
      if (mechanism.servers() instanceof KerberosServers kerberos) {
        kerberos.close();
      }
    }
  }
}
