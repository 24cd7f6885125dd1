package milena.kafka.api.admin.config;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.metadata.ConfigChange.Kind;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;

/** Changes this node's log levels. They are lost when the node stops. */
final class LoggerChanges {

  private static final Set<String> LEVELS =
      Set.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

  private LoggerChanges() {}

  /** Applies all changes or, if one is invalid, none. */
  static void alter(
      LogLevels logLevels, Collection<AlterableConfig> changes, boolean validateOnly) {
    Map<String, String> present = logLevels.levels();
    changes.forEach(change -> check(change, present));
    if (!validateOnly) {
      for (AlterableConfig change : changes) {
        if (change.configOperation() == Kind.SET.id()) {
          logLevels.set(change.name(), change.value());
        } else {
          logLevels.unset(change.name());
        }
      }
    }
  }

  private static void check(AlterableConfig change, Map<String, String> present) {
    Kind operation = Kind.forId(change.configOperation());
    if (operation != Kind.SET && operation != Kind.DELETE) {
      String what =
          operation == null
              ? "Unknown operation type " + change.configOperation()
              : operation + " operation";
      throw new InvalidRequestException(what + " is not allowed for the BROKER_LOGGER resource");
    } else if (!present.containsKey(change.name())) {
      throw new InvalidConfigurationException("Logger " + change.name() + " does not exist!");
    } else if (operation == Kind.SET && !LEVELS.contains(change.value())) {
      throw new InvalidConfigurationException(
          "Cannot set the log level of %s to %s as it is not a supported log level. Valid log levels are %s"
              .formatted(change.name(), change.value(), String.join(", ", new TreeSet<>(LEVELS))));
    } else if (operation == Kind.DELETE && change.name().equals(LogLevels.ROOT)) {
      throw new InvalidRequestException(
          "Removing the log level of the " + LogLevels.ROOT + " logger is not allowed");
    }
  }
}
