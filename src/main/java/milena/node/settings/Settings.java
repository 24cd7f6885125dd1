package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.BrokerSettings;
import milena.common.config.ConfigProviders;
import milena.common.config.LocalConfig;
import milena.common.config.LocalSettings;
import milena.common.config.Setting;
import milena.common.config.SettingsException;
import milena.common.config.SimilarNames;
import milena.http.HostNames;
import milena.http.Proxies;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Holds the raw settings, from whichever files and formats they came.
 *
 * @param broker Kafka's settings by name, and {@code milena.*} settings among them
 * @param config all settings under {@code milena}, with their defaults
 * @param references the values that were given as {@code ${file:...}} or the like, by name
 * @param warnings about mistyped settings of Milena's own, and those that a file overrides
 */
public record Settings(
    Map<String, String> broker,
    Config config,
    Map<String, String> references,
    List<String> warnings) {
  private static final String OWN = "milena.";
  private static final String AKKAS = "milena.akka.";

  /** Without values, since they may be secret. */
  @Override
  public String toString() {
    return "Settings" + broker.keySet();
  }

  /** The line about these settings, with references instead of what they stand for. */
  public String withoutSecrets(String line) {
    String text = line;
    for (Map.Entry<String, String> each : references.entrySet()) {
      if (line.contains(each.getKey())) {
        String value = broker.get(each.getKey());
        String parts =
            Stream.concat(Stream.of(value), Stream.of(value.split(",")))
                .map(String::trim)
                .filter(part -> !part.isEmpty())
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(?<!\\w)(", ")(?!\\w)"));
        text = text.replaceAll(parts, Matcher.quoteReplacement(each.getValue()));
      }
    }
    return text;
  }

  /**
   * The values for the {@link BrokerSettings} and for plugins. Milena's own count as given only if
   * they differ from their defaults.
   */
  public Map<String, String> brokerSettings() {
    Map<String, String> names = new TreeMap<>(broker);
    names.keySet().removeIf(name -> name.startsWith(OWN));
    names.putAll(given(BrokerSettings.all()));
    return names;
  }

  /**
   * @throws StartFailure if one of the {@link LocalSettings} is invalid
   */
  public LocalConfig local() {
    try {
      return new LocalConfig(given(LocalSettings.all()));
    } catch (SettingsException e) {
      throw failure(e);
    }
  }

  private Map<String, String> given(Collection<Setting> table) {
    Map<String, String> given = new TreeMap<>();
    try {
      for (Setting setting : table) {
        if (setting.name().startsWith(OWN) && isUsed(setting.name())) {
          given.put(setting.name(), text(setting));
          given.remove(setting.name(), setting.defaultText());
        }
      }
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
    return given;
  }

  /** The settings of a disabled HTTP port aren't checked, since templates leave them empty. */
  private boolean isUsed(String name) {
    boolean hasConsole = !config.getString(HttpSettings.LISTENER).isEmpty();
    boolean hasRegistry = !config.getString(RestSettings.LISTENER).isEmpty();
    if (name.equals(HostNames.SETTING) || name.equals(Proxies.SETTING)) {
      return hasConsole || hasRegistry;
    }
    return (hasConsole || !name.startsWith("milena.http."))
        && (hasRegistry || !name.startsWith("milena.rest."));
  }

  /** HOCON has further words for booleans. */
  private String text(Setting setting) {
    String text = config.getString(setting.name());
    return setting.type() == ConfigDef.Type.BOOLEAN && text.matches("on|off|yes|no")
        ? Boolean.toString(config.getBoolean(setting.name()))
        : text;
  }

  /**
   * Kafka's settings, parsed and checked.
   *
   * @throws StartFailure with the {@link SettingsException} that lists what is wrong
   */
  public BrokerConfig.Parsed parse() {
    try {
      return BrokerConfig.parse(brokerSettings());
    } catch (SettingsException e) {
      throw failure(e);
    }
  }

  private StartFailure failure(SettingsException invalid) {
    List<String> problems = invalid.problems().stream().map(this::withoutSecrets).toList();
    return new StartFailure(String.join("; ", problems), new SettingsException(problems));
  }

  /** A warning for each of these names that is no setting of Milena's. Akka's aren't checked. */
  static List<String> unknown(Stream<String> names) {
    List<String> known = own().map(Setting::name).toList();
    List<String> others =
        names.filter(name -> !name.startsWith(AKKAS) && !known.contains(name)).sorted().toList();
    if (others.isEmpty()) {
      return List.of(); // without reading the defaults again, which would slow down the start
    }
    Config defaults = defaults();
    List<String> all = new ArrayList<>(known);
    defaults.entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(name -> !name.startsWith(AKKAS))
        .forEach(all::add);
    return others.stream()
        .filter(name -> !defaults.hasPath(name))
        .map(name -> SimilarNames.unknown(name, all))
        .toList();
  }

  /** Puts values in the place of references such as {@code ${env:NAME}}. */
  private static Map<String, String> resolved(Map<String, String> given) {
    try {
      return ConfigProviders.of(given).resolve(given);
    } catch (SettingsException e) {
      throw new StartFailure(e.getMessage() + ".", e);
    }
  }

  /** Uses these settings, and no file but {@link ApplicationConf}. */
  public static Settings of(Map<String, String> given) {
    return merge(ApplicationConf.with(Optional.empty(), given), given);
  }

  /**
   * Reads a properties or HOCON file.
   *
   * @param overrides settings that take precedence over the file
   */
  public static Settings read(Path file, Map<String, String> overrides) {
    return merge(ApplicationConf.with(Optional.of(file), overrides), overrides);
  }

  private static Settings merge(SettingsFile file, Map<String, String> overrides) {
    Map<String, String> given = new TreeMap<>(file.named());
    given.putAll(overrides);
    Map<String, String> broker = resolved(given);
    Map<String, String> own = new LinkedHashMap<>();
    broker.forEach(
        (name, value) -> {
          if (name.startsWith(OWN)) {
            own.put(name, value);
          }
        });
    try {
      Config config =
          ConfigFactory.parseMap(own, "the settings given")
              .withFallback(file.hocon())
              .withFallback(ConfigFactory.systemProperties())
              .withFallback(defaults())
              .withFallback(tableDefaults())
              .resolve();
      Map<String, String> references = new TreeMap<>(given);
      references.keySet().removeIf(name -> broker.getOrDefault(name, "").isBlank());
      references.entrySet().removeIf(each -> each.getValue().equals(broker.get(each.getKey())));
      List<String> warnings = new ArrayList<>(unknown(own.keySet().stream()));
      warnings.addAll(file.warnings());
      return new Settings(Map.copyOf(broker), config, references, warnings);
    } catch (ConfigException e) {
      throw new StartFailure("The configuration can't be parsed: " + e.getMessage(), e);
    }
  }

  private static Stream<Setting> own() {
    return Stream.concat(BrokerSettings.all().stream(), LocalSettings.all().stream())
        .filter(setting -> setting.name().startsWith(OWN));
  }

  /**
   * A value such as {@code milena.encryption=true} hides its section in all lower layers. It hides
   * these defaults too, so reading them fails, and no setting is silently reset.
   */
  private static Config tableDefaults() {
    return ConfigFactory.parseMap(
        own().collect(Collectors.toMap(Setting::name, Setting::defaultText)), "the defaults");
  }

  /** Loads the defaults by URL; searching for the name would open every jar. */
  private static Config defaults() {
    return ConfigFactory.parseURL(Settings.class.getResource("/milena-defaults.conf"));
  }
}
