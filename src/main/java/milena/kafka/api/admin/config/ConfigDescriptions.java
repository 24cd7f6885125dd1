package milena.kafka.api.admin.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import milena.common.config.BrokerSettings;
import milena.common.config.ClientMetricsConfig;
import milena.common.config.ConfigLayers;
import milena.common.config.ConfigLayers.SourcedValue;
import milena.common.config.GroupDefaults;
import milena.common.config.Setting;
import milena.common.config.TopicSettings;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * Describes settings as DescribeConfigs and CreateTopics return them: value, source and synonyms.
 */
public final class ConfigDescriptions {
  /** In Kafka these are the authorizer's: the broker describes them like unknown ones. */
  private static final Set<String> OF_AUTHORIZER =
      Set.of("super.users", "allow.everyone.if.no.acl.found");

  private ConfigDescriptions() {}

  /**
   * A setting with its value.
   *
   * @param setting its definition; null for an unknown name
   * @param value null if unset or sensitive
   * @param sources the configured values, the effective one first
   */
  public record Described(
      String name,
      Setting setting,
      String value,
      ConfigSource source,
      boolean readOnly,
      List<SourcedValue> sources) {

    /** Whether the value is hidden: passwords and unknown settings. */
    public boolean sensitive() {
      return setting == null || setting.isSensitive();
    }

    /** The protocol's number for the type. */
    byte type() {
      boolean isKnown = setting != null && setting.type() != null;
      return (isKnown ? ConfigType.valueOf(setting.type().name()) : ConfigType.UNKNOWN).id();
    }

    String documentation() {
      return setting == null ? null : setting.description();
    }
  }

  /**
   * A topic's effective settings by name. As in Apache Kafka, a value that the broker has only in
   * another unit, such as log.retention.hours, counts as a default: kafka-topics doesn't list it.
   *
   * @param own the settings of the topic itself
   */
  static List<Described> ofTopic(Map<String, String> own, ConfigLayers broker) {
    return ofTopic(own, above -> sinceOwnName(above, broker.sources(above)), broker);
  }

  /**
   * Describes a topic's settings for the CreateTopics response, where such a value counts as the
   * broker's.
   */
  public static List<Described> ofCreatedTopic(Map<String, String> own, ConfigLayers broker) {
    return ofTopic(own, broker::sources, broker);
  }

  private static List<Described> ofTopic(
      Map<String, String> own,
      Function<String, List<SourcedValue>> brokerSources,
      ConfigLayers broker) {
    List<Described> described = new ArrayList<>();
    TreeMap<String, String> inForce = new TreeMap<>(TopicSettings.inForce(own, broker));
    inForce.forEach(
        (name, value) -> {
          List<SourcedValue> sources = new ArrayList<>();
          if (own.containsKey(name)) {
            sources.add(new SourcedValue(name, value, ConfigSource.TOPIC_CONFIG));
          }
          TopicSettings.brokerName(name)
              .ifPresent(above -> sources.addAll(brokerSources.apply(above)));
          described.add(described(name, TopicSettings.find(name), value, false, sources));
        });
    return described;
  }

  /** A broker's effective settings by name, including unknown ones. */
  static List<Described> ofBroker(ConfigLayers layers) {
    TreeSet<String> names = new TreeSet<>();
    for (Setting setting : BrokerSettings.all()) {
      if (!setting.hidden() && !OF_AUTHORIZER.contains(setting.name())) {
        names.add(setting.name());
      }
    }
    names.addAll(layers.given().keySet());
    names.addAll(layers.ofCluster().keySet());
    names.addAll(layers.ofBroker().keySet());
    List<Described> described = new ArrayList<>();
    for (String name : names) {
      Setting setting = OF_AUTHORIZER.contains(name) ? null : BrokerSettings.find(name);
      List<SourcedValue> sources = new ArrayList<>(sinceOwnName(name, layers.sources(name)));
      sources.removeIf(each -> setting == null && each.source() == ConfigSource.DEFAULT_CONFIG);
      String value = setting == null ? null : inForce(layers, name);
      described.add(described(name, setting, value, isReadOnly(name, setting), sources));
    }
    return described;
  }

