package milena.common.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import milena.common.Cordon;
import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Validates changes of settings at run time. A change is rejected if a node would ignore the new
 * settings. Stored settings that are ignored already don't block other changes.
 *
 * @param node the settings of the node that validates, which provide topics' defaults. Combinations
 *     are checked against this node's file only
 * @param taskAssignors the names that a streams group may choose from
 */
public record SettingsRules(BrokerConfig node, Collection<String> taskAssignors)
    implements ConfigRules {
  private static final ConfigResource EVERY_BROKER = new ConfigResource(Type.BROKER, "");

  /** The longest string in Kafka's protocol. */
  private static final int MOST_BYTES = Short.MAX_VALUE;

  /** Creates the rules for a node without assignor plugins, or that validates no group settings. */
  public SettingsRules(BrokerConfig node) {
    this(node, node.layers().list("group.streams.assignors"));
  }

  @Override
  public Outcome validate(
      ConfigResource resource,
      Map<String, String> settings,
      Function<ConfigResource, Map<String, String>> stored) {
    Map<String, String> before = stored.apply(resource);
    Map<String, String> changed = new TreeMap<>(settings);
    before.forEach(changed::remove);
    for (Map.Entry<String, String> each : changed.entrySet()) {
      if (each.getValue() != null && Utils.utf8Length(each.getValue()) > MOST_BYTES) {
        return Outcome.of(
            Errors.INVALID_CONFIG,
            "The value of " + each.getKey() + " is longer than " + MOST_BYTES + " bytes");
      }
    }
    return switch (resource.type()) {
      case TOPIC -> topic(resource.name(), before, settings, changed, stored.apply(EVERY_BROKER));
      case BROKER -> broker(resource.name(), settings, changed, stored);
      case CLIENT_METRICS -> ClientMetricsConfig.validate(resource.name(), settings);
      case GROUP -> group(resource.name(), settings, changed, stored.apply(EVERY_BROKER));
      default ->
          Outcome.of(
              Errors.INVALID_REQUEST,
              "Settings of resources of type " + resource.type() + " are not supported.");
    };
  }

  private Outcome group(
      String name,
      Map<String, String> settings,
      Map<String, String> changed,
      Map<String, String> ofCluster) {
    String assignor = changed.get(GroupDefaults.STREAMS_ASSIGNOR);
    if (assignor != null && !taskAssignors.contains(assignor.trim())) {
      return Outcome.of(
          Errors.INVALID_CONFIG,
          "%s must be one of %s, not '%s'"
              .formatted(GroupDefaults.STREAMS_ASSIGNOR, taskAssignors, assignor));
    }
    return GroupDefaults.validate(name, settings, changed, node.layers().with(ofCluster, Map.of()));
  }

  private Outcome topic(
      String name,
      Map<String, String> before,
      Map<String, String> settings,
      Map<String, String> changed,
      Map<String, String> ofCluster) {
    Map<String, String> judged = new HashMap<>(settings);
    judged
        .entrySet()
        .removeIf(
            each ->
                !changed.containsKey(each.getKey())
                    && TopicSettings.problem(each.getKey(), each.getValue()).isPresent());
    ConfigLayers defaults = node.layers().with(ofCluster, Map.of());
    return TopicSettings.problem(judged, defaults)
        .or(() -> TieringChecks.ofTopic(name, before, judged, defaults))
        .or(() -> DeliveryDelay.problem(name, before, judged, defaults))
        .map(problem -> Outcome.of(Errors.INVALID_CONFIG, problem))
        .orElse(Outcome.SUCCESS);
  }

  private Outcome broker(
      String name,
      Map<String, String> settings,
      Map<String, String> changed,
      Function<ConfigResource, Map<String, String>> stored) {
    boolean forOne = !name.isEmpty();
    for (Map.Entry<String, String> each : changed.entrySet()) {
      if (each.getValue() == null) {
        return Outcome.of(
            Errors.INVALID_REQUEST, "Null value not supported for : " + each.getKey());
      }
      Outcome outcome = DynamicRules.check(each.getKey(), each.getValue(), forOne);
      if (!outcome.ok()) {
        return outcome;
      }
    }
    String self = Integer.toString(node.nodeId());
    if (!node.isBroker() || (forOne && !name.equals(self))) {
      return Outcome.SUCCESS;
    }
    Optional<String> cordonProblem =
        Cordon.of(changed.get(Cordon.SETTING)).problem(node.directories().logs());
    if (cordonProblem.isPresent()) {
      return Outcome.of(Errors.INVALID_REQUEST, cordonProblem.get());
    }
    Map<String, String> ofCluster = stored.apply(EVERY_BROKER);
    Map<String, String> ofBroker = stored.apply(new ConfigResource(Type.BROKER, self));
    BrokerConfig.Parsed now = node.withDynamic(ofCluster, ofBroker);
    BrokerConfig.Parsed next =
        forOne ? node.withDynamic(ofCluster, settings) : node.withDynamic(settings, ofBroker);
    List<BrokerConfig.Ignored> ignored = new ArrayList<>(next.ignored());
    ignored.removeAll(now.ignored());
    if (!ignored.isEmpty()) {
      return Outcome.of(Errors.INVALID_REQUEST, ignored.get(0).why());
    }
    Optional<String> weakPort = NodePortProtection.problem(node, next.config());
    if (weakPort.isPresent() && !weakPort.equals(NodePortProtection.problem(node, now.config()))) {
      return Outcome.of(Errors.INVALID_REQUEST, weakPort.get());
    }
    return changed.entrySet().stream()
        .map(
            each -> DynamicRules.checkChange(each.getKey(), each.getValue(), now.config().layers()))
        .filter(outcome -> !outcome.ok())
        .findFirst()
        .orElse(Outcome.SUCCESS);
  }

  @Override
  public boolean isList(Type type, String name) {
    Setting setting = find(type, name);
    return setting != null && setting.type() == ConfigDef.Type.LIST;
  }

  @Override
  public String defaultValue(Type type, String name) {
    Setting setting = find(type, name);
    if (setting == null) {
      return null;
    }
    if (type != Type.TOPIC) {
      return setting.defaultText();
    }
    Object value = TopicSettings.value(name, Map.of(), node.layers());
    return value == null ? null : setting.asText(value);
  }

  private static Setting find(Type type, String name) {
    return switch (type) {
      case TOPIC -> TopicSettings.find(name);
      case BROKER -> BrokerSettings.find(name);
      case CLIENT_METRICS -> ClientMetricsConfig.find(name);
      case GROUP -> GroupDefaults.find(name);
      default -> null;
    };
  }
}
