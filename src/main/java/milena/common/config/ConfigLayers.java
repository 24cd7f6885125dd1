package milena.common.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Resolves a broker's settings from layers. Upper layers take precedence:
 *
 * <pre>
 *   ofBroker    changed on this broker at run time
 *   ofCluster   changed for all brokers at run time
 *   given       from the node's configuration file
 *   (default)   Kafka's default
 * </pre>
 *
 * Invalid dynamic values are ignored, so that a bad event can't stop a node.
 */
public record ConfigLayers(
    Map<String, String> given, Map<String, String> ofCluster, Map<String, String> ofBroker) {

  public ConfigLayers {
    given = Map.copyOf(given);
    ofCluster = Map.copyOf(ofCluster);
    ofBroker = Map.copyOf(ofBroker);
  }

  /** The file's settings, without dynamic ones. */
  public static ConfigLayers of(Map<String, String> given) {
    return new ConfigLayers(given, Map.of(), Map.of());
  }

  /** The same file with other dynamic settings. */
  public ConfigLayers with(Map<String, String> cluster, Map<String, String> broker) {
    return new ConfigLayers(given, cluster, broker);
  }

  /** The defaults of this topic. Internal topics have no default key: they stay unencrypted. */
  public ConfigLayers forTopic(String name) {
    return Topic.isInternal(name)
        ? new ConfigLayers(withoutKey(given), withoutKey(ofCluster), withoutKey(ofBroker))
        : this;
  }

  private static Map<String, String> withoutKey(Map<String, String> layer) {
    Map<String, String> rest = new HashMap<>(layer);
    rest.remove(LogConfig.ENCRYPTION_KEY);
    return rest;
  }

  /** A value with its source and the name under which it was set. */
  public record SourcedValue(String name, String value, ConfigSource source) {}

  /**
   * All values of the setting and its synonyms, in order of precedence, as DescribeConfigs lists
   * them. Values under a listener's prefix don't count for the bare name.
   */
  public List<SourcedValue> sources(String name) {
    List<String> names = BrokerSettings.synonyms(name);
    List<SourcedValue> sources = new ArrayList<>();
    collect(names, ofBroker, ConfigSource.DYNAMIC_BROKER_CONFIG, sources);
    collect(names, ofCluster, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, sources);
    collect(names, given, ConfigSource.STATIC_BROKER_CONFIG, sources);
    for (String each : names) {
      Setting setting = BrokerSettings.find(each);
      if (setting != null && setting.name().equals(each) && setting.defaultText() != null) {
        sources.add(new SourcedValue(each, setting.defaultText(), ConfigSource.DEFAULT_CONFIG));
      }
    }
    return sources;
  }

  private static void collect(
      List<String> names,
      Map<String, String> layer,
      ConfigSource source,
      List<SourcedValue> sources) {
    for (String name : names) {
      String value = layer.get(name);
      if (value != null) {
        sources.add(new SourcedValue(name, value, source));
      }
    }
  }

  /** The effective value of exactly this name as text; null if there is none. */
  public String text(String name) {
    String text = effective(name);
    return text == null ? setting(name).defaultText() : text;
  }

  /** The effective value of exactly this name; null if there is none. */
  public Object value(String name) {
    Setting setting = setting(name);
    String text = effective(name);
    if (text != null) {
      return setting.parse(text);
    }
    return setting.isRequired() ? null : setting.defaultValue();
  }

  private String effective(String name) {
    return effective(name, setting(name));
  }

  private String effective(String name, Setting setting) {
    for (Map<String, String> layer : List.of(ofBroker, ofCluster)) {
      String text = layer.get(name);
      if (text != null && parses(setting, text)) {
        return text;
      }
    }
    return given.get(name);
  }

  public int integer(String name) {
    return ((Number) value(name)).intValue();
  }

  /**
   * The effective number of a setting whose default differs from Kafka's.
   *
   * @param orElse the default
   */
  int integerOr(String name, int orElse) {
    return effective(name) == null ? orElse : (int) Math.min(wide(name), Integer.MAX_VALUE);
  }

  public long wide(String name) {
    return ((Number) value(name)).longValue();
  }

  public double real(String name) {
    return (Double) value(name);
  }

  public boolean flag(String name) {
    return (Boolean) value(name);
  }

  /** Whether exactly this name was set. */
  boolean isSet(String name) {
    return BrokerSettings.find(name) == null ? given.containsKey(name) : effective(name) != null;
  }

  /** A listener's effective number: the one under its prefix, or else the broker's. */
  int integer(String listener, String name) {
    return ((Number) valueFor(listener, name)).intValue();
  }

  /** A listener's effective value: the one under its prefix, or else the broker's. */
  Object valueFor(String listener, String name) {
    // Not looked up by its prefixed name: a listener's name may have dots.
    String own = effective(BrokerSettings.ofListener(listener, name), setting(name));
    return own == null ? value(name) : setting(name).parse(own);
  }

  /**
   * A listener's settings for single SASL mechanisms, by their names without the listener's prefix.
   */
  Map<String, Object> ofMechanisms(String listener) {
    String prefix = BrokerSettings.ofListener(listener, "");
    Map<String, Object> values = new HashMap<>();
    for (Map<String, String> layer : List.of(given, ofCluster, ofBroker)) {
      for (String name : layer.keySet()) {
        if (name.startsWith(prefix) && BrokerSettings.isOfMechanism(name)) {
          values.put(name.substring(prefix.length()), value(name));
        }
      }
    }
    return values;
  }

  /** The entries of a list; none if it is not set. */
  public List<String> list(String name) {
    List<String> entries = new ArrayList<>();
    if (value(name) instanceof List<?> values) {
      values.forEach(entry -> entries.add((String) entry));
    }
    return List.copyOf(entries);
  }

  /** The text, if it is set and not empty. */
  public Optional<String> optional(String name) {
    return Optional.ofNullable(text(name)).filter(text -> !text.isEmpty());
  }

  /** Omits the values, since they may be secret. */
  @Override
  public String toString() {
    return "settings of the file "
        + given.keySet()
        + ", of the cluster "
        + ofCluster.keySet()
        + ", of the broker "
        + ofBroker.keySet();
  }

  private static Setting setting(String name) {
    Setting setting = BrokerSettings.find(name);
    if (setting == null) {
      throw new IllegalArgumentException("No such setting: " + name);
    }
    return setting;
  }

  /** Whether the text is a valid value of the setting. */
  public static boolean parses(Setting setting, String text) {
    try {
      setting.parse(text);
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }
}
