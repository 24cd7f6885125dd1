package milena.metadata;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import milena.common.Outcome;
import milena.common.config.ConfigRules;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds the result of checking a change of one resource's settings.
 *
 * @param settings the new settings, if the change is valid
 */
public record ConfigVerdict(Outcome outcome, Map<String, String> settings) {

  /** Checks the change against the image and the rules. */
  public static ConfigVerdict of(ConfigRules rules, ClusterImage image, ConfigChange change) {
    ConfigResource resource = change.resource();

    Map<String, String> settings = new HashMap<>(image.config(resource));
    Optional<MirrorConfig> mirror =
        resource.type() == ConfigResource.Type.TOPIC ? MirrorConfig.in(settings) : Optional.empty();
    Set<String> fixed = mirror.map(MirrorConfig::fixedSettings).orElse(Set.of());
    if (change.replace()) {
      // Tools for Kafka don't know this setting, and would switch encryption off by omitting it.
      settings
          .keySet()
          .removeIf(name -> !name.equals(LogConfig.ENCRYPTION_KEY) && !fixed.contains(name));
    }
    for (ConfigChange.Op op : change.ops()) {
      Outcome applied = apply(rules, settings, resource.type(), op);
      if (!applied.ok()) {
        return new ConfigVerdict(applied, Map.of());
      }
    }
    for (String name : fixed) {
      if (!Objects.equals(settings.get(name), image.config(resource).get(name))) {
        Outcome error =
            name.equals(MirrorConfig.SETTING)
                ? Outcome.of(Errors.INVALID_CONFIG, "Unknown topic config name: " + name)
                : mirror.get().readOnlyError(resource.name());
        return new ConfigVerdict(error, Map.of());
      }
    }
    // As in Kafka, an invalid name or value takes precedence over a missing resource.
    Outcome outcome = checkName(resource);
    if (outcome.ok()) {
      outcome = rules.validate(resource, settings, image::config);
    }
    if (outcome.ok()) {
      outcome = exists(image, resource);
    }
    settings.values().removeIf(value -> value == null);
    return new ConfigVerdict(outcome, settings);
  }

  private static Outcome checkName(ConfigResource resource) {
    String name = resource.name();
    if (resource.type() == ConfigResource.Type.TOPIC && !Topic.isValid(name)) {
      return Outcome.of(
          name.isEmpty() ? Errors.INVALID_REQUEST : Errors.INVALID_TOPIC_EXCEPTION,
          "'" + name + "' is not a valid topic name.");
    }
    if (resource.type() == ConfigResource.Type.BROKER && !name.isEmpty()) {
      try {
        Integer.parseInt(name);
      } catch (NumberFormatException e) {
        return Outcome.of(Errors.INVALID_REQUEST, "Invalid broker name " + name);
      }
    }
    return Outcome.SUCCESS;
  }

  private static Outcome exists(ClusterImage image, ConfigResource resource) {
    String name = resource.name();
    if (resource.type() == ConfigResource.Type.TOPIC && image.topic(name) == null) {
      return Outcome.of(
          Errors.UNKNOWN_TOPIC_OR_PARTITION, "The topic '" + name + "' does not exist.");
    }
    if (resource.type() == ConfigResource.Type.BROKER
        && !name.isEmpty()
        && !image.brokers().containsKey(Integer.parseInt(name))) {
      return Outcome.of(Errors.BROKER_ID_NOT_REGISTERED, "No broker with id " + name + " found.");
    }
    return Outcome.SUCCESS;
  }

  private static Outcome apply(
      ConfigRules rules,
      Map<String, String> settings,
      ConfigResource.Type type,
      ConfigChange.Op op) {
    switch (op.kind()) {
      case SET -> settings.put(op.name(), op.value());
      case DELETE -> settings.remove(op.name());
      case APPEND, SUBTRACT -> {
        if (!rules.isList(type, op.name())) {
          return Outcome.of(
              Errors.INVALID_CONFIG,
              "Can't %s to key %s because its type is not LIST.".formatted(op.kind(), op.name()));
        }
        String set = settings.get(op.name());
        List<String> values = parts(set == null ? rules.defaultValue(type, op.name()) : set);
        for (String value : parts(op.value())) {
          if (op.kind() == ConfigChange.Kind.SUBTRACT) {
            values.remove(value);
          } else if (!values.contains(value)) {
            values.add(value);
          }
        }
        settings.put(op.name(), String.join(",", values));
      }
    }
    return Outcome.SUCCESS;
  }

  /** The distinct entries of a list. */
  private static List<String> parts(String list) {
    return list == null
        ? new ArrayList<>()
        : new ArrayList<>(
            Arrays.stream(list.split(","))
                .map(String::trim)
                .filter(part -> !part.isEmpty())
                .distinct()
                .toList());
  }
}
