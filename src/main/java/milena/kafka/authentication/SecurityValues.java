package milena.kafka.authentication;

import java.security.Security;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import milena.common.config.BrokerSettings;
import milena.common.config.ListenerSecurity;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a listener's settings as Kafka's security classes expect them. */
public final class SecurityValues {
  private static final String PROVIDERS = "security.providers";
  private static final Logger LOG = LoggerFactory.getLogger(SecurityValues.class);

  private SecurityValues() {}

  /**
   * The settings as Kafka's security classes expect them: mutable, with classes instead of names.
   *
   * @throws ConfigException when there is no such class
   */
  static Map<String, Object> of(ListenerSecurity settings) {
    Map<String, Object> values = new HashMap<>(settings.values());
    values.replaceAll(
        (name, value) ->
            name.endsWith(".class") && BrokerSettings.isKnown(name) && value instanceof String type
                ? load(name, type)
                : value);
    return values;
  }

  /**
   * Registers the providers of {@code security.providers} with the JVM, in their order. Kafka's TLS
   * engines do that by themselves, but a listener may have SASL alone. As in Kafka, a provider that
   * can't be loaded is logged and skipped.
   */
  static void addProviders(Map<String, Object> values) {
    if (values.get(PROVIDERS) instanceof String names && !names.isBlank()) {
      int position = 1;
      for (String name : names.split(",")) {
        try {
          var creator = Utils.newInstance(name.strip(), SecurityProviderCreator.class);
          creator.configure(values);
          Security.insertProviderAt(creator.getProvider(), position++);
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
          LOG.warn("{}: {} is ignored: {}.", PROVIDERS, name.strip(), reason(e));
        }
      }
    }
  }

  /** A value that is set for one SASL mechanism alone; null if there is none. */
  static Object ofMechanism(String mechanism, String setting, Map<String, Object> values) {
    return values.get(mechanism.toLowerCase(Locale.ROOT) + "." + setting);
  }

  /**
   * Reads the JAAS entry of a listener for a SASL mechanism.
   *
   * @throws ConfigException when it can't be read; the message has nothing of its text, where a
   *     password without quotes looks like something else
   */
  static JaasContext jaas(String listener, String mechanism, Map<String, Object> values) {
    try {
      return JaasContext.loadServerContext(new ListenerName(listener), mechanism, values);
    } catch (IllegalArgumentException e) {
      String setting =
          "listener.name.%s.%s.sasl.jaas.config"
              .formatted(listener, mechanism)
              .toLowerCase(Locale.ROOT);
      throw new ConfigException(
          e.getMessage()
              .replaceFirst(
                  "Could not find a 'KafkaServer'.*",
                  "it has no JAAS entry: set " + Matcher.quoteReplacement(setting))
              .replaceFirst("Value not specified.*", "a value in its JAAS entry needs quotes")
              .replaceFirst("(Invalid login module control flag) '.*'", "$1"));
    }
  }

  private static Class<?> load(String name, String type) {
    try {
      return Utils.loadClass(type, Object.class);
    } catch (ClassNotFoundException e) {
      throw new ConfigException(name + ": there is no class " + type + " on the class path");
    } catch (LinkageError e) {
      throw new ConfigException(name + ": " + type + " can't be loaded: " + reason(e));
    }
  }

  /** The reason for a failure in one line, without the exceptions around it. */
  public static String reason(Throwable failure) {
    Throwable last = failure;
    while (last.getCause() != null) {
      last = last.getCause();
    }
    if (last instanceof ClassNotFoundException) {
      return "the class " + last.getMessage() + " is missing; put its jar on the CLASSPATH";
    }
    String text = last.getMessage() == null ? last.toString() : last.getMessage();
    return text.replaceFirst(".*(Exception|on configure\\(\\)): ", "").replace('\n', ' ');
  }
}
