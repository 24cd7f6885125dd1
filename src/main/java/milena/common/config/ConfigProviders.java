package milena.common.config;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigTransformer;

/**
 * Resolves references such as {@code ${file:/etc/milena/passwords:ann}} with the plugins in {@code
 * config.providers}.
 *
 * @param settings the names of the plugins, and what they are configured with
 */
public record ConfigProviders(Map<String, String> settings) {
  private static final String SETTING = "config.providers";

  public ConfigProviders {
    settings = Map.copyOf(settings);
  }

  /** The plugins that are named among a node's settings. */
  public static ConfigProviders of(Map<String, String> given) {
    Map<String, String> settings = new HashMap<>(given);
    settings.keySet().removeIf(name -> !configures(name));
    return new ConfigProviders(settings);
  }

  /** Whether this is a setting of the plugins. */
  static boolean configures(String name) {
    return name.equals(SETTING) || name.startsWith(SETTING + ".");
  }

  static boolean hasReference(String text) {
    return ConfigTransformer.DEFAULT_PATTERN.matcher(text).find();
  }

  /**
   * The settings with values instead of references. The plugins may read files or ask other
   * machines.
   *
   * @throws SettingsException when there is no such value: the text of a reference would be a
   *     password that everybody can guess
   */
  public Map<String, String> resolve(Map<String, String> texts) {
    Map<String, String> values = new TreeMap<>(texts);
    if (!settings.isEmpty()) {
      try {
        values.putAll(
            new AbstractConfig(new ConfigDef(), texts, settings, false).originalsStrings());
      } catch (KafkaException e) {
        throw new SettingsException(SETTING + ": " + e.getMessage());
      } catch (RuntimeException | LinkageError e) {
        throw new SettingsException(SETTING + ": a provider has failed: " + e);
      }
    }
    values.forEach(ConfigProviders::requireValue);
    return values;
  }

  private static void requireValue(String name, String value) {
    Matcher reference = ConfigTransformer.DEFAULT_PATTERN.matcher(value);
    if (reference.find()) {
      throw new SettingsException(
          "%s refers to %s, which is not there. Check the name and %s"
              .formatted(name, reference.group(), SETTING));
    }
  }

  /** Omits the values, since they may be secret. */
  @Override
  public String toString() {
    return "ConfigProviders" + settings.keySet();
  }
}