  /**
   * The cluster-wide broker settings, including ineffective ones.
   *
   * @param ofCluster the stored settings
   */
  static List<Described> ofAllBrokers(Map<String, String> ofCluster) {
    List<Described> described = new ArrayList<>();
    new TreeMap<>(ofCluster)
        .forEach(
            (name, value) -> {
              Setting setting = BrokerSettings.find(name);
              List<SourcedValue> sources =
                  List.of(
                      new SourcedValue(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
              described.add(described(name, setting, value, isReadOnly(name, setting), sources));
            });
    return described;
  }

  /** The settings of a subscription to clients' metrics. */
  static List<Described> ofClientMetrics(Map<String, String> stored) {
    List<Described> described = new ArrayList<>();
    for (Setting setting : ClientMetricsConfig.all()) {
      String name = setting.name();
      String value = stored.get(name);
      described.add(
          value == null
              ? described(name, setting, setting.defaultText(), false, List.of())
              : described(
                  name,
                  setting,
                  value,
                  false,
                  List.of(new SourcedValue(name, value, ConfigSource.CLIENT_METRICS_CONFIG))));
    }
    return described;
  }

  /**
   * The settings of a group; by default the broker's.
   *
   * @param own the settings of the group itself
   * @param taskAssignor the name of the default assignor of streams groups
   */
  static List<Described> ofGroup(
      Map<String, String> own, ConfigLayers broker, String taskAssignor) {
    List<Described> described = new ArrayList<>();
    for (Setting setting : GroupDefaults.all()) {
      String name = setting.name();

      List<SourcedValue> sources = new ArrayList<>();
      if (own.containsKey(name)) {
        sources.add(
            new SourcedValue(name, normal(setting, own.get(name)), ConfigSource.GROUP_CONFIG));
      }
      boolean isAssignor = name.equals(GroupDefaults.STREAMS_ASSIGNOR);
      String above = isAssignor ? "group.streams.assignors" : GroupDefaults.brokerName(name);
      if (above != null) {
        sources.addAll(broker.sources(above));
      } else {
        sources.add(new SourcedValue(name, setting.defaultText(), ConfigSource.DEFAULT_CONFIG));
      }
      if (setting.hidden() && sources.get(0).source() == ConfigSource.DEFAULT_CONFIG) {
        continue;
      }
      String value =
          isAssignor && !own.containsKey(name)
              ? taskAssignor
              : normal(setting, sources.get(0).value());
      described.add(described(name, setting, value, false, sources));
    }
    return described;
  }

  private static String inForce(ConfigLayers layers, String name) {
    try {
      Setting setting = BrokerSettings.find(name);
      Object value = layers.value(name);
      return value == null || setting.isSensitive() ? null : setting.asText(value);
    } catch (ConfigException e) {
      return layers.text(name);
    }
  }

  /** The value as Kafka prints it, such as 10 for 010. */
  private static String normal(Setting setting, String text) {
    try {
      return setting.asText(setting.parse(text));
    } catch (ConfigException e) {
      return text;
    }
  }

  /** As in Kafka, names with a listener's prefix count as read-only, though some can be changed. */
  private static boolean isReadOnly(String name, Setting setting) {
    return setting == null || !setting.isDynamic() || !setting.name().equals(name);
  }

  /** Drops values of the same setting in another unit, which take precedence. */
  private static List<SourcedValue> sinceOwnName(String name, List<SourcedValue> sources) {
    for (int i = 0; i < sources.size(); i++) {
      if (sources.get(i).name().equals(name)) {
        return sources.subList(i, sources.size());
      }
    }
    return List.of();
  }

  private static Described described(
      String name, Setting setting, String value, boolean readOnly, List<SourcedValue> sources) {
    ConfigSource source = sources.isEmpty() ? ConfigSource.DEFAULT_CONFIG : sources.get(0).source();
    boolean secret = setting == null || setting.isSensitive();
    return new Described(name, setting, secret ? null : value, source, readOnly, sources);
  }
}
